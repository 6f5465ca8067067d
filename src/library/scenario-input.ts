/** Turns the first argument of a library function into scenario text, and runs engine code on it. */
import { LineCounter, isMap, isSeq, isNode, parseDocument, stringify } from "yaml";
import * as z from "zod";
import { InvalidInputError, nearestName, type InputError } from "../base/index.ts";
import { migrateScenarioName } from "../scenario/migrate/v1-scenarios.ts";
import type { SweepSource } from "../experiments/index.ts";
import {
  decodeScenarioFile,
  extendRegistry,
  findSettingConflicts,
  isCustomProgram,
  loadPrograms,
  parseScenario,
  setHeapLimit,
  withRegistry,
  type CustomProgram,
  type LaterSettings,
  type ProgramRegistry,
  type Scenario,
} from "../scenario/index.ts";
import { toLibraryError } from "./errors.ts";
import { at, invalid, settingSchema, unwrap, type SettingValue } from "./options.ts";

/** The name of a bundled scenario (`"overload/retry-storm"`), YAML as text or UTF-8 bytes, or the equivalent plain object. */
export type ScenarioInput = string | Uint8Array | object;

/** Options of every function that takes a scenario. */
export interface ScenarioOptions {
  /** Overrides, by parameter name or path: `{ "network.loss": 0.1 }`. They are applied in order, like `--set`. */
  readonly set?: Readonly<Record<string, SettingValue>>;
  /** Programs from `defineProgram` that the scenario can use in this call, as a list or as the values of an object. */
  readonly programs?: readonly CustomProgram[] | Readonly<Record<string, CustomProgram>>;
  /** Cancels the call, which then rejects with the signal's reason. With a signal, the call periodically yields to the event loop. */
  readonly signal?: AbortSignal;
}

const programSchema = z.custom<CustomProgram>(isCustomProgram, "expected the result of defineProgram()");

export const scenarioShape = {
  programs: z
    .preprocess(
      (value) => (isPlainObject(value) && !isCustomProgram(value) ? Object.values(value) : value),
      z.array(programSchema, "expected a list of programs"),
    )
    .default([])
    .transform(toRegistry),
  set: z.record(z.string(), settingSchema).default({}),
  signal: z.instanceof(AbortSignal, { error: "expected an AbortSignal" }).optional(),
};

/**
 * A generator that yields at each point where it can be paused or canceled. If it yields a promise, it is resumed after
 * the promise resolves.
 */
export type Task<T> = Generator<Promise<void> | undefined, T, undefined>;

/** The name that errors use for a scenario that was passed as text or as an object. */
const UNNAMED = "scenario";

/** If the caller passed an abort signal, a task yields to the event loop after this much wall time. */
export const TIME_SLICE_MS = 50;

/** Resolves a scenario argument and runs a task on it. */
export async function withScenario<T>(
  input: ScenarioInput,
  { programs, set, signal }: z.output<z.ZodObject<typeof scenarioShape>>,
  start: (source: SweepSource) => Task<T>,
): Promise<T> {
  const [{ file, text }] = await Promise.all([resolveInput(input), loadPrograms()]);
  declareHeapLimit();
  const task = start({ file, text, set: Object.entries(set) });
  let pauseAtMs = performance.now() + TIME_SLICE_MS;
  try {
    for (;;) {
      signal?.throwIfAborted();
      const step = withRegistry(programs, () => task.next());
      if (step.done === true) return step.value;
      if (step.value !== undefined) await step.value;
      if (signal === undefined || performance.now() < pauseAtMs) continue;
      await new Promise((resolve) => setTimeout(resolve));
      pauseAtMs = performance.now() + TIME_SLICE_MS;
    }
  } catch (thrown) {
    const error = toLibraryError(thrown, file);
    if (!(error instanceof InvalidInputError && isPlainObject(input))) throw error;
    throw new InvalidInputError(error.errors.map((one) => withPropertyPath(one, text)));
  }
}

/**
 * Parses a scenario. `later` lists the settings that the caller will override afterward, such as the seed. Throws if
 * `source.set` also sets one of them.
 */
export function parseSource(source: SweepSource, later: LaterSettings = {}): Scenario {
  checkSettings(source, later);
  return unwrap(parseScenario(source.text, source.file, { set: source.set }));
}

