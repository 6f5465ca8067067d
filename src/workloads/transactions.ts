import * as z from "zod";
import { keyedUnion, wholeNumber, type Operation } from "../runtime/index.ts";
import { isReadOnlyTransaction, TRANSACTION, type MicroOperation } from "../history/index.ts";
import {
  buildClients,
  clientFields,
  clientNamesOf,
  clientProblems,
  createKeyPicker,
  stepFields,
} from "./client-fields.ts";
import { name, keyDistributionSchema } from "./workload-fields.ts";
import {
  freshNumber,
  type ClientMemory,
  type OperationGenerator,
  type WorkloadContext,
  type WorkloadKind,
  type WorkloadProblem,
} from "./workload.ts";

/** The write micro-operation of each style. */
const WRITES = { "list-append": "append", "rw-register": "w" } as const;

const readStep = z.tuple([z.literal("r"), name]);
const writeStep = z.tuple([z.enum(["append", "w"]), name, z.union([z.string(), z.number()])]);
const transaction = z
  .array(z.union([readStep, writeStep]))
  .min(1)
  .describe(
    "Micro-operations, in order. `[r, x]` reads, `[append, x, 1]` appends to a list, and `[w, x, 1]` writes a register.",
  );

/** The schema of a transaction as written in a script or fault. */
const operations = { txn: z.strictObject({ txn: transaction }) };

const weight = z.number().min(0).max(1_000_000);

const { clients, rate, arrivals, thinkTime, ...behavior } = clientFields;
const schema = z.strictObject({
  kind: z.literal("transactions").describe("Workload kind."),
  style: z
    .enum(["list-append", "rw-register"])
    .default("list-append")
    .describe(
      "Type of write: `list-append` appends a unique element to the key's list, and `rw-register` replaces the key's value.",
    ),
  clients,
  rate,
  arrivals,
  thinkTime: thinkTime,
  length: z
    .tuple([wholeNumber(1, 1_000), wholeNumber(1, 1_000)])
    .refine(([minValue, maxValue]) => minValue <= maxValue, "the minimum length must not exceed the maximum")
    .prefault([1, 4])
    .describe("Minimum and maximum number of micro-operations in a generated transaction."),
  mix: z
    .strictObject({
      read: weight.default(0).describe("Relative weight of read micro-operations."),
      write: weight.default(0).describe("Relative weight of write micro-operations."),
    })
    .refine((mix) => mix.read + mix.write > 0, "at least one weight must be greater than 0")
    .prefault({ read: 50, write: 50 })
    .describe("Relative weights of the micro-operation types."),
  keys: z
    .union([wholeNumber(1, 1_000_000), z.array(name).min(1)])
    .prefault(3)
    .describe("Number of keys, or a list of key names."),
  keyDistribution: keyDistributionSchema
    .prefault("uniform")
    .describe(
      "Distribution of key accesses: `uniform`, or `zipf(α)`, where the key of rank r has a probability proportional to 1 / r^α.",
    ),
  ...behavior,
  script: z
    .array(
      keyedUnion("a script transaction", {
        txn: z.strictObject({ ...stepFields, ...operations.txn.shape }),
      }),
    )
    .default([])
    .describe("Scripted transactions, each issued by a given client at a given time."),
});

type Options = z.output<typeof schema>;
type TransactionForm = z.output<typeof operations.txn>;

/** A workload of multi-key transactions. The store's isolation level determines how they may interleave. */
export const transactions: WorkloadKind<Options> = {
  name: "transactions",
  description:
    "Clients read and write several keys in one transaction, as Elle's list-append and rw-register workloads do.",
  schema,
  operations,
  toOperation: (form) => toOperation(form as TransactionForm),
  clientNames: clientNamesOf,
  problems,
  build: (options, context) =>
    buildClients(
      options,
      choicesOf(options),
      (entry) => toOperation(entry as Options["script"][number]),
      context,
    ),
};

function problems(options: Options, context: WorkloadContext): WorkloadProblem[] {
  return [...clientProblems(options, context), ...styleProblems(options)];
}

/**
 * Reports scripted writes that do not match the workload's `style` setting: a register write (`w`) under `list-append`,
 * or an `append` under `rw-register`. A history that treats a key as both a list and a register cannot be checked.
 */
function styleProblems({ style, script }: Options): WorkloadProblem[] {
  const write = WRITES[style];
  return script.flatMap(({ txn }, entry) =>
    txn.flatMap(([f], step) =>
      f === "r" || f === write
        ? []
        : [
            {
              path: ["script", entry, "txn", step],
              problem: `${style} transactions cannot ${f === "w" ? "write registers" : "append"}`,
              found: f,
              accepted: ["r", write],
            },
          ],
    ),
  );
}

function choicesOf(options: Options): OperationGenerator {
  const { style, length, mix, script } = options;
  const pickKey = createKeyPicker(options);
  const largestScripted = largestNumber(script);
  const readFraction = mix.read / (mix.read + mix.write);
  const [minValue, maxValue] = length;
  const drawStep = (random: () => number, memory: ClientMemory, step: number): MicroOperation => {
    const typeDraw = random();
    const key = pickKey(random(), memory, step);
    return typeDraw < readFraction
      ? ["r", key, null]
      : [WRITES[style], key, freshNumber(memory, largestScripted)];
  };
  return {
    draw(random, memory) {
      const count = minValue + Math.floor(random() * (maxValue - minValue + 1));
      const value = Array.from({ length: count }, (_, step) => drawStep(random, memory, step));
      return { f: TRANSACTION, key: "", value };
    },
    isReadOnly: ({ value }) => isReadOnlyTransaction(value),
  };
}

/**
 * Returns the largest numeric value that the scenario's scripted transactions write or append. Randomly generated
 * writes use greater values, so that they never duplicate a scripted value.
 */
function largestNumber(script: Options["script"]): number {
  const written = script.flatMap(({ txn }) => txn.map((step) => step[2]));
  const numbers = written.filter((value) => typeof value === "number");
  return Math.ceil(numbers.reduce((maxValue, number) => Math.max(maxValue, number), 0));
}

function toOperation({ txn }: TransactionForm): Operation {
  const value = txn.map((step): MicroOperation => [step[0], step[1], step[2] ?? null]);
  return { f: TRANSACTION, key: "", value };
}
