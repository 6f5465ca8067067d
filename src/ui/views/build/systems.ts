import { isRecord } from "../../../base/index.ts";

/** Untyped scenario data, as edited by the builder. */
export type Data = Readonly<Record<string, unknown>>;

/** An edit that returns the new data or an error message. */
export type Change = (data: Data) => Data | string;

export type Kind = "clients" | "load-balancer" | "service" | "cache" | "queue" | "store";

/** The settings of a new component of each kind. */
export const PALETTE: Readonly<Record<Kind, Data>> = {
  clients: { count: 20, rate: "50/s", policy: { timeout: "1s" } },
  "load-balancer": { program: "load-balancer", algorithm: "least-connections" },
  service: { concurrency: 16, serviceTime: "lognormal(10ms, 0.5)", maxInFlight: 500 },
  cache: { program: "cache" },
  queue: { program: "queue", prefetch: 10 },
  store: { program: "raft", nodes: 5 },
};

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
      (one) => sectionOf(one) === "services" && programOf(PALETTE[one]) === programOf(entryOf(value)),
    );
    return componentOf(name, kind ?? "other", value);
  });
  return [...clients, ...systems];
}

function programOf({ program = DEFAULT_PROGRAM }: Data): unknown {
  return program;
}

export function hasEditableCalls(kind: Component["kind"]): boolean {
  return kind !== "store" && kind !== "other";
}

function componentOf(name: string, kind: Component["kind"], value: unknown): Component {
  const settings = entryOf(value);
  const calls = new Set(hasEditableCalls(kind) ? calleeNames(settings[callsKey(kind)]) : []);
  withStepTargets(settings, (target) => {
    calls.add(systemOf(target));
    return target;
  });
  return { name, kind, calls: [...calls], settings };
}

/** Returns whether a component has `endpoints`. The builder cannot add or remove the calls of such a component. */
export function hasEndpoints({ settings }: Component): boolean {
  return settings["endpoints"] !== undefined;
}

/** Returns the system of a target such as `shop` or `shop.page`. */
export function systemOf(target: string): string {
  return target.split(".", 1)[0]!;
}

/** The keys of a step whose value is a target or other steps. */
const STEP_KEYS = ["call", "compensate", "update", "steps", "parallel", "fallback", "onFailure"];

/** Returns a service's settings with `replace` applied to the target of each step and the store of each lease. */
export function withStepTargets(settings: Data, replace: (target: string) => string): Data {
  const visit = (value: unknown, keys: readonly string[]): unknown => {
    if (typeof value === "string") return replace(value);
    if (Array.isArray(value)) return value.map((item) => visit(item, keys));
    return mapValues(value, (part, key) => (keys.includes(key) ? visit(part, keys) : part));
  };
  return mapValues(settings, (value, key) => {
    if (key === "endpoints") return mapValues(value, (steps) => visit(steps, STEP_KEYS));
    return key === "locks" ? mapValues(value, (lock) => visit(lock, ["store"])) : value;
  });
}

function mapValues(map: unknown, change: (value: unknown, key: string) => unknown): Data {
  return Object.fromEntries(Object.entries(entryOf(map)).map(([key, value]) => [key, change(value, key)]));
}

/**
 * Extracts the system names from a `calls` value such as `store`, `[cache, store]`, or `[[users, stock], { to: store,
 * probability: 10% }]`.
 */
function calleeNames(calls: unknown): readonly string[] {
  if (typeof calls === "string") return [systemOf(calls)];
  if (Array.isArray(calls)) return calls.flatMap(calleeNames);
  const { to } = entryOf(calls);
  return typeof to === "string" ? [systemOf(to)] : [];
}

/** Returns the scenario section that defines components of this kind. */
export const sectionOf = (kind: Component["kind"]): "clients" | "services" =>
  kind === "clients" ? "clients" : "services";

/** Replaces a component's settings, or removes the component if `settings` is undefined. */
export function withSettings(data: Data, { name, kind }: Component, settings: Data | undefined): Data {
  const section = sectionOf(kind);
  const { [name]: _, ...others } = mapAt(data, section);
  const all = mapAt(data, section);
  return { ...data, [section]: settings === undefined ? others : { ...all, [name]: settings } };
}

export function mapAt(data: Data, key: string): Data {
  return entryOf(data[key]);
}

function entryOf(value: unknown): Data {
  return isRecord(value) ? value : {};
}

/** Returns the key under which a component names the systems that it calls. */
export function callsKey(kind: Component["kind"]): "calls" | "consumer" {
  return kind === "queue" ? "consumer" : "calls";
}

/** Duration of a trial: the pause fault that the builder injects to test whether the system recovers. */
const TRIAL_DURATION = "3s";

interface Trial {
  readonly at: string;
  readonly pause: string;
}

const SECOND = 1_000_000;
/**
 * Timing limits for the pause fault that the builder injects to test whether the system recovers:
 *
 * - `EARLIEST_START_US` is the earliest start of the pause. All components are running by then.
 * - `RECOVERY_WINDOW_US` is the time reserved at the end of the run to observe recovery.
 */
const EARLIEST_START_US = 3 * SECOND;
const RECOVERY_WINDOW_US = 20 * SECOND;

/**
 * Returns the fault that the builder injects to test recovery, if the scenario has one. It is recognized as the last
 * pause fault that lasts `TRIAL_DURATION`.
 */
export function trialOf({ faults }: Data): Trial | undefined {
  return Array.isArray(faults) ? faults.findLast(isTrial) : undefined;
}

/**
 * Describes the faults in a recovery test, such as `orders paused for 3 s, with 1 other fault`. The scenario must
 * contain the pause fault that `withTrial` adds.
 */
export function describeTrial(data: Data): string {
  const others = (data["faults"] as readonly unknown[]).length - 1;
  const suffix = others === 0 ? "" : `, with ${others} other ${others === 1 ? "fault" : "faults"}`;
  return `${trialOf(data)!.pause} paused for 3 s${suffix}`;
}

/**
 * Returns the scenario with a recovery test (a "trial"): a fault that pauses the system named `pause` for
 * `TRIAL_DURATION`. It replaces any previous such fault. The pause starts at `nowUs` if that leaves enough time to
 * observe recovery.
 */
export function withTrial(data: Data, pause: string, nowUs: number, untilUs: number): Data {
  const faults: readonly unknown[] = Array.isArray(data["faults"]) ? data["faults"] : [];
  const isLate = nowUs > untilUs - RECOVERY_WINDOW_US;
  const atUs = isLate ? EARLIEST_START_US : Math.max(EARLIEST_START_US, nowUs);
  const trial = { at: `${Math.ceil(atUs / 100_000) / 10}s`, pause, for: TRIAL_DURATION };
  const last = faults.findLastIndex(isTrial);
  return { ...data, faults: last < 0 ? [...faults, trial] : faults.with(last, trial) };
}

export function withoutTrial(data: Data): Data {
  const { faults, ...rest } = data;
  const trial = trialOf(data);
  const others = Array.isArray(faults) ? faults.filter((fault) => fault !== trial) : [];
  return others.length === 0 ? rest : { ...rest, faults: others };
}

function isTrial(fault: unknown): fault is Trial {
  const { pause, for: length } = (fault ?? {}) as Data;
  return typeof pause === "string" && length === TRIAL_DURATION;
}
