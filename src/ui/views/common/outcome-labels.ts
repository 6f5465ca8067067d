import type { Outcome } from "../../../session/index.ts";

/** The name of each outcome in the web app. An indeterminate operation, `info` in a history file, is "unknown". */
export const OUTCOME_LABELS: Readonly<Record<Outcome, string>> = {
  ok: "ok",
  fail: "fail",
  info: "unknown",
  open: "pending",
};
