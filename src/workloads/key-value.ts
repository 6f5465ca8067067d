import * as z from "zod";
import { keyedUnion, wholeNumber, type Operation } from "../runtime/index.ts";
import type { Value } from "../history/index.ts";
import {
  buildClients,
  clientFields,
  clientNamesOf,
  clientProblems,
  keyNamesOf,
  stepFields,
} from "./client-fields.ts";
import { createKeyChooser, type Popularity } from "./key-popularity.ts";
import { keyAlone, name, popularity } from "./workload-fields.ts";
import type { WorkloadKind } from "./workload-kind.ts";
import { freshNumber, type Choices, type ClientMemory } from "./workload.ts";

const value: z.ZodType<Value> = z.union([z.string(), z.number(), z.boolean(), z.null()]);

/** The forms of what any register does, told apart by its name. */
export const registerForms = {
  read: z.strictObject({ read: keyAlone }),
  write: z.strictObject({ write: z.tuple([name, value]).describe("key and value") }),
};

/** The forms of an operation that is spelt out. */
const operations = {
  ...registerForms,
  cas: z.strictObject({ cas: z.tuple([name, value, value]).describe("key, expected and new value") }),
  delete: z.strictObject({ delete: keyAlone }),
};

/** The forms of a script's entries. */
export const registerSteps = {
  read: z.strictObject({ ...stepFields, ...operations.read.shape }),
  write: z.strictObject({ ...stepFields, ...operations.write.shape }),
};
const scriptSteps = {
  ...registerSteps,
  cas: z.strictObject({ ...stepFields, ...operations.cas.shape }),
  delete: z.strictObject({ ...stepFields, ...operations.delete.shape }),
};

const weight = z.number().min(0).max(1_000_000);

const { clients, rate, arrivals, thinkTime, ...behaviour } = clientFields;
const schema = z.strictObject({
  kind: z.literal("key-value").optional().describe("the kind of workload"),
  clients,
  rate,
  arrivals,
  thinkTime: thinkTime,
  mix: z
    .strictObject({
      read: weight.default(0).describe("weight of reads"),
      write: weight.default(0).describe("weight of writes"),
      cas: weight.default(0).describe("weight of compare-and-sets"),
      update: weight
        .optional()
        .describe(
          "weight of updates: a read, and a compare-and-set of what it found. Where another client was first both are tried again, after the waits of `policy.retry` or `backoff`",
        ),
      delete: weight
        .optional()
        .describe(
          "weight of deletions: the key reads null then, as one that was never written. Histories and metrics have them as writes of null",
        ),
    })
    .refine(
      (mix) => mix.read + mix.write + mix.cas + (mix.update ?? 0) + (mix.delete ?? 0) > 0,
      "at least one weight must be more than 0",
    )
    .prefault({ read: 50, write: 40, cas: 10 })
    .describe("weights of the operations"),
  keys: z
    .union([wholeNumber(1, 1_000_000), z.array(name).min(1)])
    .prefault(1)
    .describe("how many keys, or their names"),
  keyDistribution: popularity
    .prefault("uniform")
    .describe("uniform, or zipf(α): key r in proportion to 1 / r^α"),
  ...behaviour,
  script: z
    .array(keyedUnion("an operation of a script", scriptSteps))
    .default([])
    .describe("operations spelt out"),
});

type Options = z.output<typeof schema>;
type OperationForm = z.output<(typeof operations)[keyof typeof operations]>;

/** Clients that read, write, compare-and-set and delete the value of each key. A deletion is a write of null. */
export const keyValue: WorkloadKind<Options> = {
  name: "key-value",
  says: "Clients read, write, compare-and-set and delete the value of each key.",
  schema,
  operations,
  toOperation: (form) => toOperation(form as OperationForm),
  clientNames: clientNamesOf,
  problems: clientProblems,
  build: (options, surroundings) =>
    buildClients(
      options,
      choicesOf(options),
      (entry) => toOperation(entry as Options["script"][number]),
      surroundings,
    ),
};

/** Weights of the operations: not negative, and not all 0. */
interface Mix {
  readonly read: number;
  readonly write: number;
  readonly cas: number;
  readonly update?: number | undefined;
  readonly delete?: number | undefined;
}

function choicesOf({ mix, keys, keyDistribution: law, script }: Options): Choices {
  return createChoices(mix, keyNamesOf(keys), law, largestNumber(script.map(toOperation)));
}

/** Drawn values are larger than all that a script writes, so that they differ from those. */
function largestNumber(scripted: readonly Operation[]): number {
  const numbers = scripted.flatMap((step) => [step.value].flat()).filter((part) => typeof part === "number");
  return Math.ceil(numbers.reduce((most, number) => Math.max(most, number), 0));
}

function createChoices(mix: Mix, keys: readonly string[], law: Popularity, above: number): Choices {
  const chooseKey = createKeyChooser(keys.length, law);
  return {
    draw(random, memory) {
      const which = random();
      const key = keys[chooseKey(random())]!;
      const f = nameOf(mix, which);
      if (f === "update") return { f: "read", key, value: null, isUpdate: true };
      if (f === "delete") return deletionOf(key);
      return { f, key, value: inputOf(f, key, memory, above) };
    },
    ...(mix.update === undefined ? {} : { freshValue: (memory: ClientMemory) => freshNumber(memory, above) }),
    isReadOnly: ({ f }) => f === "read",
    resultOf: ({ f, value: input }, answer) => (f === "cas" ? (input as readonly Value[])[1]! : answer),
  };
}

function nameOf({ read, write, cas, update = 0, delete: deletion = 0 }: Mix, random: number): keyof Mix {
  const at = random * (read + write + cas + update + deletion);
  if (at < read) return "read";
  if (at < read + write) return "write";
  if (at < read + write + cas) return "cas";
  return at < read + write + cas + update ? "update" : "delete";
}

function inputOf(f: string, key: string, memory: ClientMemory, above: number): Value {
  if (f === "read") return null;
  const fresh = freshNumber(memory, above);
  return f === "write" ? fresh : [memory.seen.get(key) ?? null, fresh];
}

export function toOperation(form: OperationForm): Operation {
  if ("read" in form) return { f: "read", key: form.read, value: null };
  if ("write" in form) return { f: "write", key: form.write[0], value: form.write[1] };
  if ("delete" in form) return deletionOf(form.delete);
  return { f: "cas", key: form.cas[0], value: [form.cas[1], form.cas[2]] };
}

function deletionOf(key: string): Operation {
  return { f: "write", key, value: null };
}
