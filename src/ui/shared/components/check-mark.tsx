import type { ReactNode } from "react";
import type { CheckView } from "../../../session/index.ts";
import { VerdictMark } from "./verdict-mark.tsx";

type Marked = Pick<CheckView, "verdict" | "expected">;

/** Shows a check's verdict. An expected violation is still displayed as a violation. */
export function CheckMark({ check }: { readonly check: Marked }): ReactNode {
  const { verdict, expected } = check;
  const text = verdict === "inapplicable" ? "not checked" : verdict;
  return <VerdictMark verdict={verdict} label={verdict === expected ? `${text}, as expected` : text} />;
}
