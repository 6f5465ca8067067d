/** The exit codes of the process. */
export const EXIT = { valid: 0, invalid: 1, unknown: 2, input: 3, bug: 4 } as const;

export type ExitCode = (typeof EXIT)[keyof typeof EXIT];

/**
 * Returns the more severe of two exit codes. In descending severity: internal error, input error, invalid, unknown,
 * valid.
 */
export function worstExitCode(a: ExitCode, b: ExitCode): ExitCode {
  const order: readonly ExitCode[] = [EXIT.valid, EXIT.unknown, EXIT.invalid, EXIT.input, EXIT.bug];
  return order.indexOf(a) >= order.indexOf(b) ? a : b;
}

export function exitCodeOf(verdict: "valid" | "invalid" | "unknown"): ExitCode {
  return EXIT[verdict];
}
