/** Writes a commented scenario in which some products show a symptom. */
import {
  formatWordList,
  err,
  isRecord,
  ok,
  unknownName,
  type InputError,
  type Result,
} from "../../base/index.ts";
import { dataOf, formatFlowYaml, valueAtPath, withValueAt } from "../../scenario/index.ts";
import { PLAIN_APP, PRODUCTS, TIERS, type Product } from "./products.ts";
import { SYMPTOMS, TRIGGERS, type Symptom, type Trigger } from "./symptoms.ts";

export interface Created {
  readonly text: string;
  /** The fault that causes the symptom, as a sentence. */
  readonly trigger: string;
}

/** Returns whether the claim of a scenario holds in its run, or undefined if the scenario is invalid. */
type Simulate = (text: string) => Promise<boolean | undefined>;

/**
 * Tries the triggers of each product in the given order, and returns the first scenario whose run shows the symptom.
 *
 * @param products - The result of `findProducts`.
 * @returns The scenario, or a statement of what was tried.
 */
export async function createScenario(
  products: readonly Product[],
  symptom: Symptom,
  simulate: Simulate,
): Promise<Result<Created, string>> {
  const tried = new Set<string>();
  const unsupported = new Set<Product>();
  const suspects = products.some(({ tier }) => tier === "app") ? products : [...products, PLAIN_APP];
  for (const suspect of suspects)
    for (const trigger of triggersOf(suspect, symptom)) {
      const created = compose(products, suspect, trigger, symptom);
      const isShown = await simulate(created.text);
      if (isShown === true) return ok(created);
      if (isShown === false) tried.add(created.trigger);
      else if (suspect.triggers?.includes(trigger) === true) unsupported.add(suspect);
    }
  if (unsupported.size > 0)
    return err(
      `The trigger for ${symptom.title.toLowerCase()} with ${formatTitles([...unsupported])} cannot be simulated together with the other products. Choose that product alone.`,
    );
  const subject = `No known trigger causes ${symptom.title.toLowerCase()} with the presets for ${formatTitles(products)}`;
  const others = PRODUCTS.filter((one) => !products.includes(one) && triggersOf(one, symptom).length > 0);
  if (tried.size > 0)
    return err(`${subject}, but the real products may still show it. Simulated: ${[...tried].join(" ")}`);
  return err(`${subject}. There are triggers for ${formatTitles(others, "or")}.`);
}

function triggersOf({ tier, triggers = [] }: Product, { name }: Symptom): Trigger[] {
  return [...triggers, ...TRIGGERS[tier]].filter(({ symptoms }) => symptoms.includes(name));
}

function formatTitles(products: readonly Product[], conjunction = "and"): string {
  return formatWordList(
    products.map(({ title }) => title),
    conjunction,
  );
}

/** Looks up products by name, alias or title. Fails for a product without a preset, and for two of one tier. */
export function findProducts(names: readonly string[], flag: string): Result<Product[], InputError[]> {
  const found = names.map((name) => find(PRODUCTS, name, flag, `there is no preset for "${name}"`));
  const errors = found.flatMap((one) => (one.ok ? [] : one.error));
  const products = [...new Set(found.flatMap((one) => (one.ok ? one.value : [])))];
  for (const [tier, title] of Object.entries(TIERS)) {
    const rivals = products.filter((product) => product.tier === tier);
    const problem = `${formatTitles(rivals)} have the same place in an architecture (${title.toLowerCase()}); choose one`;
    if (rivals.length > 1) errors.push({ file: flag, line: 0, column: 0, problem });
  }
  if (names.length === 0)
    errors.push({ file: flag, line: 0, column: 0, problem: "choose at least one product" });
  return errors.length > 0 ? err(errors) : ok(products);
}

export function findSymptom(name: string, flag: string): Result<Symptom, InputError[]> {
  return find(SYMPTOMS, name, flag, `unknown symptom "${name}"`);
}