/**
 * Throws if an entry in `source.set` would have no effect because it is overridden. It can be overridden by another
 * entry, or by a setting that the caller applies afterward, such as the seed or a varied parameter. `later` lists those
 * settings.
 */
export function checkSettings(source: SweepSource, later: LaterSettings): void {
  const conflicts = findSettingConflicts(source, later);
  if (conflicts.length > 0) throw new InvalidInputError(conflicts);
}

/**
 * Caches the most recent program registry. The engine caches the scenario schema per registry, and rebuilding that
 * schema takes longer than a short run.
 */
let lastRegistry:
  | { readonly programs: readonly CustomProgram[]; readonly registry: ProgramRegistry }
  | undefined;

function toRegistry(programs: readonly CustomProgram[]): ProgramRegistry {
  const last = lastRegistry;
  if (
    last?.programs.length === programs.length &&
    last.programs.every((one, index) => one === programs[index])
  )
    return last.registry;
  const registry = extendRegistry(programs);
  if (!registry.ok) throw invalid("programs", registry.error);
  lastRegistry = { programs, registry: registry.value };
  return registry.value;
}

async function resolveInput(input: unknown): Promise<{ readonly file: string; readonly text: string }> {
  // Distinguish YAML text from the name of a bundled scenario. YAML contains a key, a brace or a line break, and a name
  // does not.
  if (typeof input === "string")
    return /:\s|[\n{]/.test(input) ? { file: UNNAMED, text: input } : readBundled(input);
  if (input instanceof Uint8Array) return { file: UNNAMED, text: unwrap(decodeScenarioFile(input, UNNAMED)) };
  if (!isPlainObject(input))
    throw invalid(UNNAMED, "expected the name of a bundled scenario, YAML text or bytes, or a plain object");
  try {
    return { file: UNNAMED, text: stringify(input, { aliasDuplicateObjects: false, lineWidth: 0 }) };
  } catch {
    throw invalid(UNNAMED, "the object must be plain data, without functions or circular references");
  }
}

async function readBundled(file: string): Promise<{ readonly file: string; readonly text: string }> {
  const { gallery } = await import("./gallery.ts");
  const text = gallery.get(migrateScenarioName(file));
  if (text !== undefined) return { file: `${file}.yaml`, text };
  const names = [...gallery.keys()];
  const nearest = names.find((name) => name.endsWith(`/${file}`)) ?? nearestName(file, names);
  const problem = `no bundled scenario is named ${JSON.stringify(file)}; to run a file, pass its contents`;
  throw new InvalidInputError([{ ...at(UNNAMED), problem, ...(nearest === undefined ? {} : { nearest }) }]);
}

function isPlainObject(value: unknown): value is object {
  return Object.prototype.toString.call(value) === "[object Object]";
}

/**
 * Replaces an error's line and column with a property path, such as `scenario.run.until`. Used if the caller passed an
 * object, because the line then refers to generated YAML that the caller has never seen.
 */
function withPropertyPath(error: InputError, text: string): InputError {
  if (error.file !== UNNAMED || error.line === 0) return error;
  const lineCounter = new LineCounter();
  let node: unknown = parseDocument(text, { lineCounter }).contents;
  const offset = lineCounter.lineStarts[error.line - 1]! + error.column - 1;
  const hasStarted = (child: unknown): boolean => isNode(child) && child.range![0] <= offset;
  let path = UNNAMED;
  for (;;) {
    const pair = isMap(node) ? node.items.findLast(({ key }) => hasStarted(key)) : undefined;
    const index = isSeq(node) ? node.items.findLastIndex(hasStarted) : -1;
    if (pair === undefined && index < 0) return { ...error, ...at(path) };
    path += pair === undefined ? `[${index}]` : `.${String(pair.key)}`;
    node = isSeq(node) ? node.items[index] : pair!.value;
  }
}

interface NodeGlobals {
  readonly process?: {
    getBuiltinModule?(name: "node:v8"): { getHeapStatistics(): { heap_size_limit: number } };
  };
}

/** Tells the engine the size of the heap in Node.js. A static import of `node:v8` would fail in a browser. */
function declareHeapLimit(): void {
  const v8 = (globalThis as NodeGlobals).process?.getBuiltinModule?.("node:v8");
  if (v8 !== undefined) setHeapLimit(v8.getHeapStatistics().heap_size_limit);
}
