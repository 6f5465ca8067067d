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
