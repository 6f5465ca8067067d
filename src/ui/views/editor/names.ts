import { declaredAt, knownPaths, valueAtPath, type JsonSchema } from "../../../session/index.ts";
import { asRecord } from "../../../base/index.ts";
import type { YamlLocation } from "../common/yaml-location.ts";

/** Node selectors for faults. A test checks that they match the engine's. */
export const SELECTORS: Readonly<Record<string, string>> = {
  leader: "the leader at the time of the fault",
  follower: "the first follower",
  followers: "all followers",
  random: "a random running node, chosen by the seed",
  all: "every replica",
};
const LINK_ENDS: Readonly<Record<string, string>> = {
  replicas: "every replica",
  clients: "every client",
  all: "replicas and clients",
};

/** A name defined in a scenario, with a description of what it refers to. */
export interface Name {
  readonly name: string;
  readonly description: string;
}

/** Returns the names that are valid values at a location whose schema expects a name. */
export function namesFor(
  root: JsonSchema,
  { path, data }: Pick<YamlLocation, "path" | "data">,
  schema: JsonSchema,
): readonly Name[] {
  const [section, second] = path;
  const key = path.findLast((part) => typeof part === "string");
  if (section === "params" && key === "path")
    return knownPaths(root, data).map((name) => ({ name, description: "a setting" }));
  const nodes = [...replicasOf(root, data), ...clientsOf(data)];
  if (schema.title === "a system or endpoint") return targetNames(data);
  const { title, description = "", type, enum: values } = schema;
  const describesNode = type === "string" && values === undefined && /\b(replica|node)\b/i.test(description);
  if (title !== "a name") return describesNode ? replicasOf(root, data, path) : [];
  const isFault = section === "faults" || section === "controllers";
  if (isFault && (key === "scale" || key === "deploy" || key === "reshard")) return systemNames(data);
  if (isFault && key === "version") {
    const service = mapIn(data, "services")[String(valueAtPath(data, [...path.slice(0, -1), "deploy"]))];
    return [{ name: "v1", description: "the initial version" }, ...keysOf(service, "versions", "a version")];
  }
  if (isFault)
    return [
      ...nodes,
      ...groupNames(data),
      ...regionsOf(data),
      ...rolesOf(data),
      ...(key === "partition" ? [{ name: "rest", description: "all remaining nodes" }] : []),
    ];
  if (key === "registry")
    return systemNames(data).filter(({ name }) => valueAtPath(data, ["services", name, "program"]) === key);
  if (section === "network" && second === "links")
    return [...nodes, ...groupNames(data), ...regionsOf(data), ...toNames(LINK_ENDS)];
  if (section === "services" && (key === "pool" || key === "lock"))
    return keysOf(mapIn(data, "services")[second!], `${key}s`, `a ${key}`);
  if (section === "services" && (key === "update" || key === "store")) return systemNames(data);
  if (section === "clients" && key === "call") return calledEndpoints(data, second!);
  if (section === "workload" || section === "clients") return key === "client" ? clientsOf(data, path) : [];
  if (section === "cluster" || section === "services")
    return key === "nodes" ? [] : replicasOf(root, data, path);
  return section === "network" || section === "view" ? nodes : [];
}

/** Returns the names that are valid map keys at a location. */
export function keyNamesFor(root: JsonSchema, { path, data }: YamlLocation): readonly Name[] {
  const [section] = path;
  const isNamed = section === "services" || section === "clients";
  if (path.length !== (isNamed ? 3 : 2)) return [];
  if (path.at(-1) === "mix") return section === "clients" ? calledEndpoints(data, path[1]!) : [];
  if (section === "workload" || section === "clients") return clientsOf(data, path);
  if (section !== "cluster" && section !== "services") return [];
  const replicas = replicasOf(root, data, path);
  if (path.at(-1) === "nodeOptions") return replicas;
  const callers = Object.entries(mapIn(data, "clients")).filter(
    ([, group]) => field(group, "calls") === path[1],
  );
  const clients =
    section === "cluster" ? clientsOf(data) : callers.flatMap(([name]) => clientsOf(data, ["clients", name]));
  return [...replicas, ...clients];
}

