import { FuzzRandom } from "../../src/experiments/fuzz/random.ts";
import { withValueAt, type JsonSchema } from "../../src/scenario/index.ts";
import {
  adapterBetween,
  callers,
  canCall,
  components,
  stores,
  systemFields,
  systemOf,
  tryParse,
  type Component,
} from "./components.ts";
import { drawFields, drawValue, format, formsOf, type Data, type Names } from "./draw-value.ts";

export interface Generated extends Data {
  readonly services: Readonly<Record<string, Data>>;
  readonly clients: Readonly<Record<string, Data>>;
  readonly network: Data;
  readonly faults: readonly Data[];
}

type Edit = (data: Data) => Data;

interface DrawnSystem {
  readonly name: string;
  readonly component: Component;
  readonly nodes: readonly string[];
  readonly options: Data;
}

const clientForms = formsOf(format.properties!["clients"]!.additionalProperties as JsonSchema);
const faultForms = formsOf(format.properties!["faults"]!.items as JsonSchema);
const proxies = callers.filter((caller) => !stores.includes(caller));
const networkFields = format.properties!["network"]!.properties!;

/** Settings that the generator chooses itself, so that every scenario has load and stays small. */
const FIXED_CLIENT_KEYS = [
  "calls",
  "count",
  "kind",
  "rate",
  "thinkTime",
  "from",
  "until",
  "maxOperations",
  "script",
];

/**
 * Returns a valid scenario that depends only on `seed` and the registry: a graph of a few systems with random options
 * from their schemas, one or two client groups, and up to four faults or reconfigurations. The `bug` option is never
 * set.
 */
export function drawScenario(seed: number): Generated {
  const random = new FuzzRandom(String(seed), "scenario");
  for (;;) {
    const systems = drawSystems(random);
    const clients = drawClients(systems, random);
    const base = {
      lightcone: 2,
      title: `Generated scenario ${seed}`,
      seed,
      services: Object.fromEntries(
        systems.map(({ name, component, options, nodes }) => [
          name,
          systemOf(component, options, nodes.length),
        ]),
      ),
      clients,
      network: { latency: random.pick(["1ms", "0.2ms..3ms", "lognormal(3ms, 0.8)"]) },
      prices: { replicaHour: 1, millionRequests: 1, storageGBMonth: 1, crossZoneGB: 1 },
      faults: [],
      run: { until: "2s", limits: { events: 40_000 } },
    };
    if (tryParse(base) !== undefined)
      return applyValid(base, drawEdits(systems, clients, random)) as Generated;
  }
}

/**
 * Generates systems from the backend to the frontend. Each calls the previous one, and its options may name any earlier
 * one.
 */
function drawSystems(random: FuzzRandom): DrawnSystem[] {
  const systems: DrawnSystem[] = [];
  const add = (component: Component, callee?: string): void => {
    const name = "abcdefghij"[systems.length]!;
    const count = component.isFlat === true ? random.pick([1, 1, 2, 3]) : random.pick([1, 2, 3, 3, 3, 4]);
    const nodes = Array.from({ length: count }, (_, index) => `${name}${index + 1}`);
    const callees = systems.map((system) => system.name);
    const base = callee === undefined ? {} : component.calling!(callee);
    systems.push({
      name,
      component,
      nodes,
      options: drawOptions(component, base, { nodes, words: callees.length > 0 ? callees : nodes }, random),
    });
  };
  const leaves = components.filter(
    ({ servesClients, options, problems }) =>
      servesClients &&
      options.safeParse({}).success &&
      problems(options.parse({}), ["a1", "a2", "a3"]).length === 0,
  );
  add(random.pick(random.chance(0.7) ? stores : leaves));
  if (random.chance(0.15)) add(random.pick(leaves));
  for (let tiers = random.pick([0, 1, 1, 2, 2]); tiers > 0; tiers--) {
    const [caller, callee] = [random.pick(random.chance(0.7) ? proxies : callers), systems.at(-1)!];
    if (!canCall(caller, callee.component)) add(adapterBetween(caller, callee.component), callee.name);
    add(caller, systems.at(-1)!.name);
  }
  for (const component of components.filter(({ servesClients }) => !servesClients)) {
    const isMonitor = component.calling !== undefined;
    if (isMonitor ? canCall(component, systems[0]!.component) && random.chance(0.7) : random.chance(0.04))
      add(component, isMonitor ? "a" : undefined);
  }
  // Vary the order in which systems are listed, because it is part of the input.
  return random.chance(0.5) ? systems : systems.toReversed();
}

function drawOptions(
  { fields, options, problems }: Component,
  base: Data,
  names: Names,
  random: FuzzRandom,
): Data {
  return drawFields(
    base,
    without(fields, ["bug"]),
    options,
    random,
    names,
    (parsed) => problems(parsed, names.nodes).length === 0,
  );
}

