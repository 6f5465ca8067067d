import * as z from "zod";
import { keyedUnion, wholeNumber, type Operation, type Scan } from "../runtime/index.ts";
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

const MAX_SCAN_LENGTH = 10_000;

const scanOptions = {
  pageSize: wholeNumber(1)
    .optional()
    .describe("Rows per statement. Default: one statement returns all rows."),
  pagination: z
    .enum(["keyset", "offset"])
    .optional()
    .describe("Whether a page starts after the last key, or after a number of rows. Default: `keyset`."),
  plan: z
    .enum(["index", "full-scan"])
    .optional()
    .describe("Whether the storage engine looks up the range or reads all data. Default: `index`."),
};

function isPaged({ pageSize, pagination }: Partial<Scan> = {}): boolean {
  return pagination === undefined || pageSize !== undefined;
}
const NEEDS_PAGE_SIZE = "`pagination` requires `pageSize`";

const scanStep = z
  .tuple([
    z.literal("scan"),
    name,
    name,
    z.strictObject(scanOptions).refine(isPaged, NEEDS_PAGE_SIZE).optional(),
  ])
  .refine(
    ([, from, to]) => keysBetween(from, to).length > 0,
    `a scan requires a first and a last key with the same prefix, in ascending order, such as k1 and k9, and at most ${MAX_SCAN_LENGTH} keys`,
  );
const readStep = z.tuple([z.literal("r"), name]);
const writeStep = z.tuple([z.enum(["append", "w"]), name, z.union([z.string(), z.number()])]);
const transaction = z
  .array(z.union([readStep, writeStep, scanStep]))
  .min(1)
  .describe(
    "Micro-operations, in order. `[r, x]` reads, `[append, x, 1]` appends to a list, `[w, x, 1]` writes a register, and `[scan, k1, k9]` reads a [range](storage.md#range-scans).",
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
      scan: weight.default(0).describe("Relative weight of range scans."),
    })
    .refine((mix) => mix.read + mix.write + mix.scan > 0, "at least one weight must be greater than 0")
    .prefault({ read: 50, write: 50 })
    .describe("Relative weights of the micro-operation types."),
  keys: z
    .union([wholeNumber(1, 1_000_000), z.array(name).min(1)])
    .prefault(3)
    .describe("Number of keys, or a list of key names."),
  keyDistribution: keyDistributionSchema
    .prefault("uniform")
    .describe(
      "Distribution of key accesses: `uniform`, `sequential`, or `zipf(α)`, where the key of rank r has a probability proportional to 1 / r^α.",
    ),
  scan: z
    .strictObject({
      length: wholeNumber(1, MAX_SCAN_LENGTH)
        .prefault(10)
        .describe("Number of keys in the range. At most `keys` are used."),
      ...scanOptions,
    })
    .refine(isPaged, NEEDS_PAGE_SIZE)
    .prefault({})
    .describe("The scans that `mix.scan` generates."),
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
      f === "r" || f === "scan" || f === write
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
  const { style, length, mix, script, scan, keys } = options;
  const pickKey = createKeyPicker(options);
  const largestScripted = largestNumber(script);
  const total = mix.read + mix.write + mix.scan;
  const span = Math.min(scan.length, typeof keys === "number" ? keys : keys.length);
  const pickInRange = mix.scan > 0 ? createKeyPicker(options, span) : pickKey;
  const [minValue, maxValue] = length;
  const drawStep = (random: () => number, memory: ClientMemory, step: number): Step => {
    const typeDraw = random();
    const keyDraw = random();
    if (typeDraw >= (mix.read + mix.write) / total)
      return {
        ...scan,
        keys: Array.from({ length: span }, (_, at) => pickInRange(keyDraw, memory, step, at)),
      };
    const key = pickKey(keyDraw, memory, step);
    return typeDraw < mix.read / total
      ? ["r", key, null]
      : [WRITES[style], key, freshNumber(memory, largestScripted)];
  };
  return {
    draw(random, memory) {
      const count = minValue + Math.floor(random() * (maxValue - minValue + 1));
      return transactionOf(Array.from({ length: count }, (_, step) => drawStep(random, memory, step)));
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
  return transactionOf(
    txn.map((step): Step =>
      step[0] === "scan"
        ? { ...step[3], keys: keysBetween(step[1], step[2]) }
        : [step[0], step[1], step[2] ?? null],
    ),
  );
}

type Step = MicroOperation | (Partial<Scan> & { readonly keys: readonly string[] });

/** Builds a transaction in which each scan has become a read of every key in its range. */
function transactionOf(steps: readonly Step[]): Operation {
  const value: MicroOperation[] = [];
  const scans: Scan[] = [];
  for (const step of steps) {
    if (Array.isArray(step)) value.push(step as MicroOperation);
    else {
      const { keys, ...options } = step as Exclude<Step, MicroOperation>;
      scans.push({ ...options, first: value.length, length: keys.length });
      for (const key of keys) value.push(["r", key, null]);
    }
  }
  return { f: TRANSACTION, key: "", value, ...(scans.length > 0 && { scans }) };
}

/** Returns the keys from `from` to `to`, such as k1 to k9, or none if they do not form such a range. */
function keysBetween(from: string, to: string): string[] {
  const [, prefix, first, last] = /^(.*?)(0|[1-9]\d*) \1(0|[1-9]\d*)$/.exec(`${from} ${to}`) ?? [];
  const length = Number(last) - Number(first) + 1;
  return Array.from(
    { length: length <= MAX_SCAN_LENGTH ? length : 0 },
    (_, at) => `${prefix}${Number(first) + at}`,
  );
}
