import type { Operation } from "../../history/index.ts";
import type { Model } from "../model.ts";

const ACQUIRES = ["acquire", "lock"];

/**
 * Knossos's `mutex` model: a non-reentrant lock that is initially free. It does not check which process releases the
 * lock. A failed acquire has no effect, regardless of why it failed.
 */
export const mutex: Model<boolean> = {
  name: "mutex",
  description: "acquire and release an exclusive lock (also lock, unlock)",
  noun: "the lock",
  operations: [...ACQUIRES, "release", "unlock"],
  validate: () => undefined,
  init: false,
  step(isHeld, operation) {
    const acquires = isAcquire(operation);
    return isHeld === acquires ? undefined : acquires;
  },
  key: String,
  describe: (isHeld) => (isHeld ? "held" : "free"),
  isObserver: () => false,
  action: (operation) => `${operation.type} ${isAcquire(operation)}`,
};

function isAcquire({ f }: Operation): boolean {
  return ACQUIRES.includes(f);
}
