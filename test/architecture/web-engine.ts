import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, resolve } from "node:path";
import { afterAll } from "vitest";
import type * as scenario from "../../src/scenario/index.ts";
import type * as programs from "../../src/scenario/programs.ts";
import type * as session from "../../src/session/index.ts";
import { translateEngine } from "../native-engine.ts";

interface WebEngine {
  readonly session: typeof session;
  readonly scenario: typeof scenario;
  /** The program registry, which grows as scenarios are opened. */
  readonly programs: typeof programs;
}

const folders: string[] = [];
afterAll(() => {
  for (const folder of folders) rmSync(folder, { recursive: true });
});

/**
 * Loads the engine as the web app has it after the initial page load, with `registry.on-demand.ts` substituted for
 * `registry.ts`. Each call returns a fresh instance with no on-demand modules loaded.
 */
export async function loadWebEngine(): Promise<WebEngine> {
  const translated = await translateEngine();
  const folder = mkdtempSync(`${translated}-`);
  folders.push(folder);
  for (const name of readdirSync(translated, { recursive: true, encoding: "utf8" })) {
    if (!name.endsWith(".js")) continue;
    const file = join(translated, name);
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), withLessAtFirst(readFileSync(file, "utf8"), file));
  }
  const load = (name: string): Promise<unknown> => import(/* @vite-ignore */ join(folder, name));
  return {
    session: (await load("session/index.js")) as typeof session,
    scenario: (await load("scenario/index.js")) as typeof scenario,
    programs: (await load("scenario/programs.on-demand.js")) as typeof programs,
  };
}

/** Redirects imports to their on-demand variants, as scripts/vite/engine-on-demand.ts does. */
function withLessAtFirst(code: string, file: string): string {
  return code.replace(/"(\.[^"]+)\.js"/g, (written, path: string) => {
    const other = resolve(dirname(file), `${path}.on-demand.js`);
    return other !== file && existsSync(other) ? `"${path}.on-demand.js"` : written;
  });
}
