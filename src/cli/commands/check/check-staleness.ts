import {
  pluralize,
  formatDuration,
  parseDuration,
  type InputError,
  type Result,
} from "../../../base/index.ts";
import type { StalenessBound } from "../../../checkers/index.ts";
import type { StalenessReport } from "../../../checkers/report/index.ts";
import { formatThousands } from "../../output/print.ts";

/** Formats a staleness report as one line. */
export function describeStaleness({ reads, stale, versions, us }: StalenessReport): string {
  if (stale === 0) return `  staleness: none of ${pluralize(reads, "read")} certainly stale`;
  const timeText = us === undefined ? "" : ` and ${formatDuration(Math.round(us.max))}`;
  const versionsText = pluralize(versions.max, "version");
  return `  staleness: ${formatThousands(stale)} of ${pluralize(reads, "read")} certainly stale, by up to ${versionsText}${timeText}`;
}

/** Parses a staleness bound: a number of versions, such as `2`, or a duration, such as `50ms`. */
export function parseStalenessBound(text: string): Result<StalenessBound, InputError> {
  if (/^\d{1,9}$/.test(text)) return { ok: true, value: { versions: Number(text) } };
  const us = parseDuration(text);
  if (us.ok) return { ok: true, value: { us: us.value } };
  return {
    ok: false,
    error: {
      file: "--max-staleness",
      line: 0,
      column: 0,
      problem: "the bound must be a number of versions or a duration",
      found: text,
      accepted: ["2", "50ms"],
    },
  };
}
