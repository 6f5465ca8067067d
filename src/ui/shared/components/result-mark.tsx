import type { ReactNode } from "react";
import type { Conclusion } from "../../../session/index.ts";
import { VerdictMark } from "./verdict-mark.tsx";

const MARKS = { ok: "valid", degraded: "inapplicable", failed: "invalid", unknown: "unknown" } as const;

/** Shows a run's conclusion as an icon and a title. The title is meaningful without the icon. */
export function ResultMark({ conclusion }: { readonly conclusion: Conclusion }): ReactNode {
  return <VerdictMark verdict={MARKS[conclusion.status]} label={conclusion.title} />;
}
