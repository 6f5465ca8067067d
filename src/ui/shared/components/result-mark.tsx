import type { ReactNode } from "react";
import type { Conclusion } from "../../../session/index.ts";
import { VerdictMark } from "./verdict-mark.tsx";

const MARKS = { ok: "valid", degraded: "inapplicable", failed: "invalid", unknown: "unknown" } as const;

/** A conclusion about a run, as an icon and a title that is true without it. */
export function ResultMark({ conclusion }: { readonly conclusion: Conclusion }): ReactNode {
  return <VerdictMark verdict={MARKS[conclusion.status]} word={conclusion.title} />;
}
