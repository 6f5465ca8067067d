import type * as whole from "./apply-settings.ts";

let loaded: typeof whole | undefined;

/** Lazy proxy for `apply-settings.ts`. Settings edit parsed YAML, so the web app loads that module with the parser. */
export const applySettings: typeof whole.applySettings = (yaml, texts) => loaded!.applySettings(yaml, texts);

export const loadApplySettings: typeof whole.loadApplySettings = async () => {
  loaded = await import("./apply-settings.ts");
};
