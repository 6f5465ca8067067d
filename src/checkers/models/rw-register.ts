import type { Value } from "../../history/index.ts";
import type { Model } from "../model.ts";

/**
 * Registers that are accessed only by multi-register transactions. The sequential specification allows no single
 * operations; the transactions are checked in `../transactions/`.
 */
export const rwRegister: Model<Value> = {
  name: "rw-register",
  description: "transactions that read and write several registers",
  noun: "the register",
  operations: [],
  validate: () => undefined,
  transactions: "rw-register",
  init: null,
  startingWith: (value) => ({ ...rwRegister, init: value }),
  step: () => undefined,
  key: () => "",
  describe: () => "nil",
  isObserver: () => false,
};
