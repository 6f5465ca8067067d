import type { ReportedOperation } from "../../../checkers/report/index.ts";

/** Operations are shown with their places in the file, and with times since its first entry, at `startUs`. */
export type StartUs = number | undefined;

/** The lines on which an operation begins and ends, the numbers of its entries, and its times. */
export function placeOf(
  { invokeLine, completeLine, invokeIndex, completeIndex, invokeUs, completeUs }: ReportedOperation,
  startUs: StartUs,
): string {
  const isOneLine = completeLine === undefined || completeLine === invokeLine;
  const places = [isOneLine ? `line ${invokeLine}` : `lines ${invokeLine} and ${completeLine}`];
  if (invokeIndex !== undefined)
    places.push(
      `:index ${[invokeIndex, ...(completeIndex === undefined ? [] : [completeIndex])].join(" and ")}`,
    );
  if (invokeUs !== undefined && startUs !== undefined) {
    const times = completeUs === undefined ? [invokeUs] : [invokeUs, completeUs];
    places.push(`at ${times.map((us) => timeText(us - startUs)).join(" to ")}`);
  }
  return places.join(", ");
}

/** Where an operation ends, in few words: `line 12 (1.203s)`. */
export function endOf(
  { invokeLine, completeLine, invokeUs, completeUs }: ReportedOperation,
  startUs: StartUs,
): string {
  return lineAt(completeLine ?? invokeLine, completeUs ?? invokeUs, startUs);
}

export function lineAt(line: number, us: number | undefined, startUs: StartUs): string {
  return us === undefined || startUs === undefined
    ? `line ${line}`
    : `line ${line} (${timeText(us - startUs)})`;
}

/** `0.25us`, `3.4ms`, `1.203s`: as exact as it takes to tell neighbours apart. */
function timeText(us: number): string {
  const size = Math.abs(us);
  if (size < 1_000) return us === 0 ? "0" : `${Number(us.toFixed(3))}us`;
  return size < 1_000_000 ? `${Number((us / 1_000).toFixed(3))}ms` : `${(us / 1_000_000).toFixed(3)}s`;
}
