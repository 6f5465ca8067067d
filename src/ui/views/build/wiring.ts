import { isRecord, pluralize } from "../../../base/index.ts";
import {
  componentNamed,
  componentsOf,
  endpointsOf,
  hasEditableCalls,
  mapAt,
  mapValues,
  PALETTE,
  systemOf,
  withKey,
  withoutFaults,
  withSettings,
  withTargets,
  type Component,
  type Data,
  type Kind,
  type Warn,
} from "./systems.ts";

/**
 * Edits the call graph of a scenario. A service may call several systems in sequence; clients and load balancers call
 * exactly one. The engine validates the result (no cycles, no unused components). An edit preserves all other
 * behavior, or reports the difference to `warn`.
 */

/**
 * Makes `from` call `to`. A service gains a call, or a step in its first endpoint, and a stream gains a consumer group.
 * Any other component has its call replaced.
 */
export function connect(data: Data, from: string, to: string, warn?: Warn): Data {
  const [caller, callee] = [from, to].map((name) => componentNamed(data, name));
  if (caller === undefined || callee === undefined || caller.calls.includes(to)) return data;
  const { kind, settings } = caller;
  const [[own], called] = [endpointsOf(caller), endpointsOf(callee)];
  const target =
    called.length > 1 && kind !== "load-balancer" && kind !== "cache" ? `${to}.${called[0]}` : to;
  const set = (key: string, value: unknown): Data =>
    withSettings(data, caller, withKey(settings, key, value));
  if (target !== to) warn?.(`${from} calls only the first endpoint, ${target}.`);
  if (kind !== "service" && kind !== "stream" && caller.calls.length > 0)
    warn?.(`${from} no longer calls ${caller.calls[0]}.`);
  if (kind === "queue") return set("consumer", target);
  if (kind === "stream")
    return set("consumerGroups", withKey(mapAt(settings, "consumerGroups"), to, { consumer: target }));
  if (own !== undefined) {
    const endpoints = mapAt(settings, "endpoints");
    const step = stepTarget(data, target);
    warn?.(`${from}.${own} now ends with a call to ${step}.`);
    return set("endpoints", withKey(endpoints, own, [endpoints[own], step].flat()));
  }
  // Queues and streams accept only updates.
  const call = callee.kind === "queue" || callee.kind === "stream" ? { to, only: "writes" } : target;
  if (kind !== "service") return set("calls", target);
  if (call !== target) warn?.(`${from} calls ${to} only for writes.`);
  return set("calls", "calls" in settings ? [settings["calls"], call].flat() : call);
}

/** The default for a service without endpoints. With endpoints, the default is 0. */
const DEFAULT_SERVICE_TIME = "exponential(10ms)";

/**
 * Adds an endpoint to a service. The first one takes over the service's `calls`. With a second one, callers must name
 * their endpoint, so they keep to the first.
 */
export function addEndpoint(data: Data, serviceName: string, name: string, warn?: Warn): Data | string {
  const service = componentNamed(data, serviceName);
  if (service === undefined) return data;
  const existing = endpointsOf(service);
  if (existing.includes(name)) return `the name "${name}" is already in use`;
  const { calls, ...settings }: Record<string, unknown> = service.settings;
  if (existing.length === 0) settings["serviceTime"] ??= DEFAULT_SERVICE_TIME;
  const [first = name] = existing;
  for (const { name: caller, kind, settings: own } of requestersOf(data, serviceName))
    if (existing.length === 1 || (existing.length === 0 && kind === "clients" && !("mix" in own)))
      warn?.(`${caller} now requests only ${first}, which counts as a write unless all its calls are reads.`);
  const stepOf = (call: unknown): unknown => {
    if (Array.isArray(call)) return { parallel: call.map(stepOf) };
    const { to, only, ...modifiers } = isRecord(call) ? call : { to: call };
    const target = stepTarget(data, String(to), only === "writes" ? "write" : "read");
    if (typeof only === "string") warn?.(`The call to ${target} is no longer limited to ${only}.`);
    else if (target !== to)
      warn?.(`${serviceName} calls ${target} and no longer writes to ${systemOf(target)}.`);
    return isRecord(call) ? { call: target, ...modifiers } : target;
  };
  const steps = calls === undefined ? [{ serviceTime: "0ms" }] : [calls].flat().map(stepOf);
  const endpoints = withKey(mapAt(settings, "endpoints"), name, steps);
  const added = withSettings(data, service, { ...settings, endpoints });
  return existing.length === 1 ? withEndpointNamed(added, service.name, first) : added;
}

