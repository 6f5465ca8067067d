import { asRecord, isRecord, pluralize } from "../../../base/index.ts";

/** Untyped scenario data, as edited by the builder. */
export type Data = Readonly<Record<string, unknown>>;

/** Receives a sentence about an effect of an edit that the user did not ask for. */
export type Warn = (sideEffect: string) => void;

/** An edit that returns the new data or an error message. */
export type Change = (data: Data, warn?: Warn) => Data | string;

export type Kind =
  | "clients"
  | "load-balancer"
  | "service"
  | "cache"
  | "queue"
  | "stream"
  | "store"
  | "registry";

/** The settings of a new component of each kind. */
export const PALETTE: Readonly<Record<Kind, Data>> = {
  clients: { count: 20, rate: "50/s", policy: { timeout: "1s" } },
  "load-balancer": { program: "load-balancer" },
  service: { concurrency: 16, serviceTime: "lognormal(10ms, 0.5)", maxInFlight: 500 },
  cache: { program: "cache" },
  queue: { program: "queue", prefetch: 10 },
  stream: { program: "stream", partitions: 4 },
  store: { program: "raft", nodes: 5 },
  registry: { program: "registry", ttl: "10s" },
};

/** The replication protocols that the editor offers for a store. */
export const STORES = [
  "raft",
  "multi-paxos",
  "primary-backup",
  "chain",
  "redis",
  "quorum",
  "abd",
  "causal",
  "multi-leader",
  "spanner",
];

/** Changes a store's program, and removes the options of the previous one. */
export function withStoreProgram(data: Data, store: Component, program: string, warn?: Warn): Data {
  if ("options" in store.settings) warn?.(`The options of ${store.name} were reset.`);
  let next = withChanges(data, store, { program, options: undefined });
  for (const one of componentsOf(data)) {
    const hasEndpoints = one.calls.some((name) => "endpoints" in mapAt(mapAt(data, "services"), name));
    const hasOwnOperations = hasEndpoints || ["mix", "kind", "script"].some((own) => own in one.settings);
    if (one.kind !== "clients" || hasOwnOperations) continue;
    warn?.(`Not every store has compare-and-set, so ${one.name} now sends only reads and writes.`);
    next = withChanges(next, one, { mix: { read: 50, write: 50 } });
  }
  return next;
}

const DEFAULT_PROGRAM = "service";

/** A client group or a system in a scenario, with the systems that it calls. */
export interface Component {
  readonly name: string;
  /** `other` is a system whose program is not in the palette. The builder does not edit its calls. */
  readonly kind: Kind | "other";
  readonly calls: readonly string[];
  readonly settings: Data;
}

/** Returns the components in scenario order, clients first. */
export function componentsOf(data: Data): readonly Component[] {
  const clients = Object.entries(mapAt(data, "clients")).map(([name, value]) =>
    componentOf(name, "clients", value),
  );
  const systems = Object.entries(mapAt(data, "services")).map(([name, value]) => {
    const kind = (Object.keys(PALETTE) as Kind[]).find(
      (one) => sectionOf(one) === "services" && programOf(PALETTE[one]) === programOf(asRecord(value)),
    );
    const isStore = STORES.includes(String(programOf(asRecord(value))));
    return componentOf(name, isStore ? "store" : (kind ?? "other"), value);
  });
  return [...clients, ...systems];
}

export const componentNamed = (data: Data, name: string): Component | undefined =>
  componentsOf(data).find((one) => one.name === name);

function programOf({ program = DEFAULT_PROGRAM }: Data): unknown {
  return program;
}

export function hasEditableCalls(kind: Component["kind"]): boolean {
  return kind !== "store" && kind !== "registry" && kind !== "other";
}

function componentOf(name: string, kind: Component["kind"], value: unknown): Component {
  const settings = asRecord(value);
  const calls = new Set<string>();
  withTargets(settings, (target) => {
    calls.add(systemOf(target));
    return target;
  });
  return { name, kind, calls: [...calls], settings };
}

export function endpointsOf({ settings }: Component): string[] {
  return Object.keys(mapAt(settings, "endpoints"));
}

/** Returns everything that a component can call: each system, and each endpoint as `system.endpoint`. */
export function targetsOf(data: Data): string[] {
  return componentsOf(data).flatMap((one) => {
    const endpoints = one.kind === "store" ? ["read", "write"] : endpointsOf(one);
    return one.kind === "clients" || one.kind === "registry"
      ? []
      : [one.name, ...endpoints.map((name) => `${one.name}.${name}`)];
  });
}

/** Returns the system of a target such as `shop` or `shop.page`. */
export function systemOf(target: string): string {
  return target.split(".", 1)[0]!;
}

/** The keys, at any depth, whose value is a target or contains targets. */
const TARGET_KEYS = new Set(
  "calls consumer to call compensate update steps parallel fallback onFailure store".split(" "),
);
/** The settings that map names to values with targets. */
const NAMED_KEYS = new Set(["endpoints", "locks", "consumerGroups"]);

/**
 * Returns a component's settings with `replace` applied to everything that it calls. If that returns undefined, the
 * call or consumer group is removed.
 */