function find<T extends Product | Symptom>(
  all: readonly T[],
  wanted: string,
  file: string,
  problem: string,
): Result<T, InputError[]> {
  const normalize = (text: string): string =>
    text
      .trim()
      .toLowerCase()
      .replaceAll(/[\s_]+/g, "-");
  const namesOf = ({ name, aliases = [] }: T): string[] => [name, ...aliases];
  const found = all.find((one) => [...namesOf(one), normalize(one.title)].includes(normalize(wanted)));
  if (found !== undefined) return ok(found);
  const error = unknownName({ file, line: 0, column: 0 }, "name", normalize(wanted), all.flatMap(namesOf));
  return err([{ ...error, problem, found: wanted, accepted: all.map(({ name }) => name) }]);
}

type Data = Readonly<Record<string, unknown>>;

/** A product in its place in the architecture. */
interface Component {
  readonly product: Product;
  readonly systems: Readonly<Record<string, Data>>;
  /** The product's first system, and the first system of the next tier. */
  readonly name: string;
  readonly next: string;
  readonly network: Data;
  readonly discovery: unknown;
}

/** Connects the products in the order of their tiers. A store alone needs no application, and every architecture needs a store. */
function connect(products: readonly Product[], suspect: Product): Component[] {
  const chosen = [suspect, ...products];
  const needsApp = chosen.some(({ tier }) => tier !== "store");
  const all = [
    ...chosen,
    ...(needsApp ? [PLAIN_APP] : []),
    PRODUCTS.find(({ name }) => name === "database")!,
  ];
  const ordered = Object.keys(TIERS).flatMap((tier) => all.find((product) => product.tier === tier) ?? []);
  const behind: Component[] = [];
  for (const product of ordered.toReversed()) {
    const next = behind[0]?.name ?? "";
    const { cluster, services = { [product.name]: cluster }, network = {}, clients } = dataOf(product.yaml);
    const { backend = "backend" } = product;
    const { [backend]: _, ...own } = services as Data;
    const connected = JSON.stringify(own).replaceAll(new RegExp(`"${backend}(?=\\d*")`, "g"), `"${next}`);
    const systems = JSON.parse(connected) as Component["systems"];
    const name = Object.keys(systems)[0]!;
    // Only writes go through a queue.
    if (behind[0]?.product.tier === "queue")
      Object.assign(systems[name]!, {
        calls: [
          { to: next, only: "writes" },
          { to: behind[0].next, only: "reads" },
        ],
      });
    const discovery = valueAtPath(clients, ["users", "discovery"]);
    behind.unshift({ product, systems, name, next, network: network as Data, discovery });
  }
  return behind;
}