/** Returns the target for a step, which must say whether it reads or writes if the request reaches a store. */
function stepTarget(data: Data, target: string, operation = "read"): string {
  const reachesStore = (name: string): boolean => {
    const system = componentNamed(data, name);
    if (system === undefined || system.kind === "queue" || system.kind === "stream") return false;
    return (
      !hasEditableCalls(system.kind) || (endpointsOf(system).length === 0 && system.calls.some(reachesStore))
    );
  };
  return reachesStore(target) ? `${target}.${operation}` : target;
}

/** Returns the callers that choose a system's endpoint. Load balancers and caches pass it on from their own callers. */
function requestersOf(data: Data, system: string): (Component & { readonly system: string })[] {
  return callersOf(data, system).flatMap((one) =>
    one.kind === "load-balancer" || one.kind === "cache" ? requestersOf(data, one.name) : { ...one, system },
  );
}

/** Makes the callers of a service name an endpoint. */
function withEndpointNamed(data: Data, service: string, endpoint: string): Data {
  return requestersOf(data, service).reduce((all, { name, system }) => {
    const caller = componentNamed(all, name)!;
    const named =
      caller.kind === "clients" && caller.settings["calls"] === system
        ? { ...caller.settings, mix: { [endpoint]: 1 } }
        : withTargets(caller.settings, (target) => (target === system ? `${system}.${endpoint}` : target));
    return withSettings(all, caller, named);
  }, data);
}

const callersOf = (data: Data, name: string): Component[] =>
  componentsOf(data).filter(({ calls }) => calls.includes(name));

/** Makes all callers of `from` call `to` instead, or removes their calls if `to` is undefined. */
function redirect(data: Data, from: string, to: string | undefined): Data {
  return callersOf(data, from).reduce((all, caller) => rewire(all, caller, from, to), data);
}

/** Adds the records that an edit has made necessary, and removes those of systems that no longer exist. */
export function withRecords(data: Data): Data {
  const all = componentsOf(data);
  return all.reduce((into, registry) => {
    if (registry.kind !== "registry" || !("records" in registry.settings)) return into;
    const called = all.filter((one) => registryOf(one) === registry.name).flatMap(({ calls }) => calls);
    const kept = Object.entries(mapAt(registry.settings, "records")).filter(([name]) =>
      all.some((one) => one.name === name),
    );
    const added = called
      .filter((name) => !kept.some(([own]) => own === name))
      .map((name) => [name, name] as const);
    return withSettings(into, registry, {
      ...registry.settings,
      records: Object.fromEntries([...kept, ...added]),
    });
  }, data);
}

function registryOf({ settings }: Component): unknown {
  return mapAt(settings, "discovery")["registry"] ?? settings["discovery"];
}

/** Removes the call from `from` to `to`. */
export function disconnect(data: Data, from: string, to: string): Data {
  const caller = componentNamed(data, from);
  return caller === undefined ? data : rewire(data, caller, to, undefined);
}

/**
 * Removes a component and the faults that reference it. Its callers are redirected to the first system that the removed
 * component called. Returns an error message if a caller other than a service would be left with nothing to call.
 */
