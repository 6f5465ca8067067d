import * as z from "zod";
import { keyedUnion, wholeNumber, type Operation } from "../runtime/index.ts";
import type { Value } from "../history/index.ts";
import {
  buildClients,
  clientFields,
  clientNamesOf,
  clientProblems,
  createKeyPicker,
  stepFields,
  type ScriptEntry,
} from "./client-fields.ts";
import { createWeightedChooser, type KeyPattern } from "./key-distribution.ts";
import { name, keyDistributionSchema } from "./workload-fields.ts";
import type { ClientMemory, OperationGenerator, WorkloadKind } from "./workload.ts";

/** The definition of a workload kind whose operations each access one key. */
interface KeyedKind<M extends string, Fields extends z.ZodRawShape> {
  readonly name: string;
  readonly description: string;
  /**
   * Schemas of the scenario settings that are specific to this workload kind. The settings that all kinds share, such
   * as `clients`, `keys`, and `script`, are added automatically.
   */
  readonly fields: Fields;
  /** The schema of each operation's arguments: a key, or a tuple of the key and a value. */
  readonly forms: Readonly<Record<string, z.ZodType>>;
  /** The default operation weights. */
  readonly mix: Readonly<Record<M, number>>;
  /**
   * Returns a function that generates an operation of type `what`, such as `read`, on the given key.
   *
   * The function receives a single random number and cannot draw more. Each operation therefore consumes the same
   * amount of randomness, so the responses to earlier operations cannot shift the client's later random choices.
   */
  createGenerator(
    options: z.output<z.ZodObject<Fields>>,
    scripted: readonly Operation[],
  ): (what: M, key: string, random: number, memory: ClientMemory) => GeneratedOperation;
  /** Returns the key's value after a successful write, as far as the client knows. Omitted if no operation depends on it. */
  readonly resultOf?: (operation: Operation, response: Value) => Value;
}

/**
 * A generated operation. Its name may differ from its name in the mix: a counter's `subtract` becomes an `add`, for
 * example.
 */
export interface GeneratedOperation {
  readonly f: string;
  readonly value: Value;
}

/** The options common to all keyed workload kinds. */
interface KeyedOptions {
  readonly mix: Readonly<Record<string, number>>;
  readonly keys: number | string[];
  readonly keyDistribution: KeyPattern;
  readonly script: (ScriptEntry & object)[];
}

type Options = KeyedOptions & Parameters<typeof clientProblems>[0];

const weight = z.number().min(0).max(1_000_000);
const { clients, rate, arrivals, thinkTime, ...behavior } = clientFields;

export function createKeyedKind<M extends string, Fields extends z.ZodRawShape>(
  kind: KeyedKind<M, Fields>,
): WorkloadKind {
  const schema = schemaOf(kind as KeyedKind<string, Fields>);
  const operations = mapValues(kind.forms, (form, f) => z.strictObject({ [f]: form }));
  const built: WorkloadKind<Options> = {
    name: kind.name,
    description: kind.description,
    schema,
    operations,
    toOperation: (form) => toOperation(form, kind.forms),
    clientNames: clientNamesOf,
    problems: clientProblems,
    build: (options, context) =>
      buildClients(options, choicesOf(kind, options), (entry) => toOperation(entry, kind.forms), context),
  };
  return built;
}

function schemaOf({ name: kind, fields, forms, mix }: KeyedKind<string, z.ZodRawShape>): z.ZodType<Options> {
  const steps = mapValues(forms, (form, f) => z.strictObject({ ...stepFields, [f]: form }));
  const schema = z.strictObject({
    kind: z.literal(kind).describe("Workload kind."),
    clients,
    rate,
    arrivals,
    thinkTime: thinkTime,
    mix: z
      .strictObject(
        mapValues(mix, (_, f) => weight.default(0).describe(`Relative weight of ${f} operations.`)),
      )
      .refine((weights) => sumOf(weights) > 0, "at least one weight must be greater than 0")
      .prefault(mix)
      .describe("Relative weights of the operation types."),
    ...fields,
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
      .array(keyedUnion("a script operation", steps))
      .default([])
      .describe("Scripted operations, each issued by a given client at a given time."),
  });
  return schema;
}

/**
 * Converts an entry such as `{ add: [x, 3] }` to an operation. The first argument is the key, and the rest form the
 * value.
 */
function toOperation(form: object, forms: object): Operation {
  const f = Object.keys(form).find((key) => Object.hasOwn(forms, key))!;
  const [key, ...rest] = [(form as Readonly<Record<string, Value>>)[f]!].flat() as [string, ...Value[]];
  return { f, key, value: rest.length > 1 ? rest : (rest[0] ?? null) };
}

function choicesOf<M extends string, Fields extends z.ZodRawShape>(
  kind: KeyedKind<M, Fields>,
  options: Options,
): OperationGenerator {
  const { mix, script } = options;
  const pickKey = createKeyPicker(options);
  const types = Object.keys(mix) as M[];
  const chooseType = createWeightedChooser(Object.values(mix));
  const scripted = script.map((entry) => toOperation(entry, kind.forms));
  const draw = kind.createGenerator(options as unknown as z.output<z.ZodObject<Fields>>, scripted);
  return {
    draw(random, memory) {
      const opType = types[chooseType(random())]!;
      const key = pickKey(random(), memory);
      return { key, ...draw(opType, key, random(), memory) };
    },
    isReadOnly: ({ f }) => f === "read",
    ...(kind.resultOf && {
      resultOf: (operation: Operation, result: Value) =>
        operation.f === "read" ? result : kind.resultOf!(operation, result),
    }),
  };
}

function sumOf(weights: Readonly<Record<string, number>>): number {
  return Object.values(weights).reduce((sum, one) => sum + one, 0);
}

function mapValues<V, W>(
  record: Readonly<Record<string, V>>,
  map: (value: V, key: string) => W,
): Record<string, W> {
  return Object.fromEntries(Object.entries(record).map(([key, value]) => [key, map(value, key)]));
}