function compose(
  products: readonly Product[],
  suspect: Product,
  template: Trigger,
  general: Symptom,
): Created {
  const components = connect(products, suspect);
  const target = components.find(({ product }) => product === suspect)!;
  const { fill, fillData } = placeholdersOf(target);
  const symptom = { ...general, ...fillData(template.shows ?? {}) };
  const trigger = fill(template.description);
  const first = components[0]!;
  const users = {
    calls: first.product.tier === "dns" ? first.next : first.name,
    ...(first.discovery !== undefined && { discovery: first.discovery }),
    count: 10,
    rate: "50/s",
    keys: 20,
    mix: { read: 60, write: 40 },
    // The clients of a store keep the default policy, whose retries find the leader.
    ...(first.product.tier !== "store" && { policy: { timeout: "2s" } }),
  };
  const presets: Data = {
    services: Object.assign({}, ...components.map(({ systems }) => systems)) as Data,
    clients: { users },
    network: Object.assign(
      { latency: "lognormal(1ms, 0.3)" },
      ...components.map(({ network }) => network),
    ) as Data,
    run: { until: "70s" },
  };
  const settings = settingsOf(target, template.settings);
  // A product's settings for the clients apply only if they call it directly.
  const initial = components.flatMap((one) =>
    settingsOf(one, one.product.settings).filter(([path]) => one === first || !path.startsWith("clients.")),
  );
  const changed = [...initial, ...settings].reduce<unknown>(
    (data, [path, value]) => withValueAt(data, path.split("."), value),
    presets,
  );
  // Serializing drops the keys that a setting has removed.
  const { services, clients, network, run } = JSON.parse(JSON.stringify(changed)) as Record<
    string,
    Record<string, Data>
  >;
  const changesOf = (system: string): string[] =>
    settings.flatMap(([path]) => (path.startsWith(`services.${system}.`) ? path.split(".").at(-1)! : []));
  const lines = [
    "# A starting point: the rates, sizes and times are assumptions. Replace them with your own.",
    "lightcone: 2",
    `title: ${formatFlowYaml(`${symptom.title} with ${products.length > 3 ? `${products.length} products` : products.map(({ name }) => name).join(", ")}`)}`,
    `summary: ${formatFlowYaml(`${trigger} ${symptom.description}`)}`,
    "",
    "services:",
    ...components.flatMap(({ product, systems }) => [
      `  # ${product.title}. ${product.summary}`,
      ...Object.keys(systems).flatMap((name) => [
        ...(changesOf(name).length > 0
          ? [`  # Changed from the preset to show the symptom: ${changesOf(name).join(", ")}.`]
          : []),
        ...formatBlock(name, services![name]!),
      ]),
    ]),
    "",
    "# To use recorded traffic: lightcone import traffic.csv --as load --into FILE",
    "clients:",
    ...Object.entries(clients!).flatMap(([name, group]) => formatBlock(name, group)),
    `network: ${formatFlowYaml(network)}`,
    "",
    `# ${trigger}`,
    "# To use your incident's timeline: lightcone import timeline.csv --into FILE",
    template.faults.length === 0 ? "faults: []" : "faults:",
    ...template.faults.map((fault) => `  - ${fill(fault)}`),
    `run: ${formatFlowYaml(run)}`,
    "",
    "# The run is valid if it shows the symptom. Once you have added a fix, it is invalid.",
    "claims:",
    `  - description: ${symptom.description}`,
    `    expect: ${symptom.expect}`,
    "checks: []",
    `metrics: ${formatFlowYaml(symptom.metrics)}`,
    ...(symptom.series
      ? ["view:", `  figure: ${formatFlowYaml({ kind: "time-series", series: symptom.series })}`]
      : []),
  ];
  return { text: `${lines.join("\n")}\n`, trigger };
}

function settingsOf(
  component: Component,
  settings: Trigger["settings"] = {},
): (readonly [string, unknown])[] {
  const { fill, fillData } = placeholdersOf(component);
  return Object.entries(settings).map(([path, value]) => [fill(path), fillData(value)]);
}

/** Returns functions that replace the placeholders of a trigger in a string, and in plain data. */
function placeholdersOf({ name, next, systems }: Component): {
  fill: (text: string) => string;
  fillData: <T>(data: T) => T;
} {
  const [own, ...others] = Object.entries(systems);
  const count = Number(own![1]["nodes"] ?? 1);
  const peers = Array.from({ length: count - 1 }, (_, at) => `${name}${at + 2}`);
  const fill = (text: string): string =>
    text
      .replaceAll("$others", formatFlowYaml([...peers, ...others.map(([system]) => system)]))
      .replaceAll("$next", next)
      .replaceAll("$", name);
  return {
    fill,
    fillData: (data) => (data === undefined ? data : (JSON.parse(fill(JSON.stringify(data))) as typeof data)),
  };
}

function formatBlock(name: string, data: Data): string[] {
  const lines = Object.entries(data).flatMap(([key, value]) =>
    key === "options" && isRecord(value)
      ? [
          "    options:",
          ...Object.entries(value).map(([option, one]) => `      ${option}: ${formatFlowYaml(one)}`),
        ]
      : `    ${key}: ${formatFlowYaml(value)}`,
  );
  return [`  ${name}:`, ...lines];
}