export function removeComponent(data: Data, name: string, warn?: Warn): Data | string {
  const removed = componentNamed(data, name);
  if (removed === undefined) return data;
  const user = componentsOf(data).find((one) => registryOf(one) === name);
  if (user !== undefined) {
    warn?.(`${user.name} no longer uses discovery.`);
    return removeComponent(
      withSettings(data, user, withKey(user.settings, "discovery", undefined)),
      name,
      warn,
    );
  }
  const callers = callersOf(data, name);
  const stranded = callers.find(
    ({ kind, calls }) => kind !== "service" && calls.length === 1 && removed.calls.length === 0,
  );
  if (stranded !== undefined) return `${stranded.name} would have no system to call`;
  const dependent = callers.find(
    (one) =>
      endpointsOf(removed).length > 1 ||
      "routes" in one.settings ||
      (endpointsOf(one).length > 0 && removed.calls.length === 0),
  );
  if (dependent !== undefined) return `${dependent.name} calls ${name}; remove those calls first`;
  const refersToIt = (value: unknown): boolean =>
    JSON.stringify(replaceName(data, value, name, "")) !== JSON.stringify(value);
  const rest = withoutFaults(
    withSettings(redirect(data, name, removed.calls[0]), removed, undefined),
    refersToIt,
  );
  const [rule] = Object.entries(mapAt(data, "controllers")).find(([, one]) => refersToIt(one)) ?? [];
  if (rule !== undefined) return `the rule ${rule} refers to ${name}; change that rule first`;
  const [next] = removed.calls;
  for (const caller of callers)
    if (next !== undefined && !caller.calls.includes(next)) warn?.(`${caller.name} now calls ${next}.`);
  const faults = [data["faults"] ?? []].flat().filter(refersToIt).length;
  if (faults > 0) warn?.(`Also removed ${pluralize(faults, "fault")} that referred to ${name}.`);
  // The default key figure takes the place of one that shows the component.
  const { figure, ...view } = mapAt(data, "view");
  if (refersToIt(figure)) warn?.("The key figure is reset to the default.");
  return refersToIt(figure) ? { ...rest, view } : rest;
}

/** Top-level scenario sections, other than `clients` and `services`, that can refer to a component by name. */
const REFERENCING_SECTIONS =
  "faults controllers nemesis network metrics checks claims params pair view prices study".split(" ");
/** Settings of a component, other than its calls, that can refer to a component or its nodes. */
const REFERENCING_SETTINGS =
  "routes options nodeOptions initiallyDown clocks discovery records target overrides script lease hosts".split(
    " ",
  );

/** Renames a component throughout the scenario. Returns an error message if the name is taken. */
export function renameComponent(data: Data, name: string, next: string): Data | string {
  if (componentNamed(data, next) !== undefined) return `the name "${next}" is already in use`;
  const renameIn = (map: Data, keys: readonly string[]): Data =>
    mapValues(map, (value, key) =>
      keys.includes(key) ? (replaceName(data, { [key]: value }, name, next) as Data)[key] : value,
    );
  const renameComponents = (map: unknown): Data =>
    Object.fromEntries(
      Object.entries(map as Data).map(([key, value]) => [
        key === name ? next : key,
        renameIn(value as Data, REFERENCING_SETTINGS),
      ]),
    );
  return mapValues(renameIn(redirect(data, name, next), REFERENCING_SECTIONS), (value, key) =>
    key === "clients" || key === "services" ? renameComponents(value) : value,
  );
}

/** Replaces a component's calls to `from`, which keep their endpoints and policies, or removes them. */
function rewire(data: Data, caller: Component, from: string, to: string | undefined): Data {
  // One call is enough, unless it is a step.
  const next = caller.calls.includes(to ?? "") && endpointsOf(caller).length === 0 ? undefined : to;
  const replace = (target: string): string | undefined =>
    systemOf(target) === from ? next?.concat(target.slice(from.length)) : target;
  const policies = Object.entries(mapAt(caller.settings, "policies")).flatMap(([key, policy]) =>
    replace(key) === undefined ? [] : [[replace(key)!, policy] as const],
  );
  const settings = withTargets(caller.settings, replace);
  return withSettings(
    data,
    caller,
    withKey(settings, "policies", policies.length > 0 ? Object.fromEntries(policies) : undefined),
  );
}

