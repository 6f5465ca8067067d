import { wholeNumber } from "../runtime/index.ts";
import { addArguments } from "./add-arguments.ts";
import { createKeyedKind } from "./keyed-kind.ts";
import { keyArgument } from "./workload-fields.ts";
import type { WorkloadKind } from "./workload-kind.ts";

/** A workload of counter increments and reads. A decrement adds a negative amount. */
export const counter: WorkloadKind = createKeyedKind({
  name: "counter",
  description: "Clients increment, decrement and read the counter at each key.",
  fields: {
    maxAmount: wholeNumber(1, 1_000_000)
      .prefault(1)
      .describe(
        "Maximum amount of a generated operation. Amounts are uniformly distributed from 1 to this value.",
      ),
  },
  forms: { read: keyArgument, add: addArguments },
  mix: { read: 30, add: 70, subtract: 0 },
  createGenerator:
    ({ maxAmount }) =>
    (f, _key, random) => {
      if (f === "read") return { f, value: null };
      const amount = 1 + Math.floor(random * maxAmount);
      return { f: "add", value: f === "add" ? amount : -amount };
    },
  resultOf: () => null,
});
