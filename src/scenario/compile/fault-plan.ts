import { withoutKeys } from "../../base/index.ts";
import type { Fault, Operation, PlannedFault, Selector } from "../../runtime/index.ts";
import { sampleUs, type Distribution, type RandomStream } from "../../kernel/index.ts";
import { HEALED_FAULTS, type FaultEntry } from "../schema/fault-schema.ts";
import type { Sections } from "../parse/parsed-sections.ts";
import type { Path } from "../parse/source-location.ts";
import { controllerOf } from "../topology/systems.ts";
import { acceptsOperation, loadedWorkloads } from "./workload.ts";

/** A planned fault and the scenario entry that it comes from. */
export interface PlannedEntry extends PlannedFault {
  /** The index of the entry in `faults`. */
  readonly entry: number;
  /** Whether the fault is disabled. A disabled fault is displayed but has no effect. */
  readonly disabled: boolean;
}

/**
 * Returns the scenario's faults in order, with repeating faults expanded. Samples each random start time once, even for
 * disabled faults, so that disabling a fault does not change other random draws.
 */
export function planFaults(
  entries: readonly FaultEntry[],
  untilUs: number,
  random: RandomStream,
): PlannedEntry[] {
  return entries.flatMap((one, entry) => {
    const { at, every, until, disabled, label } = one;
    const planned = { entry, disabled: disabled, fault: toFault(one), ...(label !== undefined && { label }) };
    const firstUs = sampleUs(at, random);
    if (every === undefined || firstUs > untilUs) return [{ ...planned, atUs: firstUs }];
    const repeated: PlannedEntry[] = [];
    const endUs = Math.min(until ?? untilUs, untilUs);
    for (let atUs = firstUs; atUs < endUs; atUs += every) repeated.push({ ...planned, atUs });
    const isTruncated = firstUs + repeated.length * every < (until ?? Infinity);
    const series = { everyUs: every, isEndless: until === undefined };
    return isTruncated ? repeated.map((injection) => ({ ...injection, series })) : repeated;
  });
}

/**
 * The maximum number of scheduled faults in a run, counting each repetition. Each fault takes one event sequence number
 * from a reserved range, which holds 32,768.
 */
export const MAX_PLANNED_FAULTS = 32_000;

/**
 * Returns the maximum number of times that an entry of the scenario's `faults` list can be injected. Only a repeating
 * entry, which has `every`, can be injected more than once.
 */
export function countInjections({ at, every, until }: FaultEntry, untilUs: number): number {
  if (every === undefined) return 1;
  return Math.max(0, Math.ceil((Math.min(until ?? untilUs, untilUs) - earliestUs(at)) / every));
}

/** Returns the lower bound of a distribution, in microseconds. */
export function earliestUs(at: Distribution): number {
  switch (at.kind) {
    case "constant":
      return Math.round(at.us);
    case "uniform":
      return at.lowUs;
    case "pareto":
      return at.scaleUs;
    case "percentiles":
      return at.points[0]![1];
    case "mix":
      return at.parts.reduce((minUs, [, part]) => Math.min(minUs, earliestUs(part)), Infinity);
    case "sum":
      return at.parts.reduce((total, part) => total + earliestUs(part), 0);
    case "exponential":
    case "normal":
    case "lognormal":
      return 0;
  }
}