/** Keys that hold free text or a keyword, which a rename must not change. */
const UNRENAMED_KEYS = ["description", "question", "decision", "label", "title", "kind", "program"];

/** A word that may be a name. Within a dotted path, only the keys of these maps are names. */
const WORD = /(?<![\w-]|(?<!services|clients|policies|nodeOptions)\.)\w+(?:-\w+)*/g;

/** Replaces a component's name in nested values and keys, including in forms such as `orders2` and `store.leader`. */
function replaceName(data: Data, root: unknown, name: string, next: string): unknown {
  // `api2` is a node of `api`, unless it is a component itself.
  const longer = componentsOf(data).filter((one) => one.name.length > name.length);
  // A replica set also has `api-controller` and nodes such as `api-v2-1`, a stream has `api-broker1`, and shards are `api-a`.
  const settings = mapAt(mapAt(data, "services"), name);
  const versions = Object.keys(mapAt(settings, "versions")).map((one) => `-${one}-`);
  const shards = "shards" in settings ? ["-[a-z]+"] : [];
  const suffix = new RegExp(`^(${["", "-controller", "-broker", ...versions, ...shards].join("|")})\\d*$`);
  const isOwn = (word: string): boolean =>
    word.startsWith(name) &&
    suffix.test(word.slice(name.length)) &&
    !longer.some((one) => word.startsWith(one.name));
  const inText = (text: string): string =>
    text.replaceAll(WORD, (word) => (isOwn(word) ? next + word.slice(name.length) : word));
  const visit = (value: unknown): unknown => {
    if (typeof value === "string") return inText(value);
    if (!isRecord(value)) return Array.isArray(value) ? value.map(visit) : value;
    // A key that is just the name belongs to the format, like `cache` or `store`. Others are nodes or paths.
    const entries = Object.entries(value).map(([key, part]) => [
      key === name ? key : inText(key),
      UNRENAMED_KEYS.includes(key)
        ? part
        : key === "routes" && Array.isArray(part)
          ? part.map(visitRoute)
          : (key === "trace" || key === "records") && isRecord(part)
            ? renameKeys(part)
            : key === "prices"
              ? mapValues(part, (price) => (isRecord(price) ? renameKeys(price) : price))
              : visit(part),
    ]);
    return Object.fromEntries(entries);
  };
  const renameKeys = (map: Data): Data =>
    Object.fromEntries(Object.entries(map).map(([key, part]) => [inText(key), visit(part)]));
  // The keys of a route's shares are names. Of its conditions, only `caller` names components.
  const visitRoute = (route: unknown): Data =>
    mapValues(route, (part, key) => {
      if (key === "match") return mapValues(part, (names, one) => (one === "caller" ? visit(names) : names));
      if (!isRecord(part)) return key === "hashBy" ? part : visit(part);
      return renameKeys(part);
    });
  return visit(root);
}

/** Default component names, in order of assignment. */
const NAMES: Readonly<Record<Kind, readonly string[]>> = {
  clients: ["people", "robots", "devices", "visitors"],
  "load-balancer": ["gateway", "router", "proxy"],
  service: ["orders", "stock", "prices", "payments", "mail", "search"],
  cache: ["cache", "memory", "edge"],
  queue: ["jobs", "messages", "tasks"],
  stream: ["events", "changes", "clicks"],
  store: ["store", "ledger", "archive"],
  registry: ["dns", "names"],
};

interface Added {
  readonly data: Data;
  readonly name: string;
}

/**
 * Adds a component and wires it in so that it is active immediately:
 *
 * - Clients call the same system as the existing clients.
 * - A load balancer is inserted in front of a service, and a cache in front of a store or service.
 * - A registry is used by the clients that have no `discovery`.
 * - Any other component is called by the selected service, or else by the last service in the call chain.
 * - A queue or stream is added together with a service that consumes it.
 */
