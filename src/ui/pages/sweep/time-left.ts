/** Formats a wall-clock estimate in round numbers: `about 12 s`, `about 3 min`, `about 2 hours`. */
export function formatTimeEstimate(ms: number): string {
  const seconds = ms / 1_000;
  if (seconds < 1) return "less than 1 s";
  if (seconds < 99) return `about ${Math.round(seconds)} s`;
  if (seconds < 5_400) return `about ${Math.round(seconds / 60)} min`;
  return `about ${Math.round(seconds / 3_600)} hours`;
}
