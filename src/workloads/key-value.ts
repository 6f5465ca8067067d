import * as z from "zod";
import { keyedUnion, wholeNumber, type Operation } from "../runtime/index.ts";
import type { Value } from "../history/index.ts";
import {
  buildClients,
  clientFields,
  clientNamesOf,
  clientProblems,
  createKeyPicker,
  type KeyOptions,
  stepFields,
  type ScriptEntry,
} from "./client-fields.ts";
import { createWeightedChooser } from "./key-distribution.ts";
import { keyArgument, name, keyDistributionSchema } from "./workload-fields.ts";
import {
  freshNumber,
  lastSeen,
  type ClientMemory,
  type OperationGenerator,
  type WorkloadKind,
} from "./workload.ts";

const value: z.ZodType<Value> = z.union([z.string(), z.number(), z.boolean(), z.null()]);

/** The schemas of the basic register operations, by name. */
export const registerForms = {
  read: z.strictObject({ read: keyArgument }),
  write: z.strictObject({ write: z.tuple([name, value]).describe("Key and value to write.") }),
};

/** The schemas of the operations that a script or fault can name, such as `{ read: x }`. */
const operations = {
  ...registerForms,
  cas: z.strictObject({ cas: z.tuple([name, value, value]).describe("Key, expected value and new value.") }),
  delete: z.strictObject({ delete: keyArgument }),
};

/** The schemas of script entries. */
export const registerSteps = {
  read: z.strictObject({ ...stepFields, ...operations.read.shape }),
  write: z.strictObject({ ...stepFields, ...operations.write.shape }),
};
const scriptSteps = {
  ...registerSteps,
  cas: z.strictObject({ ...stepFields, ...operations.cas.shape }),
  delete: z.strictObject({ ...stepFields, ...operations.delete.shape }),
  call: z.strictObject({
    ...stepFields,
    call: name.describe("Endpoint to call."),
    key: name.optional().describe("Key of the request. Default: x."),
  }),
};

const weight = z.number().min(0).max(1_000_000);

const { clients, rate, arrivals, thinkTime, ...behavior } = clientFields;
const schema = z.strictObject({
  kind: z.literal("key-value").optional().describe("Workload kind."),
  clients,
  rate,
  arrivals,
  thinkTime: thinkTime,
  mix: z
    .object({
      read: weight.default(0).describe("Relative weight of reads."),
      write: weight.default(0).describe("Relative weight of writes."),
      cas: weight.default(0).describe("Relative weight of compare-and-set operations."),
      update: weight
        .optional()
        .describe(
          "Relative weight of updates. An update is a read followed by a compare-and-set on the value read. After a conflict, both are retried with the backoff from `policy.retry`.",
        ),
      delete: weight
        .optional()
        .describe(
          "Relative weight of deletes. A deleted key reads as null, like one that was never written. Histories and metrics record deletes as writes of null.",
        ),
    })
    .catchall(weight.describe("Relative weight of requests to the endpoint with this name."))
    .refine((mix) => Object.values(mix).some(Boolean), "at least one weight must be greater than 0")
    .prefault({ read: 50, write: 40, cas: 10 })
    .describe("Relative weights of the operation types, or of a service's endpoints."),
  keys: z
    .union([wholeNumber(1, 1_000_000), z.array(name).min(1)])
    .prefault(1)
    .describe(
      "Number of keys, or a list of key names. Up to three keys are named x, y and z, and more are named k1, k2 and so on.",
    ),
  keyDistribution: keyDistributionSchema
    .prefault("uniform")
    .describe(
      "Distribution of key accesses: `uniform`, `sequential`, or `zipf(α)`, where the key of rank r has a probability proportional to 1 / r^α.",
    ),
  ...behavior,
  script: z
    .array(keyedUnion("a script operation", scriptSteps))
    .default([])
    .describe("Scripted operations, each issued by a given client at a given time."),
});

