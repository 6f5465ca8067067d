import { isRecord } from "../../../base/index.ts";

/** Untyped scenario data, as edited by the builder. */
export type Data = Readonly<Record<string, unknown>>;

/** An edit that returns the new data or an error message. */
export type Change = (data: Data) => Data | string;

export type Kind = "clients" | "load-balancer" | "service" | "cache" | "queue" | "store";

/** Programs that call other systems. Each has a component kind of the same name, and any other program is a `store`. */
const CALLER_PROGRAMS = ["load-balancer", "service", "cache", "queue"] as const;

/** A client group or a system in a scenario, with the systems that it calls. */
export interface Component {
  readonly name: string;
  readonly kind: Kind;
  readonly calls: readonly string[];
  readonly settings: Data;
}

/** Returns the components in scenario order, clients first. */
export function componentsOf(data: Data): readonly Component[] {
  const clients = Object.entries(mapAt(data, "clients")).map(([name, value]) =>
    componentOf(name, "clients", value),
  );
  const systems = Object.entries(mapAt(data, "services")).map(([name, value]) => {
    const { program = "service" } = entryOf(value);
    return componentOf(name, CALLER_PROGRAMS.find((kind) => kind === program) ?? "store", value);
  });
  return [...clients, ...systems];
}

function componentOf(name: string, kind: Kind, value: unknown): Component {
  const settings = entryOf(value);
  return { name, kind, calls: kind === "store" ? [] : calleeNames(settings[callsKey(kind)]), settings };
}

/**
 * Extracts the system names from a `calls` value such as `store`, `[cache, store]`, or `[[users, stock], { to: store,
 * probability: 10% }]`.
 */
function calleeNames(calls: unknown): readonly string[] {
  if (typeof calls === "string") return [calls];
  if (Array.isArray(calls)) return calls.flatMap(calleeNames);
  const { to } = entryOf(calls);
  return typeof to === "string" ? [to] : [];
}

/** Returns the scenario section that defines components of this kind. */
export const sectionOf = (kind: Kind): "clients" | "services" =>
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
export function callsKey(kind: Kind): "calls" | "consumer" {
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
