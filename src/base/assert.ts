/** Thrown when an internal invariant is violated. Invalid user input is reported as an `InputError` instead. */
export class BugError extends Error {
  override readonly name = "BugError";
}

/** Throws a {@link BugError} unless `condition` holds. `message` describes the violation. */
export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) throw new BugError(message);
}
