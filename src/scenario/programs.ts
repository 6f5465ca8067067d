/**
 * Looks up the `program` names of a scenario, such as `raft`, in the registry, the table of available programs. Each
 * thread has its own registry.
 *
 * A program's code is imported on demand, but parsing is synchronous and sees only the programs that have already been
 * imported. So every entry point first awaits `loadPrograms`.
 *
 * The web app starts by importing only the programs that a scenario names. If validation fails, a missing program may
 * be the cause, so the app imports the rest and tries again.
 */
import { err, ok, type Result } from "../base/index.ts";
import { CONTROLLER_PROGRAM, controllers, RULE_PROGRAM } from "../controllers/index.ts";
import { protocols } from "../protocols/index.ts";
import type { ProgramEntry, ProgramLoader, ProgramRegistry } from "../runtime/index.ts";
import { DEFAULT_PROGRAM, ROUTER_PROGRAM, services, STREAM_PROGRAMS } from "../services/index.ts";
import { ENGINE } from "./engine.ts";
import { KNOWN_METRICS, PROGRAM_METRIC_UNITS } from "./metrics/known-metrics.ts";
import { valueAtPath } from "./parse/source-location.ts";
import type * as SchemaSupport from "./schema-support.ts";
import type * as ServiceSupport from "./service-support.ts";
import type * as StorageSupport from "./storage-support.ts";
import type * as TransportSupport from "./transport-support.ts";

type LoadedPrograms = Readonly<Record<string, ProgramEntry>>;

/** A program that was defined outside Lightcone. Create one with `defineProgram`. */
export interface CustomProgram {
  readonly name: string;
}

let active: ProgramRegistry = { ...protocols, ...services, ...controllers };
const loadedEntries = new Map<ProgramLoader, ProgramEntry>();
/**
 * Caches the value of `programs` for each registry until more programs are loaded. The object's identity must stay
 * stable, because it is the cache key of the scenario schema.
 */
let loadedByRegistry = new WeakMap<ProgramRegistry, LoadedPrograms>();

/**
 * The programs that scenarios can currently use, by name. These are the programs in this thread's registry (see
 * `setRegistry`) whose code has been imported, in registry order.
 */
export let programs: LoadedPrograms = {};

/** Undefined as long as only protocols have been loaded. */
export let serviceSupport: typeof ServiceSupport | undefined;

/** Undefined until all programs have been loaded, or those of a scenario with one of the `STORAGE_SETTINGS`. */
export let storageSupport: typeof StorageSupport | undefined;

/** Undefined until all programs have been loaded, or those of a scenario with `schemas`. */
export let schemaSupport: typeof SchemaSupport | undefined;

/** Undefined until all programs have been loaded, or those of a scenario whose connections have a `protocol`. */
export let transportSupport: typeof TransportSupport | undefined;

const STORAGE_SETTINGS = [["storage"], ["disk", "iops"], ["disk", "bandwidth"]];

/** The settings that need `serviceSupport` even in a scenario without services. */
const DEFERRED_SETTINGS = [
  ["assumptions"],
  ["cluster", "failures"],
  ["cluster", "valueSize"],
  ["modelCheck"],
  ["nemesis"],
  ["prices"],
  ["study"],
  ["workload", "kind"],
];

/** Returns whether a scenario's unvalidated data has one of the `DEFERRED_SETTINGS`. */
export function hasDeferredSettings(data: unknown): boolean {
  return DEFERRED_SETTINGS.some((path) => valueAtPath(data, path) !== undefined);
}

/**
 * Loads entries of the active registry.
 *
 * @param selected - The programs to load. Default: all.
 * @param hasStorage - Whether to load `storageSupport`. Default: true without `selected`.
 * @param hasSchemas - Whether to load `schemaSupport`. Default: true without `selected`.
 * @param hasTransport - Whether to load `transportSupport`. Default: true without `selected`.
 * @returns False if they were all loaded already.
 */
export async function loadPrograms(
  selected?: readonly string[],
  hasStorage = selected === undefined,
  hasSchemas = selected === undefined,
  hasTransport = selected === undefined,
): Promise<boolean> {
  const names = selected ?? Object.keys(active);
  const loaders = names
    .map((name) => active[name])
    .filter((entry): entry is ProgramLoader => typeof entry === "function" && !loadedEntries.has(entry));
  const needsSupport = serviceSupport === undefined && names.some((name) => !Object.hasOwn(protocols, name));
  const needsStorage = storageSupport === undefined && hasStorage;
  const needsSchemas = schemaSupport === undefined && hasSchemas;
  const needsTransport = transportSupport === undefined && hasTransport;
  if (loaders.length === 0 && !needsTransport && !needsSupport && !needsStorage && !needsSchemas)
    return false;
  const [modules, support, storage, schemas, transport] = await Promise.all([
    Promise.all(loaders.map((load) => load())),
    needsSupport ? import("./service-support.ts") : undefined,
    needsStorage ? import("./storage-support.ts") : undefined,
    needsSchemas ? import("./schema-support.ts") : undefined,
    needsTransport ? import("./transport-support.ts") : undefined,
  ]);
  transportSupport ??= transport;
  schemaSupport ??= schemas;
  serviceSupport ??= support;
  storageSupport ??= storage;
  for (const [index, { entry }] of modules.entries()) loadedEntries.set(loaders[index]!, entry);
  loadedByRegistry = new WeakMap();
  setRegistry(active);
  return true;
}