/** Converts an entry of `faults` to the runtime's representation. */
export function toFault(entry: FaultEntry): Fault {
  const forUs = "for" in entry && entry.for !== undefined ? { forUs: entry.for } : {};
  const filter =
    "connections" in entry && entry.connections !== undefined ? { connections: entry.connections } : {};
  if ("crash" in entry) return { do: "crash", nodes: entry.crash, ...forUs };
  if ("restart" in entry) return { do: "restart", nodes: entry.restart };
  if ("pause" in entry) return { do: "pause", nodes: entry.pause, ...forUs };
  if ("resume" in entry) return { do: "resume", nodes: entry.resume };
  if ("isolate" in entry) return { do: "isolate", nodes: entry.isolate, ...forUs };
  if ("partition" in entry) return { do: "partition", groups: entry.partition, ...forUs };
  if ("cut" in entry) return { do: "cut", ...entry.cut, ...filter, ...forUs };
  if ("heal" in entry) return { do: "heal", what: entry.heal };
  if ("slow-link" in entry)
    return { do: "slow-link", ...entry["slow-link"], factor: entry.factor, addUs: entry.add, ...forUs };
  if ("packet-loss" in entry)
    return {
      do: "packet-loss",
      ...entry["packet-loss"],
      probability: entry.probability,
      ...filter,
      ...forUs,
    };
  if ("duplicate" in entry)
    return { do: "duplicate", ...entry.duplicate, probability: entry.probability, ...forUs };
  if ("reorder" in entry)
    return { do: "reorder", ...entry.reorder, probability: entry.probability, ...forUs };
  if ("clock-step" in entry) return { do: "clock-step", nodes: entry["clock-step"], byUs: entry.by };
  if ("clock-drift" in entry)
    return { do: "clock-drift", nodes: entry["clock-drift"], ppm: entry.by, ...forUs };
  if ("disk-stall" in entry) return { do: "disk-stall", nodes: entry["disk-stall"], ...forUs };
  if ("disk-slow" in entry)
    return { do: "disk-slow", nodes: entry["disk-slow"], factor: entry.factor, addUs: entry.add, ...forUs };
  if ("disk-lose-writes" in entry)
    return { do: "disk-lose-writes", nodes: entry["disk-lose-writes"], ...forUs };
  if ("slow-node" in entry) {
    return { do: "slow-node", nodes: entry["slow-node"], costUs: entry.add, factor: entry.factor, ...forUs };
  }
  if ("admin" in entry)
    return { do: "admin", nodes: entry.admin, request: entry.command, target: entry.target ?? [] };
  if ("reconfigure" in entry) {
    // `parseRestartSettings` adds `restartLabel`.
    const restart = "restartLabel" in entry && { restart: { label: String(entry.restartLabel) } };
    return { do: "reconfigure", nodes: entry.reconfigure, settings: entry.to, ...restart };
  }
  if ("load" in entry)
    return { do: "load", nodes: entry.load, perUs: entry.to, rampUs: entry.ramp, ...forUs };
  if ("operation" in entry) return { do: "operation", nodes: [entry.operation], ...toOperation(entry.do) };
  if ("scale" in entry) return { do: "scale", ...controlled(entry.scale), replicas: entry.to };
  if ("deploy" in entry) {
    const strategy = withoutKeys(entry, ["at", "every", "until", "disabled", "label", "deploy", "version"]);
    return { do: "deploy", ...controlled(entry.deploy), version: entry.version, strategy };
  }
  if ("reshard" in entry) {
    const { to, ranges, directory, rate } = entry;
    const change = { to, ranges, directory, rate };
    return { do: "reshard", nodes: [entry.reshard], change };
  }
  if ("reseed" in entry) return { do: "reseed", seed: entry.reseed };
  if ("drop-message" in entry) return { do: "drop-message", ...entry["drop-message"], ...messageOf(entry) };
  if ("delay-message" in entry)
    return { do: "delay-message", ...entry["delay-message"], byUs: entry.by, ...messageOf(entry) };
  if ("fire-timer" in entry)
    return { do: "fire-timer", nodes: entry["fire-timer"], timer: entry.timer, key: entry.key };
  if ("sync" in entry) return { do: "sync", nodes: entry.sync };
  const { deliver, type, nth, copy } = entry;
  return {
    do: "deliver",
    ...deliver,
    ...(type === undefined ? {} : { type }),
    ...(nth === undefined ? {} : { nth }),
    ...(copy ? { isCopy: true } : {}),
  };
}

function controlled(system: string): { system: string; nodes: Selector } {
  return { system, nodes: [controllerOf(system)] };
}

function messageOf({ sent, type, nth }: Extract<FaultEntry, { sent: number }>): {
  sentUs: number;
  type?: string;
  nth?: number;
} {
  return {
    sentUs: sent,
    ...(type === undefined ? {} : { type }),
    ...(nth === undefined ? {} : { nth }),
  };
}

/**
 * Converts an operation using the first workload that accepts its syntax. Validation separately checks that the
 * scenario's own workload accepts it.
 */
export function toOperation(form: object): Operation {
  return loadedWorkloads()
    .find((kind) => acceptsOperation(kind, form))!
    .toOperation(form);
}

/** A node name or selector keyword in a fault, with its path relative to the entry. */
export interface NamedNode {
  readonly name: string;
  readonly at: Path;
  /** Whether the fault applies only to replicas. */
  readonly onlyReplicas: boolean;
  /** Whether the fault applies only to clients. */
  readonly onlyClients: boolean;
  /**
   * Whether the fault requires an explicit node name, such as `n1`, and does not accept a keyword such as `leader` or
   * `random`.
   */
  readonly onlyNames: boolean;
}