export function withTargets(settings: Data, replace: (target: string) => string | undefined): Data {
  const visit = (value: unknown): unknown => {
    if (typeof value === "string") return replace(value);
    if (Array.isArray(value)) {
      const items = value.map(visit).filter((item) => item !== undefined);
      const isSingle = items.length < value.length && items.length === 1 && typeof items[0] === "string";
      return items.length === 0 ? undefined : isSingle ? items[0] : items;
    }
    const visited = mapValues(value, (part, key) => (TARGET_KEYS.has(key) ? visit(part) : part));
    return Object.keys(visited).length < Object.keys(asRecord(value)).length ? undefined : visited;
  };
  // A route's destinations are a name, a list of names or the keys of a map.
  const visitDestinations = (value: unknown): unknown =>
    isRecord(value)
      ? Object.fromEntries(Object.entries(value).map(([name, share]) => [replace(name) ?? name, share]))
      : visit(value);
  const visitRoute = (route: unknown): Data =>
    mapValues(route, (part, key) => (key === "to" || key === "mirror" ? visitDestinations(part) : part));
  return mapValues(settings, (value, key) =>
    key === "routes" && Array.isArray(value)
      ? value.map(visitRoute)
      : NAMED_KEYS.has(key)
        ? mapValues(value, visit)
        : TARGET_KEYS.has(key)
          ? visit(value)
          : value,
  );
}

/** Changes each value of a map, and removes those that become undefined. */
export function mapValues(map: unknown, change: (value: unknown, key: string) => unknown): Data {
  const entries = Object.entries(asRecord(map)).map(([key, value]) => [key, change(value, key)] as const);
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

/** Sets a key, or removes it if the value is undefined. */
export function withKey(map: Data, key: string, value: unknown): Data {
  return mapValues({ ...map, [key]: value }, (part) => part);
}

/** Removes the blank fields of a form, and the maps and lists that have nothing else. */
export function withoutBlanks(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value === "" ? undefined : value;
  if (!Array.isArray(value) && Object.keys(value).length === 0) return value;
  const rest = Array.isArray(value)
    ? value.map(withoutBlanks).filter((item) => item !== undefined)
    : mapValues(value, withoutBlanks);
  return Object.keys(rest).length === 0 ? undefined : rest;
}

/** Returns the scenario section that defines components of this kind. */
export const sectionOf = (kind: Component["kind"]): "clients" | "services" =>
  kind === "clients" ? "clients" : "services";

/** Replaces a component's settings, or removes the component if `settings` is undefined. */
export function withSettings(
  data: Data,
  { name, kind }: Pick<Component, "name" | "kind">,
  settings: Data | undefined,
): Data {
  const section = sectionOf(kind);
  return { ...data, [section]: withKey(mapAt(data, section), name, settings) };
}

export function mapAt(data: Data, key: string): Data {
  return asRecord(data[key]);
}

/** Duration of a trial: the pause fault that the builder injects to test whether the system recovers. */
const TRIAL_DURATION = "3s";

interface Trial {
  readonly at: string;
  readonly pause: string;
  readonly for: string;
}

const SECOND = 1_000_000;
/** The earliest start of a trial. All components are running by then. */
const EARLIEST_START_US = 3 * SECOND;
/** The time that a trial reserves at the end of the run to observe recovery. */
const RECOVERY_WINDOW_US = 20 * SECOND;

/** Returns the trial of a scenario, which is the last pause with `trial: true`. */
export function trialOf({ faults }: Data): Trial | undefined {
  return Array.isArray(faults) ? faults.findLast(isTrial) : undefined;
}

/** Describes the faults of a scenario that has a trial, such as `orders paused for 3 s, with 1 other fault`. */
export function describeTrial(data: Data): string {
  const others = (data["faults"] as readonly unknown[]).length - 1;
  const suffix = others === 0 ? "" : `, with ${pluralize(others, "other fault")}`;
  const trial = trialOf(data)!;
  return `${trial.pause} paused for ${trial.for.replace(/(?<=\d)(?=[a-z]+$)/, " ")}${suffix}`;
}

/** Adds a trial, or replaces the previous one. It starts at `nowUs` if that leaves enough time to observe recovery. */
export function withTrial(data: Data, pause: string, nowUs: number, untilUs: number): Data {
  const faults: readonly unknown[] = Array.isArray(data["faults"]) ? data["faults"] : [];
  const isLate = nowUs > untilUs - RECOVERY_WINDOW_US;
  const atUs = isLate ? EARLIEST_START_US : Math.max(EARLIEST_START_US, nowUs);
  const trial = { at: `${Math.ceil(atUs / 100_000) / 10}s`, pause, for: TRIAL_DURATION, trial: true };
  const last = faults.findLastIndex(isTrial);
  return { ...data, faults: last < 0 ? [...faults, trial] : faults.with(last, trial) };
}

export function withoutTrial(data: Data): Data {
  const trial = trialOf(data);
  return withoutFaults(data, (fault) => fault === trial);
}

export function withoutFaults(data: Data, isRemoved: (fault: unknown) => boolean): Data {
  const others = Array.isArray(data["faults"]) ? data["faults"].filter((fault) => !isRemoved(fault)) : [];
  return withKey(data, "faults", others.length === 0 ? undefined : others);
}

function isTrial(fault: unknown): fault is Trial {
  const { pause, for: length, trial } = asRecord(fault);
  return trial === true && typeof pause === "string" && typeof length === "string";
}

/** Replaces the given settings of a component as it is now, and leaves its other settings alone. */
export function withChanges(data: Data, component: Component, changes: Data): Data {
  const now = mapAt(mapAt(data, sectionOf(component.kind)), component.name);
  return withSettings(
    data,
    component,
    mapValues({ ...now, ...changes }, (part) => part),
  );
}