/** Returns the replicas of all systems, or of one system if the path points into it. */
export function replicasOf(root: JsonSchema, data: unknown, path: YamlLocation["path"] = []): Name[] {
  const services = Object.entries(mapIn(data, "services"));
  if (services.length === 0)
    return expandNames(field(field(data, "cluster"), "nodes") ?? 3, "n", "a replica");
  const wanted = path[0] === "services" ? path[1] : undefined;
  return services
    .filter(([name]) => wanted === undefined || name === wanted)
    .flatMap(([name]) => {
      // A store has `nodes`, and any other system has `replicas`.
      const isStore = declaredAt(root, ["services", name, "replicas"], data).length === 0;
      const count = valueAtPath(data, ["services", name, isStore ? "nodes" : "replicas"]);
      return expandNames(count ?? (isStore ? 3 : 1), name, `a replica of ${name}`);
    });
}

function clientsOf(data: unknown, path: YamlLocation["path"] = []): Name[] {
  const workload = field(data, "workload");
  if (workload !== undefined) return expandNames(field(workload, "clients") ?? 1, "c", "a client");
  const wanted = path[0] === "clients" ? path[1] : undefined;
  return Object.entries(mapIn(data, "clients"))
    .filter(([name]) => wanted === undefined || name === wanted)
    .flatMap(([name, group]) =>
      expandNames(field(group, "count") ?? 1, name, `a client of ${String(field(group, "calls"))}`),
    );
}

const keysOf = (value: unknown, key: string, description: string): Name[] =>
  Object.keys(mapIn(value, key)).map((name) => ({ name, description }));

const systemNames = (data: unknown): Name[] => keysOf(data, "services", "a system");

/** Returns each system, followed by its endpoints in the form `system.endpoint`. */
function targetNames(data: unknown): Name[] {
  return Object.entries(mapIn(data, "services")).flatMap(([system, settings]) => [
    { name: system, description: "a system" },
    ...keysOf(settings, "endpoints", "an endpoint").map((one) => ({ ...one, name: `${system}.${one.name}` })),
  ]);
}

function calledEndpoints(data: unknown, group: string | number): Name[] {
  const called = String(field(mapIn(data, "clients")[group], "calls"));
  return keysOf(field(mapIn(data, "services"), called), "endpoints", "an endpoint");
}

function groupNames(data: unknown): Name[] {
  return [
    ...keysOf(data, "services", "all of its replicas"),
    ...keysOf(data, "clients", "all of these clients"),
  ];
}

/**
 * Node selectors that refer to a replica by its role. If the scenario has several systems, a fault must prefix them
 * with the system's name, as in `store.leader`.
 */
const ROLES = ["leader", "follower", "followers"];

function rolesOf(data: unknown): Name[] {
  const systems = systemNames(data);
  if (systems.length < 2) return toNames(SELECTORS);
  const roles = systems.flatMap(({ name }) =>
    ROLES.map((role) => ({ name: `${name}.${role}`, description: SELECTORS[role]! })),
  );
  return [...roles, ...toNames(SELECTORS).filter(({ name }) => !ROLES.includes(name))];
}

function regionsOf(data: unknown): Name[] {
  return keysOf(field(data, "network"), "regions", "a region");
}

/** Maximum number of node names suggested per group. */
const MAX_NAMES = 50;

function expandNames(value: unknown, prefix: string, description: string): Name[] {
  const names = Array.isArray(value)
    ? value.filter((name) => typeof name === "string")
    : Array.from({ length: Math.min(Number(value) || 0, MAX_NAMES) }, (_, index) => `${prefix}${index + 1}`);
  return names.slice(0, MAX_NAMES).map((name) => ({ name, description }));
}

function toNames(meanings: Readonly<Record<string, string>>): Name[] {
  return Object.entries(meanings).map(([name, description]) => ({ name, description }));
}

function mapIn(value: unknown, key: string): Record<string, unknown> {
  return asRecord(field(value, key));
}

const field = (value: unknown, key: string): unknown => valueAtPath(value, [key]);
