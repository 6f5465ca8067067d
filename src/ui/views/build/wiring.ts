import {
  callsKey,
  componentsOf,
  hasEndpoints,
  mapAt,
  PALETTE,
  sectionOf,
  systemOf,
  withSettings,
  withStepTargets,
  type Component,
  type Data,
  type Kind,
} from "./systems.ts";

/**
 * Edits the call graph of a scenario. A service may call several systems in sequence; clients and load balancers call
 * exactly one. The engine validates the result (no cycles, no unused components).
 */

/** Makes `from` call `to`. A service gains an additional call; any other component has its call replaced. */
export function connect(data: Data, from: string, to: string): Data {
  const caller = componentsOf(data).find(({ name }) => name === from);
  if (caller === undefined || caller.calls.includes(to)) return data;
  const before = caller.settings[callsKey(caller.kind)];
  const calls =
    caller.kind !== "service" || before === undefined
      ? to
      : Array.isArray(before)
        ? [...(before as readonly unknown[]), to]
        : [before, to];
  return withSettings(data, caller, { ...caller.settings, [callsKey(caller.kind)]: calls });
}

/** Removes the call from `from` to `to`, or redirects it to `instead` if provided. */
export function disconnect(data: Data, from: string, to: string, instead?: string): Data {
  const caller = componentsOf(data).find(({ name }) => name === from);
  return caller === undefined ? data : rewire(data, caller, to, instead);
}

/**
 * Removes a component and the faults that reference it. Its callers are redirected to the first system that the removed
 * component called. Returns an error message if a caller other than a service would be left with nothing to call.
 */
export function removeComponent(data: Data, name: string): Data | string {
  const removed = componentsOf(data).find((one) => one.name === name);
  if (removed === undefined) return data;
  const callers = componentsOf(data).filter(({ calls }) => calls.includes(name));
  const stranded = callers.find(({ kind }) => kind !== "service" && removed.calls.length === 0);
  if (stranded !== undefined) return `${stranded.name} would have no system to call`;
  const dependent = callers.find(
    (one) => hasEndpoints(removed) || (hasEndpoints(one) && removed.calls.length === 0),
  );
  if (dependent !== undefined)
    return `${dependent.name} calls ${name}; remove those calls in the scenario text first`;
  const rewired = callers.reduce((all, caller) => rewire(all, caller, name, removed.calls[0]), data);
  const { faults, ...rest } = withoutFigureOf(withSettings(rewired, removed, undefined), name);
  if (!Array.isArray(faults)) return rest;
  const others = faults.filter((fault) => isSame(replaceName(fault, name, `${name}-gone`), fault));
  return others.length === 0 ? rest : { ...rest, faults: others };
}

/** Removes the key figure if it refers to a component, so that the default figure takes its place. */
function withoutFigureOf(data: Data, name: string): Data {
  const { figure, ...view } = mapAt(data, "view");
  return figure === undefined || isSame(replaceName(figure, name, `${name}-gone`), figure)
    ? data
    : { ...data, view };
}

/** Top-level scenario sections, other than `clients` and `services`, that can refer to a component by name. */
const REFERENCING_SECTIONS = ["faults", "metrics", "claims", "params", "view"];

/** Renames a component throughout the scenario. Returns an error message if the name is taken. */
export function renameComponent(data: Data, name: string, next: string): Data | string {
  if (componentsOf(data).some((one) => one.name === next)) return `the name "${next}" is already in use`;
  const renamedCalls = componentsOf(data)
    .filter(({ calls }) => calls.includes(name))
    .reduce((all, caller) => rewire(all, caller, name, next), data);
  const sections = ["clients", "services"].map((section) => {
    const entries = Object.entries((renamedCalls[section] ?? {}) as Data);
    return [section, Object.fromEntries(entries.map(([key, value]) => [key === name ? next : key, value]))];
  });
  const referencingKeys = REFERENCING_SECTIONS.filter((key) => data[key] !== undefined);
  const others = referencingKeys.map((key) => [key, replaceName(data[key], name, next)]);
  const present = sections.filter(([section]) => data[section as string] !== undefined);
  return { ...renamedCalls, ...Object.fromEntries([...present, ...others]) } as Data;
}