/** Generates a client group for each system that no other system calls, and sometimes one for an inner system. */
function drawClients(systems: readonly DrawnSystem[], random: FuzzRandom): Record<string, Data> {
  const called = systems
    .filter(({ component }) => component.servesClients)
    .flatMap(({ component, options }) =>
      component.calls(component.options.parse(options)).map(({ system }) => system),
    );
  const fronts = systems.filter(
    ({ name, component }) => component.servesClients && (!called.includes(name) || random.chance(0.1)),
  );
  return Object.fromEntries(
    fronts.map(({ name, component: { program, options: schema }, options }) => [
      `to-${name}-`,
      {
        calls: name,
        count: random.between(1, 3),
        kind: random.pick(
          program.server?.workloads?.(schema.parse(options)) ?? [
            "key-value",
            "key-value",
            "key-value",
            "write-then-read",
          ],
        ),
        ...(random.chance(0.7)
          ? { rate: random.pick(["20/s", "60/s"]) }
          : { thinkTime: "exponential(40ms)" }),
        until: random.pick(["1200ms", "2s"]),
      },
    ]),
  );
}

function drawEdits(
  systems: readonly DrawnSystem[],
  clients: Record<string, Data>,
  random: FuzzRandom,
): Edit[] {
  const replicas = systems.flatMap(({ nodes }) => nodes);
  const edits: Edit[] = [];
  const addEdits = (
    path: string[],
    fields: Readonly<Record<string, JsonSchema>>,
    density: number,
    names: Names,
  ): void => {
    for (const [key, schema] of Object.entries(fields)) {
      if (!random.chance(key === "policy" ? 0.4 : density)) continue;
      const value = drawValue(schema, random, names);
      edits.push((data) => withValueAt(data, [...path, key], value) as Data);
    }
  };
  for (const { name, nodes, component } of systems) {
    const names = { nodes, words: nodes };
    addEdits(
      ["services", name],
      without(systemFields, ["program", "nodes", "options", "nodeOptions"]),
      0.06,
      names,
    );
    if (random.chance(0.05))
      addEdits(["services", name, "nodeOptions", nodes[0]!], without(component.fields, ["bug"]), 0.15, names);
  }
  for (const [name, { kind }] of Object.entries(clients)) {
    const { properties } = clientForms.find((form) => form.properties!["kind"]!.const === kind)!;
    const names = {
      nodes: [`${name}1`, ...systems.map((system) => system.name)],
      words: ["random", "sticky", ...replicas],
    };
    addEdits(["clients", name], without(properties!, FIXED_CLIENT_KEYS), 0.12, names);
  }
  addEdits(["network"], without(networkFields, ["latency"]), 0.06, { nodes: replicas, words: replicas });
  for (let count = random.between(0, 4); count > 0; count--) {
    const fault = drawFault(systems, Object.keys(clients), random);
    edits.push((data) => ({ ...data, faults: [...(data["faults"] as Data[]), fault] }));
  }
  return edits;
}

function drawFault(systems: readonly DrawnSystem[], groups: readonly string[], random: FuzzRandom): Data {
  const formOf = (action: string): JsonSchema =>
    faultForms.find(({ required }) => required!.includes(action))!;
  // Crashes, pauses and reconfigurations interact with the most code, so half of all faults are drawn from them.
  const form = random.chance(0.5)
    ? formOf(random.pick(["crash", "pause", "reconfigure"]))
    : random.pick(faultForms);
  const replicas = systems.flatMap(({ name, nodes }) => [name, ...nodes]);
  const nodes = random.chance(0.2) ? [...replicas, ...groups.map((name) => `${name}1`)] : replicas;
  const words = systems.flatMap(({ component: { program } }) => [
    ...program.timers,
    ...(program.admin?.commands ?? []),
    "none",
  ]);
  const fault = drawValue(
    { ...form, properties: without(form.properties!, ["disabled", "every", "until"]) },
    random,
    { nodes, words },
  ) as Data;
  const timing = {
    at: `${random.between(50, 1_200)}ms`,
    ...("for" in form.properties! && random.chance(0.8) ? { for: `${random.between(5, 600)}ms` } : {}),
    ...(random.chance(0.1) ? { every: "700ms" } : {}),
  };
  if ("load" in fault) return { ...fault, ...timing, load: random.pick(groups) };
  if (!("reconfigure" in fault)) return { ...fault, ...timing };
  const targets = [
    ...groups.map((name) => ({ name, keys: ["policy"], fields: {} })),
    ...systems.flatMap(({ name, component: { program, fields } }) =>
      program.config?.reconfigurable === undefined
        ? []
        : [{ name, keys: program.config.reconfigurable, fields }],
    ),
  ];
  const { name, keys, fields } = random.pick(targets);
  const schemas: Record<string, JsonSchema> = { ...fields, ...form.properties!["to"]!.properties };
  const to = random.subset(keys).map((key) => [key, drawValue(schemas[key]!, random, { nodes, words })]);
  return { ...timing, reconfigure: name, to: Object.fromEntries(to) as Data };
}

/** Applies the edits that keep the scenario valid. Invalid edits are found by bisection and skipped. */
function applyValid(data: Data, edits: readonly Edit[]): Data {
  if (edits.length === 0) return data;
  const edited = edits.reduce((current, edit) => edit(current), data);
  if (tryParse(edited) !== undefined) return edited;
  const half = edits.length >> 1;
  return half === 0 ? data : applyValid(applyValid(data, edits.slice(0, half)), edits.slice(half));
}

function without<T>(record: Readonly<Record<string, T>>, keys: readonly string[]): Record<string, T> {
  return Object.fromEntries(Object.entries(record).filter(([key]) => !keys.includes(key)));
}
