/** A document's data, as far as its systems are built by hand. */
export type Data = Readonly<Record<string, unknown>>;

/** Other data, or why there cannot be any. */
export type Change = (data: Data) => Data | string;

export type Kind = "clients" | "load-balancer" | "service" | "cache" | "queue" | "store";

/** Programs that call others, by which they are known. */
const CALLING = ["load-balancer", "service", "cache", "queue"] as const;

/** A group of clients or a system of a document, and the systems that it calls. */
export interface Component {
  readonly name: string;
  readonly kind: Kind;
  readonly calls: readonly string[];
  readonly settings: Data;
}

/** Clients first, in the document's order. */
export function componentsOf(data: Data): readonly Component[] {
  const clients = Object.entries(mapAt(data, "clients")).map(([name, value]) =>
    componentOf(name, "clients", value),
  );
  const systems = Object.entries(mapAt(data, "services")).map(([name, value]) => {
    const { program = "service" } = entryOf(value);
    return componentOf(name, CALLING.find((kind) => kind === program) ?? "store", value);
  });
  return [...clients, ...systems];
}

function componentOf(name: string, kind: Kind, value: unknown): Component {
  const settings = entryOf(value);
  return { name, kind, calls: kind === "store" ? [] : calledBy(settings[callsKey(kind)]), settings };
}

/** Names in `store`, `[cache, store]`, `[[users, stock], { to: store, share: 10% }]`. */
function calledBy(calls: unknown): readonly string[] {
  if (typeof calls === "string") return [calls];
  if (Array.isArray(calls)) return calls.flatMap(calledBy);
  const { to } = entryOf(calls);
  return typeof to === "string" ? [to] : [];
}

/** The section of the document that describes a component. */
export const sectionOf = (kind: Kind): "clients" | "services" =>
  kind === "clients" ? "clients" : "services";

/** The data with other settings of a component; without it where there are none. */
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
  return typeof value === "object" && value !== null && !Array.isArray(value) ? (value as Data) : {};
}

/** Returns the key under which a component names the systems that it calls. */
export function callsKey(kind: Kind): "calls" | "consumer" {
  return kind === "queue" ? "consumer" : "calls";
}