function rewire(data: Data, caller: Component, from: string, to: string | undefined): Data {
  if (hasEndpoints(caller)) return to === undefined ? data : rewireSteps(data, caller, from, to);
  const { [callsKey(caller.kind)]: _, ...settings } = caller.settings;
  const calls = withCall(
    caller.settings[callsKey(caller.kind)],
    from,
    caller.calls.includes(to ?? "") ? undefined : to,
  );
  return withSettings(
    data,
    caller,
    calls === undefined ? settings : { ...settings, [callsKey(caller.kind)]: calls },
  );
}

function rewireSteps(data: Data, caller: Component, from: string, to: string): Data {
  const settings = withStepTargets(caller.settings, (target) => withCall(target, from, to) as string);
  const policies = Object.entries(mapAt(settings, "policies")).map(([key, policy]) => [
    withCall(key, from, to),
    policy,
  ]);
  return withSettings(data, caller, {
    ...settings,
    ...(policies.length > 0 && { policies: Object.fromEntries(policies) }),
  });
}

/**
 * Returns a `calls` value with `from` replaced by `to`, or removed if `to` is undefined. Returns undefined if no calls
 * remain. A call keeps its endpoint.
 */
function withCall(calls: unknown, from: string, to: string | undefined): unknown {
  if (typeof calls === "string")
    return systemOf(calls) === from ? to?.concat(calls.slice(from.length)) : calls;
  if (Array.isArray(calls)) {
    const remaining = calls.map((call) => withCall(call, from, to)).filter((call) => call !== undefined);
    return remaining.length === 0
      ? undefined
      : remaining.length === 1 && typeof remaining[0] === "string"
        ? remaining[0]
        : remaining;
  }
  if (typeof calls !== "object" || calls === null) return calls;
  const target = withCall((calls as Data)["to"], from, to);
  return target === undefined ? undefined : { ...calls, to: target };
}

/** Keys that hold free text, which a rename must not change. */
const FREE_TEXT_KEYS = ["description", "label"];

/** Replaces a component name in all nested strings, including in forms such as `orders2` and `store.leader`. */
function replaceName(value: unknown, name: string, next: string): unknown {
  if (typeof value === "string")
    return value.replaceAll(new RegExp(`(?<![\\w-])${name}(?=\\d*(?![\\w-]))`, "g"), next);
  if (Array.isArray(value)) return value.map((item) => replaceName(item, name, next));
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value as Data);
  return Object.fromEntries(
    entries.map(([key, part]) => [key, FREE_TEXT_KEYS.includes(key) ? part : replaceName(part, name, next)]),
  );
}

const isSame = (one: unknown, other: unknown): boolean => JSON.stringify(one) === JSON.stringify(other);

/** Default component names, in order of assignment. */
const NAMES: Readonly<Record<Kind, readonly string[]>> = {
  clients: ["people", "robots", "devices", "visitors"],
  "load-balancer": ["gateway", "router", "spreader"],
  service: ["orders", "stock", "prices", "payments", "mail", "search"],
  cache: ["cache", "memory", "edge"],
  queue: ["jobs", "messages", "events"],
  store: ["store", "ledger", "archive"],
};

/** Clients added along with a queue. A queue accepts only updates, and the existing clients might not send any. */
const SENDERS: Data = { count: 5, rate: "20/s", mix: { write: 100 } };

/**
 * Default number of replicas for a service that gets a new load balancer, which would be pointless with one replica.
 */
const DEFAULT_BALANCED_REPLICAS = 3;

interface Added {
  readonly data: Data;
  readonly name: string;
}

/**
 * Adds a component and wires it in so that it is active immediately:
 *
 * - Clients call the same system as the existing clients.
 * - A load balancer is inserted in front of a service, and a cache in front of a store.
 * - A queue is added together with clients that send to it.
 * - A service or store is called by the selected service, or else by the last service in the call chain.
 *
 * @param stores - The systems that the current run displays as stores. The scenario's data alone does not show whether
 *   a program outside the palette is a store.
 */
