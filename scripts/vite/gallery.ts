import { readdirSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import type { Plugin } from "vite";
import { parse } from "yaml";

type Fields = Record<string, unknown>;

const INDEX_MODULE = "virtual:gallery";
const DETAILS_MODULE = "virtual:gallery-details";
const FILES_MODULE = "virtual:gallery-files";
const DOCUMENT_QUERY = "?document";
/** Must match the default of `seed` in the scenario schema. */
const DEFAULT_SEED = "1";

/**
 * Provides the contents of `scenarios/` and `courses/` as modules, which are typed in `src/ui/gallery.d.ts`:
 *
 * - `virtual:gallery` is a small index with the fields that are needed to open a scenario.
 * - `virtual:gallery-files` has lazy loaders for scenarios and lessons.
 * - `virtual:gallery-details` has the remaining metadata and the courses. Opening a scenario does not need it.
 * - `FILE.yaml?document` has a scenario's text and its parsed data, so that opening it requires no YAML parser.
 *
 * Scenarios are validated by the tests and when they are opened in the development server, not here.
 */
export function gallery(): Plugin {
  return {
    name: "lightcone:gallery",
    resolveId: (source) =>
      [INDEX_MODULE, FILES_MODULE, DETAILS_MODULE].includes(source) ? `\0${source}` : undefined,
    load(id) {
      if (id.endsWith(`.yaml${DOCUMENT_QUERY}`)) return documentModule(id.slice(0, -DOCUMENT_QUERY.length));
      if (id === `\0${FILES_MODULE}`) return FILE_LOADERS;
      if (id !== `\0${INDEX_MODULE}` && id !== `\0${DETAILS_MODULE}`) return undefined;
      const scenarios = listYamlFiles("scenarios");
      const courses = listYamlFiles("courses");
      for (const file of [...scenarios, ...courses]) this.addWatchFile(resolve(file));
      return id === `\0${INDEX_MODULE}` ? indexModule(scenarios) : detailsModule(scenarios, courses);
    },
  };
}

const FILE_LOADERS = `
  const documents = import.meta.glob("/scenarios/**/*.yaml", { query: "${DOCUMENT_QUERY}" });
  const lessons = import.meta.glob("/scenarios/**/*.md", { query: "?raw", import: "default" });
  export const readGalleryScenario = (file) => documents["/scenarios/" + file]?.();
  export const readGalleryLesson = (file) => lessons["/scenarios/" + file]?.();
`;

function documentModule(file: string): string {
  const text = readFileSync(file, "utf8");
  return `export const text = ${JSON.stringify(text)}; export const data = ${JSON.stringify(parseCached(text))};`;
}

/** The index is part of the first load, so it is compact. The generated code restores what `indexEntry` omits. */
function indexModule(scenarios: readonly string[]): string {
  const byTopic = Map.groupBy(scenarios, (file) => nameOf(file).split("/")[0]!);
  const topics = Array.from(byTopic, ([topic, files]) => [topic, files.map(indexEntry)]);
  return `
    export const gallery = ${JSON.stringify(topics)}.flatMap(([topic, entries]) =>
      entries.map(([baseName, title, { lesson = "./" + baseName + ".md", ...fields } = {}]) => {
        const name = topic + "/" + baseName;
        return { name, file: name + ".yaml", title, concept: topic, seed: "${DEFAULT_SEED}", lesson: lesson ?? undefined, ...fields };
      }),
    );
  `;
}

function detailsModule(scenarios: readonly string[], courses: readonly string[]): string {
  const details = Object.fromEntries(scenarios.map((file) => [nameOf(file), detailsEntry(file)]));
  const parsedCourses = courses.map((file) => ({ name: nameOf(file), ...readYaml(file) }));
  return `
    export const details = ${JSON.stringify(details)};
    export const courses = ${JSON.stringify(parsedCourses)};
  `;
}

/** Returns a scenario's base name, its title, and the fields that differ from their defaults. `lesson: null` means none. */
function indexEntry(file: string): unknown[] {
  const [topic, baseName] = nameOf(file).split("/");
  const { title, concept, lesson = null, seed } = readYaml(file);
  const seedText = typeof seed === "number" || typeof seed === "string" ? String(seed) : DEFAULT_SEED;
  const fields = {
    concept: concept === topic ? undefined : concept,
    // An outage's lesson is generated from its entry in the catalog.
    lesson: topic === "outages" || lesson === `./${baseName}.md` ? undefined : lesson,
    seed: seedText === DEFAULT_SEED ? undefined : seedText,
  };
  return Object.values(fields).every((value) => value === undefined)
    ? [baseName, title]
    : [baseName, title, fields];
}

function detailsEntry(file: string): Fields {
  const { summary, keywords, next, predict, cluster, services, run } = readYaml(file);
  const { program, nodes = 3 } = asFields(cluster);
  return {
    summary,
    keywords,
    next,
    predict,
    program,
    ...(services === undefined
      ? { nodes: Array.isArray(nodes) ? nodes.length : nodes }
      : { systems: Object.keys(asFields(services)).length }),
    until: asFields(run)["until"],
    experiments: experimentsFor(readYaml(file)),
  };
}

/** Lists the experiments that the Analyze page offers for a lesson. A test compares them with what the engine accepts. */
function experimentsFor({
  lesson,
  pair,
  params,
  faults,
  workload,
  clients,
  cluster,
  checks,
  services,
  nemesis,
  controllers,
}: Fields): string[] | undefined {
  // An experiment would run only the first side of a pair.
  if (lesson === undefined || pair !== undefined) return undefined;
  const paramCount = Object.keys(asFields(params)).length;
  const hasRate = [workload, ...Object.values(asFields(clients))].some(
    (group) => typeof asFields(group)["rate"] === "string",
  );
  const hasFault = Array.isArray(faults) && faults.some((fault) => asFields(fault)["disabled"] !== true);
  const hasTimedRule = Object.values(asFields(controllers)).some((rule) => "at" in asFields(rule));
  const hasChecks = cluster !== undefined && Array.isArray(checks) && checks.length > 0;
  const hasConstantLoad =
    hasRate &&
    Object.values(asFields(clients)).every((group) => {
      const { rate, from, until, script, maxOperations } = asFields(group);
      return typeof rate === "string" && (from ?? until ?? script ?? maxOperations) === undefined;
    });
  // An invariant's name starts with that of its program, as in `raft/election-safety`.
  const hasInvariants =
    hasChecks && JSON.stringify(checks).includes(`"${String(asFields(cluster)["program"])}/`);
  const applies = {
    sweep: paramCount > 0,
    sensitivity: paramCount > 1,
    threshold: hasRate && hasFault,
    "rare-event":
      services !== undefined && hasConstantLoad && !hasFault && !hasTimedRule && nemesis === undefined,
    fuzz: hasChecks,
    "model-check": hasInvariants && services === undefined,
    models:
      hasChecks &&
      workload !== undefined &&
      /linearizable|serializable|causal|convergence/.test(JSON.stringify(checks)),
  };
  return Object.entries(applies).flatMap(([name, isOffered]) => (isOffered ? [name] : []));
}

/** Returns the sorted paths of all YAML files in a folder and its subfolders, with forward slashes. */
export function listYamlFiles(folder: string): string[] {
  return readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".yaml"))
    .map((file) => `${folder}/${file.replaceAll("\\", "/")}`)
    .sort();
}

/** Returns `consensus/split-vote` for `scenarios/consensus/split-vote.yaml`. */
export function nameOf(file: string): string {
  return file.slice(file.indexOf("/") + 1, -".yaml".length);
}

export function readYaml(file: string): Fields {
  return asFields(parseCached(readFileSync(file, "utf8")));
}

/** Keyed by text rather than by path, so that the dev server sees edits. */
const parseCache = new Map<string, unknown>();

function parseCached(text: string): unknown {
  if (!parseCache.has(text)) parseCache.set(text, parse(text));
  return parseCache.get(text);
}

function asFields(value: unknown): Fields {
  return typeof value === "object" && value !== null ? (value as Fields) : {};
}
