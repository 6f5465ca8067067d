import type { ReportedOperation } from "../../../checkers/report/index.ts";

/** The time of the first entry in a history. Operation times are printed relative to it. */
export type StartUs = number | undefined;

/** Formats the invocation and completion lines, entry indices and times of an operation. */
export function formatOperationLocation(
  { invokeLine, completeLine, invokeIndex, completeIndex, invokeUs, completeUs }: ReportedOperation,
  startUs: StartUs,
): string {
  const isOneLine = completeLine === undefined || completeLine === invokeLine;
  const parts = [isOneLine ? `line ${invokeLine}` : `lines ${invokeLine} and ${completeLine}`];
  if (invokeIndex !== undefined)
    parts.push(
      `:index ${[invokeIndex, ...(completeIndex === undefined ? [] : [completeIndex])].join(" and ")}`,
    );
  if (invokeUs !== undefined && startUs !== undefined) {
    const times = completeUs === undefined ? [invokeUs] : [invokeUs, completeUs];
    parts.push(`at ${times.map((us) => formatTime(us - startUs)).join(" to ")}`);
  }
  return parts.join(", ");
}

/** Formats the line and time at which an operation completes, such as `line 12 (1.203s)`. */
export function formatCompletion(
  { invokeLine, completeLine, invokeUs, completeUs }: ReportedOperation,
  startUs: StartUs,
): string {
  return formatLineAndTime(completeLine ?? invokeLine, completeUs ?? invokeUs, startUs);
}

export function formatLineAndTime(line: number, us: number | undefined, startUs: StartUs): string {
  return us === undefined || startUs === undefined
    ? `line ${line}`
    : `line ${line} (${formatTime(us - startUs)})`;
}

/** Formats a time precisely enough to distinguish adjacent operations, such as `0.25us`, `3.4ms` or `1.203s`. */
function formatTime(us: number): string {
  const size = Math.abs(us);
  if (size < 1_000) return us === 0 ? "0" : `${Number(us.toFixed(3))}us`;
  return size < 1_000_000 ? `${Number((us / 1_000).toFixed(3))}ms` : `${(us / 1_000_000).toFixed(3)}s`;
}