export function addComponent(
  data: Data,
  kind: Kind,
  selected?: string,
  stores: readonly string[] = [],
): Added {
  const all = componentsOf(data);
  const name = unusedName(kind, all);
  const section = sectionOf(kind);
  const chosen = all.find((one) => one.name === selected);
  const put = (settings: Data, into: Data = data): Data => ({
    ...into,
    [section]: { ...mapAt(into, section), [name]: { ...PALETTE[kind], ...settings } },
  });
  if (kind === "clients") return { name, data: put({ calls: entryPoint(all, chosen) }) };
  if (kind === "cache")
    return { name, data: insertInFront(put, all, data, { name, to: cacheBackend(all, chosen, stores) }) };
  if (kind === "queue") {
    const consumers = chosen?.kind === "service" ? chosen : all.find((one) => one.kind === "service");
    if (consumers === undefined) return addComponent(addComponent(data, "service").data, kind);
    const senders = { ...SENDERS, calls: name };
    const clients = { ...mapAt(data, "clients"), [unusedName("clients", all)]: senders };
    return { name, data: put({ consumer: consumers.name }, { ...data, clients }) };
  }
  if (kind === "load-balancer") return { name, data: withBalancer(data, all, put, { name, chosen }) };
  const caller = chosen?.kind === "service" ? chosen : lastService(all);
  if (caller !== undefined) return { name, data: connect(put({}), caller.name, name) };
  // No service exists that could call the new component. Instead, make the clients call it, and make it call the system
  // that they called before.
  const target = entryPoint(all, undefined);
  const callers = all.filter(({ calls }) => calls.includes(target));
  const added = put({ calls: target });
  return { name, data: callers.reduce((current, one) => disconnect(current, one.name, target, name), added) };
}

function withBalancer(
  data: Data,
  all: readonly Component[],
  put: (settings: Data, into?: Data) => Data,
  { name, chosen }: { readonly name: string; readonly chosen: Component | undefined },
): Data {
  const isBehind = (one: Component): boolean =>
    all.some(({ kind, calls }) => kind === "load-balancer" && calls.includes(one.name));
  const unbalanced = all.filter((one) => one.kind === "service" && !isBehind(one));
  const target = unbalanced.find((one) => one === chosen) ?? unbalanced[0];
  const to = target?.name ?? entryPoint(all, chosen);
  const replicated =
    target === undefined || target.settings["replicas"] !== undefined
      ? data
      : withSettings(data, target, { replicas: DEFAULT_BALANCED_REPLICAS, ...target.settings });
  return insertInFront(put, all, replicated, { name, to });
}

/**
 * Inserts a new component, `name`, between the component `to` and its callers. The callers then call the new component,
 * which calls `to`.
 */
function insertInFront(
  put: (settings: Data, into?: Data) => Data,
  all: readonly Component[],
  data: Data,
  { name, to }: { readonly name: string; readonly to: string },
): Data {
  const callers = all.filter(({ calls }) => calls.includes(to));
  return put(
    { calls: to },
    callers.reduce((current, one) => disconnect(current, one.name, to, name), data),
  );
}

/** Returns the backend for a new cache: the selected store or service, or else the first store. */
function cacheBackend(
  all: readonly Component[],
  chosen: Component | undefined,
  stores: readonly string[],
): string {
  const isStore = ({ kind, name }: Component): boolean => kind === "store" || stores.includes(name);
  const target =
    chosen !== undefined && (chosen.kind === "service" || isStore(chosen)) ? chosen : all.find(isStore);
  return target?.name ?? entryPoint(all, chosen);
}

/**
 * Returns the name of a system to send requests to. The first rule that applies decides:
 *
 * - If the selected component (`chosen`) is a system, that system.
 * - The system that the selected client group calls, or else the one that the first client group calls.
 * - The first system in the scenario.
 */
function entryPoint(all: readonly Component[], chosen: Component | undefined): string {
  if (chosen !== undefined && chosen.kind !== "clients") return chosen.name;
  const called = chosen?.calls[0] ?? all.find(({ kind }) => kind === "clients")?.calls[0];
  return called ?? all.find(({ kind }) => kind !== "clients")?.name ?? "";
}

/** Returns the first service that calls no other service. */
function lastService(all: readonly Component[]): Component | undefined {
  const services = all.filter(({ kind }) => kind === "service");
  return services.find(({ calls }) => !services.some(({ name }) => calls.includes(name)));
}

function unusedName(kind: Kind, all: readonly Component[]): string {
  const isFree = (name: string): boolean => !all.some((one) => one.name === name);
  const names = NAMES[kind];
  for (let round = 0; ; round++) {
    // Avoid numeric suffixes, which identify replicas: `orders2` is the second node of `orders`.
    const found = names.map((name) => name + "-more".repeat(round)).find(isFree);
    if (found !== undefined) return found;
  }
}