const FOR_REPLICAS = [
  "crash",
  "restart",
  "disk-stall",
  "disk-slow",
  "disk-lose-writes",
  "admin",
  "target",
  "isolate",
  "sync",
];
const FOR_ALL = ["reconfigure", "pause", "resume", "clock-step", "clock-drift", "slow-node", "fire-timer"];
/** The faults whose target is a directed link, and those whose target is a message on one. */
export const LINK_FAULTS = ["cut", ...HEALED_FAULTS.links];
export const MESSAGE_FAULTS = ["drop-message", "delay-message", "deliver"];

/** Returns every node that an entry names, with its path. */
export function nodesNamedBy(entry: FaultEntry): NamedNode[] {
  const found: NamedNode[] = [];
  mapSelectors(entry, (selector, { at, ...limits }) => {
    selector.forEach((name, index) => found.push({ name, at: [...at, index], ...limits }));
    return selector;
  });
  return found;
}

/** Returns a copy of an entry in which each list of nodes is replaced by the result of `replace`. */
export function mapSelectors(
  entry: FaultEntry,
  replace: (selector: Selector, position: Omit<NamedNode, "name">) => Selector,
): FaultEntry {
  const mapValue = (key: string, value: unknown): unknown => {
    const limits = {
      onlyReplicas: FOR_REPLICAS.includes(key),
      onlyClients: key === "load",
      onlyNames: MESSAGE_FAULTS.includes(key),
    };
    const map = (selector: unknown, ...at: number[]): Selector =>
      replace(selector as Selector, { at: [key, ...at], ...limits });
    if (limits.onlyReplicas || limits.onlyClients || FOR_ALL.includes(key)) return map(value);
    if (key === "partition" && Array.isArray(value)) return value.map((group, index) => map(group, index));
    if (!LINK_FAULTS.includes(key) && !limits.onlyNames) return value;
    const { from, to } = value as { readonly from: Selector; readonly to: Selector };
    return { from: map(from, 0), to: map(to, 1) };
  };
  return Object.fromEntries(
    Object.entries(entry).map(([key, value]) => [key, mapValue(key, value)]),
  ) as FaultEntry;
}

/** Returns a copy of the sections in which `replace` has replaced each entry of `faults` and each action of a rule. */
export function mapFaults(sections: Sections, replace: (fault: FaultEntry) => FaultEntry): Sections {
  const { faults, controllers } = sections;
  const rules = Object.entries(controllers ?? {}).map(([name, rule]) => [
    name,
    { ...rule, do: rule.do.map((one) => ("wait" in one ? one : replace(one))) },
  ]);
  return {
    ...sections,
    ...(faults && { faults: faults.map((one) => one && replace(one)) }),
    ...(controllers && { controllers: Object.fromEntries(rules) as typeof controllers }),
  };
}

const UNTIMED = { at: { kind: "constant", us: 0 }, disabled: false } as const;

/** Returns the actions of all rules, as entries of `faults` whose time has no meaning. */
export function ruleActionsOf({
  controllers = {},
}: Pick<Sections, "controllers">): { fault: FaultEntry; path: Path }[] {
  return Object.entries(controllers).flatMap(([name, rule]) =>
    rule.do.flatMap((step, index) =>
      "wait" in step ? [] : { fault: { ...step, ...UNTIMED }, path: ["controllers", name, "do", index] },
    ),
  );
}

/** Returns the valid entries of `faults`, followed by the actions of all rules. */
export function allFaultsOf(
  sections: Pick<Sections, "controllers" | "faults">,
): { fault: FaultEntry; path: Path }[] {
  const scheduled = (sections.faults ?? []).flatMap((fault, index) =>
    fault ? { fault, path: ["faults", index] } : [],
  );
  return [...scheduled, ...ruleActionsOf(sections)];
}

/** Returns an edge from each rule to each system, client group, node or zone that its actions name. */
export function ruleTargetsOf(document: Pick<Sections, "controllers">): { from: string; to: string }[] {
  return ruleActionsOf(document).flatMap(({ fault, path }) => {
    const service = "scale" in fault ? fault.scale : "deploy" in fault ? fault.deploy : undefined;
    const names =
      service === undefined
        ? nodesNamedBy(fault).map(({ name }) => (name.startsWith("zone.") ? name : name.split(".")[0]!))
        : [service];
    return names.map((to) => ({ from: String(path[1]), to }));
  });
}
