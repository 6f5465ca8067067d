/** Round times in milliseconds, simplest first: the 1-2-5 series. */
const ROUND_MS = [0, 1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000, 20_000, 50_000];

/**
 * Returns simpler replacements for a time, simplest first: all shorter round times and, if it is not round, the next
 * longer one.
 */
export function rounderThan(us: number): readonly number[] {
  const ceilingIndex = ROUND_MS.findIndex((ms) => ms * 1_000 >= us);
  const isRound = ROUND_MS[ceilingIndex] === us / 1_000;
  return ROUND_MS.slice(0, ceilingIndex < 0 ? undefined : ceilingIndex + (isRound ? 0 : 1)).map(
    (ms) => ms * 1_000,
  );
}

/** Returns a complexity score that grows with the duration. Any round time is simpler than any other time. */
export function complexityOf(us: number): number {
  const at = ROUND_MS.findIndex((ms) => ms * 1_000 >= us);
  const rank = at < 0 ? ROUND_MS.length : at;
  return ROUND_MS[rank] === us / 1_000 ? rank : rank + ROUND_MS.length;
}