export function addComponent(data: Data, kind: Kind, selected?: string, warn?: Warn): Added {
  const all = componentsOf(data);
  const name = unusedName(NAMES[kind], all);
  const chosen = all.find((one) => one.name === selected);
  const service = chosen?.kind === "service" ? chosen : lastService(all);
  const put = (into: Data, settings: Data = {}, own = { name, kind }): Data =>
    withSettings(into, own, { ...PALETTE[own.kind], ...settings });
  const inFrontOf = (to: string, into = data): Added => ({
    name,
    data: put(redirect(into, to, name), { calls: to }),
  });
  if (kind === "clients") return { name, data: connect(put(data), name, entryPoint(all, chosen), warn) };
  if (kind === "registry") {
    const users = all.filter((one) => one.kind === "clients" && !("discovery" in one.settings));
    const records = Object.fromEntries(users.flatMap(({ calls }) => calls.map((system) => [system, system])));
    const use = (into: Data, user: Component): Data =>
      withSettings(into, user, { ...user.settings, discovery: name });
    return { name, data: users.reduce(use, put(data, { records })) };
  }
  if (kind === "cache") {
    const isStore = (one: Component): boolean => one.kind === "store";
    const isBackend = chosen !== undefined && (chosen.kind === "service" || isStore(chosen));
    return inFrontOf((isBackend ? chosen : (all.find(isStore) ?? service))?.name ?? entryPoint(all, chosen));
  }
  if (kind === "load-balancer") {
    const unbalanced = all.filter(
      (one) => one.kind === "service" && callersOf(data, one.name).every((caller) => caller.kind !== kind),
    );
    const target = unbalanced.find((one) => one === chosen) ?? unbalanced[0];
    return inFrontOf(target?.name ?? entryPoint(all, chosen));
  }
  if (service === undefined) {
    // No service could call the new component, so put one in front of the system that the clients call.
    if (kind === "service") return inFrontOf(entryPoint(all, undefined));
    const caller = addComponent(data, "service");
    warn?.(`Requests now pass through a new service, ${caller.name}, which calls ${name}.`);
    return addComponent(caller.data, kind, undefined, warn);
  }
  const added = connect(put(data), service.name, name, warn);
  if (kind !== "queue" && kind !== "stream") return { name, data: added };
  const consumer = unusedName(["workers", "consumers"], all);
  warn?.(`A new service, ${consumer}, consumes ${name}.`);
  // A higher concurrency than the queue or stream can use would cause a warning.
  return {
    name,
    data: connect(put(added, { concurrency: 4 }, { name: consumer, kind: "service" }), name, consumer),
  };
}

/**
 * Returns the name of a system to send requests to. The first rule that applies decides:
 *
 * - If the selected component (`chosen`) is a system, that system.
 * - The system that the selected client group calls, or else the one that the first client group calls.
 * - The first system in the scenario.
 */
function entryPoint(all: readonly Component[], chosen: Component | undefined): string {
  if (chosen !== undefined && chosen.kind !== "clients" && chosen.kind !== "registry") return chosen.name;
  const called = chosen?.calls[0] ?? all.find(({ kind }) => kind === "clients")?.calls[0];
  return called ?? all.find(({ kind }) => kind !== "clients")?.name ?? "";
}

/** Returns the first service that calls no other service. */
function lastService(all: readonly Component[]): Component | undefined {
  const services = all.filter(({ kind }) => kind === "service");
  return services.find(({ calls }) => !services.some(({ name }) => calls.includes(name)));
}

function unusedName(names: readonly string[], all: readonly Component[]): string {
  const isFree = (name: string): boolean => !all.some((one) => one.name === name);
  for (let round = 0; ; round++) {
    // Avoid numeric suffixes, which identify replicas: `orders2` is the second node of `orders`.
    const found = names.map((name) => name + "-more".repeat(round)).find(isFree);
    if (found !== undefined) return found;
  }
}