/**
 * Loads the programs that a scenario's unvalidated data names. Loads all programs if the data names none, or names an
 * unknown one. With `services`, it also loads the controller, which defines the keys of a replica set.
 */
export function loadProgramsOf(data: unknown): Promise<boolean> {
  const systems = Object.values(valueAtPath(data, ["services"]) ?? {});
  const names = [
    valueAtPath(data, ["cluster", "program"]),
    ...systems.map((system) => valueAtPath(system, ["program"]) ?? DEFAULT_PROGRAM),
  ].filter((name) => typeof name === "string");
  const areKnown = names.length > 0 && names.every((name) => Object.hasOwn(active, name));
  const implicit = systems.length > 0 || hasDeferredSettings(data) ? [CONTROLLER_PROGRAM] : [];
  if (valueAtPath(data, ["controllers"]) !== undefined) implicit.push(RULE_PROGRAM);
  if (systems.some((system) => valueAtPath(system, ["shards"]) !== undefined)) implicit.push(ROUTER_PROGRAM);
  if (systems.some((system) => valueAtPath(system, ["replication"]) !== undefined))
    implicit.push(...STREAM_PROGRAMS);
  const hasStorage = [valueAtPath(data, ["cluster"]), ...systems].some((system) =>
    STORAGE_SETTINGS.some((path) => valueAtPath(system, path) !== undefined),
  );
  const hasSchemas = valueAtPath(data, ["schemas"]) !== undefined;
  const network = valueAtPath(data, ["network"]);
  const hasTransport = [
    network,
    valueAtPath(network, ["clients"]),
    ...Object.values(valueAtPath(network, ["links"]) ?? {}),
  ].some((link) => valueAtPath(link, ["connections", "protocol"]) !== undefined);
  return areKnown
    ? loadPrograms([...new Set([...names, ...implicit])], hasStorage, hasSchemas, hasTransport)
    : loadPrograms();
}

/** Replaces the active registry for the whole thread. To replace it temporarily, use `withRegistry`. */
export function setRegistry(registry: ProgramRegistry): void {
  active = registry;
  programs =
    loadedByRegistry.get(registry) ??
    Object.fromEntries(
      Object.entries(registry).flatMap(([name, entry]) => {
        const loaded = typeof entry === "function" ? loadedEntries.get(entry) : entry;
        return loaded === undefined ? [] : [[name, loaded]];
      }),
    );
  loadedByRegistry.set(registry, programs);
}

/** Makes a registry the active one while `work` runs. `work` must be synchronous, so that concurrent callers stay isolated. */
export function withRegistry<T>(registry: ProgramRegistry, work: () => T): T {
  const previous = active;
  setRegistry(registry);
  try {
    return work();
  } finally {
    setRegistry(previous);
  }
}

/** Returns the active registry with additional programs, or an error message. Adding a program again has no effect. */
export function extendRegistry(added: readonly CustomProgram[]): Result<ProgramRegistry, string> {
  if (added.length === 0) return ok(active);
  const registry = { ...active };
  for (const program of added) {
    const { name } = program;
    const { engine, entry } = (program as WrappedProgram)[DETAILS];
    if (engine !== ENGINE)
      return err(
        `the program "${name}" was defined with ${engine}, but must use the running version, ${ENGINE}`,
      );
    if (registry[name] === entry) continue;
    if (Object.hasOwn(registry, name)) return err(`a program named "${name}" already exists`);
    const taken = entry.metrics?.find((metric) => hasMetric(registry, metric.name));
    if (taken !== undefined)
      return err(`the program "${name}" declares the metric "${taken.name}", which already exists`);
    registry[name] = entry;
  }
  return ok(registry);
}

function hasMetric(registry: ProgramRegistry, name: string): boolean {
  // The first word of a built-in name, such as `latency` in `latency p99`, is taken too.
  const isTaken = (builtIn: string): boolean => builtIn.split(" ", 1)[0] === name;
  return (
    Array.from(PROGRAM_METRIC_UNITS.keys()).some(isTaken) ||
    KNOWN_METRICS.some(([, , , , , names]) => names.some(isTaken)) ||
    Object.values(registry).some(
      (entry) => typeof entry !== "function" && entry.metrics?.some((metric) => metric.name === name),
    )
  );
}

/**
 * The key of a custom program's internals. It is a global symbol, because a plugin and the CLI that loads it may import
 * different copies of the package.
 */
const DETAILS = Symbol.for("lightcone.program");

interface WrappedProgram extends CustomProgram {
  readonly [DETAILS]: { readonly engine: string; readonly entry: ProgramEntry };
}

export function toCustomProgram(entry: ProgramEntry): CustomProgram {
  const wrapped: WrappedProgram = { name: entry.program.name, [DETAILS]: { engine: ENGINE, entry } };
  return Object.freeze(wrapped);
}

export function isCustomProgram(value: unknown): value is CustomProgram {
  return typeof value === "object" && value !== null && DETAILS in value;
}