/** The operation types that a `mix` can name. */
export const KEY_VALUE_OPERATIONS: readonly string[] = ["read", "write", "cas", "update", "delete"];

/** A `mix` that names endpoints, with the operation type of each. */
export type EndpointMix = readonly {
  readonly f: string;
  readonly weight: number;
  readonly endpoint?: string;
}[];

/** The options after endpoint resolution, which converts each scripted `call` to a read or a write. */
type Options = Omit<z.output<typeof schema>, "script"> & {
  readonly script: readonly (ScriptEntry & OperationForm)[];
  readonly endpointMix?: EndpointMix;
};
type OperationForm = z.output<(typeof operations)[keyof typeof operations]> & { readonly endpoint?: string };

/** A workload of reads, writes, compare-and-sets and deletes. A delete is a write of null. */
export const keyValue: WorkloadKind<Options> = {
  name: "key-value",
  description: "Clients read, write, compare-and-set and delete the value of each key.",
  schema: schema as z.ZodType<Options>,
  operations,
  sentOperations: ["read", "write", "cas"],
  toOperation: (form) => toOperation(form as OperationForm),
  clientNames: clientNamesOf,
  problems: clientProblems,
  build: (options, context) =>
    buildClients(
      options,
      choicesOf(options),
      (entry) => toOperation(entry as Options["script"][number]),
      context,
    ),
};

function choicesOf(options: Options): OperationGenerator {
  const { mix, endpointMix, script } = options;
  const choices = endpointMix ?? KEY_VALUE_OPERATIONS.map((f) => ({ f, weight: mix[f] ?? 0 }));
  const hasUpdates = mix.update !== undefined;
  return createChoices(choices, hasUpdates, options, largestNumber(script.map(toOperation)));
}

/** Returns the largest number in the script. Generated values start above it to stay unique. */
function largestNumber(scripted: readonly Operation[]): number {
  const numbers = scripted.flatMap((step) => [step.value].flat()).filter((part) => typeof part === "number");
  return Math.ceil(numbers.reduce((largest, number) => Math.max(largest, number), 0));
}

function createChoices(
  mix: EndpointMix,
  hasUpdates: boolean,
  keys: KeyOptions,
  largestScripted: number,
): OperationGenerator {
  const pickKey = createKeyPicker(keys);
  const chooseType = createWeightedChooser(mix.map((choice) => choice.weight));
  return {
    draw(random, memory) {
      const typeDraw = random();
      const key = pickKey(random(), memory);
      const { f, endpoint } = mix[chooseType(typeDraw)]!;
      if (f === "update") return { f: "read", key, value: null, isUpdate: true };
      if (f === "delete") return deletionOf(key);
      return { f, key, value: inputOf(f, key, memory, largestScripted), endpoint };
    },
    ...(hasUpdates && { freshValue: (memory: ClientMemory) => freshNumber(memory, largestScripted) }),
    isReadOnly: ({ f }) => f === "read",
    ...(mix.some((choice) => choice.f === "cas" && choice.weight > 0) && { resultOf }),
  };
}

function resultOf({ f, value: input }: Operation, response: Value): Value {
  return f === "cas" ? (input as readonly Value[])[1]! : response;
}

function inputOf(f: string, key: string, memory: ClientMemory, largestScripted: number): Value {
  if (f === "read") return null;
  const fresh = freshNumber(memory, largestScripted);
  return f === "write" ? fresh : [lastSeen(memory, key), fresh];
}

export function toOperation(form: OperationForm): Operation {
  const target = form.endpoint === undefined ? {} : { endpoint: form.endpoint };
  if ("read" in form) return { f: "read", key: form.read, value: null, ...target };
  if ("write" in form) return { f: "write", key: form.write[0], value: form.write[1], ...target };
  if ("delete" in form) return deletionOf(form.delete);
  return { f: "cas", key: form.cas[0], value: [form.cas[1], form.cas[2]] };
}

function deletionOf(key: string): Operation {
  return { f: "write", key, value: null };
}
