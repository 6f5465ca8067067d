import type { InputError } from "../../../base/index.ts";

/** Formats an error on one line, without its location. */
export function formatProblem(
  { problem, found, nearest, accepted = [] }: InputError,
  maxAccepted = 6,
): string {
  const parts = [problem];
  if (found !== undefined && !problem.includes(found)) parts.push(`found ${found}`);
  if (nearest !== undefined) parts.push(`did you mean ${nearest}?`);
  if (accepted.length > 0) parts.push(`expected: ${accepted.slice(0, maxAccepted).join(", ")}`);
  return parts.join("; ");
}
