import { existsSync } from "node:fs";
import { join, posix } from "node:path";
import { importsOf, violation, type Import, type Module, type Violation } from "./modules.ts";

/** The imports that a layer may have. All others are forbidden. */
interface Layer {
  readonly layers: readonly string[];
  /** Layers from which it may import only types. */
  readonly types?: readonly string[];
  /** Package names, or prefixes that end in `/` or `-`. `any` is for front ends and workers. */
  readonly packages: readonly string[] | "any";
}

const programs = ["protocols", "services", "controllers", "workloads"];
const belowScenario = [
  "base",
  "history",
  "kernel",
  "runtime",
  "metrics",
  "rpc",
  "storage",
  "schemas",
  "transport",
  ...programs,
  "checkers",
];
const belowFrontEnds = [
  ...belowScenario,
  "checkers/report",
  "scenario",
  "experiments",
  "session",
  "importers",
  "reports",
];

/** The layers, from the bottom up. `library` includes src/index.ts. */
const table: Record<string, Layer> = {
  base: { layers: [], packages: ["@stdlib/math-base-special-", "damerau-levenshtein"] },
  history: { layers: ["base"], packages: [] },
  kernel: { layers: ["base"], packages: ["seedrandom"] },
  runtime: { layers: ["base", "kernel", "history"], packages: ["zod"] },
  metrics: { layers: ["base", "kernel", "runtime", "history"], packages: [] },
  storage: { layers: ["base", "kernel", "runtime"], packages: ["zod"] },
  schemas: { layers: ["base", "runtime"], packages: ["zod"] },
  transport: { layers: ["base", "runtime"], packages: ["zod"] },
  rpc: { layers: ["base", "runtime"], packages: ["zod"] },
  protocols: { layers: ["base", "runtime", "rpc"], packages: ["zod"] },
  services: { layers: ["base", "runtime", "rpc"], packages: ["zod"] },
  controllers: { layers: ["base", "runtime", "rpc"], packages: ["zod"] },
  workloads: { layers: ["base", "runtime", "rpc", "history"], packages: ["zod"] },
  checkers: { layers: ["base", "history"], packages: [] },
  "checkers/report": { layers: ["base", "history", "checkers"], packages: [] },
  scenario: { layers: belowScenario, packages: ["yaml", "zod"] },
  experiments: {
    layers: ["base", "history", "kernel", "runtime", "checkers", "scenario"],
    packages: ["@stdlib/stats-base-dists-", "d3-dsv", "hyparquet-writer"],
  },
  session: {
    layers: ["base", "history", "kernel", "runtime", "metrics", "scenario", "experiments"],
    packages: ["comlink", "d3-dsv", "zod"],
  },
  importers: {
    layers: ["base", "history", "scenario"],
    packages: ["@stdlib/stats-base-dists-", "csv-parse", "pako", "yaml"],
  },
  reports: {
    layers: ["base", "scenario", "experiments", "session", "importers"],
    packages: ["@dagrejs/dagre", "d3", "marked"],
  },
  workers: {
    layers: ["checkers", "checkers/report", "scenario", "session", "experiments", "importers"],
    packages: "any",
  },
  ui: {
    layers: [
      "base",
      "history",
      "metrics",
      "checkers",
      "checkers/report",
      "experiments",
      "session",
      "importers",
      "reports",
      "workers",
    ],
    types: ["scenario"],
    packages: "any",
  },
  cli: { layers: [...belowFrontEnds, "workers"], packages: "any" },
  library: { layers: belowFrontEnds, packages: ["yaml", "zod"] },
};

/** Layers that must give the same results in every JavaScript engine. */
export const engineLayers: readonly string[] = [
  ...belowScenario,
  "checkers/report",
  "scenario",
  "experiments",
];

/**
 * The tables of old names. They import only each other and `base`, so a front end can use them directly without
 * loading the engine.
 */
const OLD_NAMES = /^src\/scenario\/migrate\/v1-(?:commands|names|params|scenarios|web-app)\.ts$/;

/** Returns the layer of a path relative to the root, or undefined if it has none. */
export function layerOf(path: string): string | undefined {
  if (path === "src/index.ts") return "library";
  const [top, second, third] = path.split("/");
  if (top === "workers") return "workers";
  if (top === "src" && `${second}/${third}` in table) return `${second}/${third}`;
  return top === "src" && second !== undefined && second in table ? second : undefined;
}

/** Returns the imports that the table forbids, and the statements of index files that are not re-exports. */
export function importViolations(root: string, modules: readonly Module[]): Violation[] {
  return modules.flatMap((module) => {
    const layer = layerOf(module.path);
    if (layer === undefined) return [violation(module, 0, "belongs to no layer")];
    const imports = importsOf(module).flatMap((one) => {
      const problem = problemWith(root, module.path, layer, one);
      return problem === undefined ? [] : [violation(module, one.offset, problem)];
    });
    return [...imports, ...indexViolations(module)];
  });
}

function problemWith(
  root: string,
  path: string,
  layer: string,
  { specifier, isType }: Import,
): string | undefined {
  if (!specifier.startsWith(".")) return packageProblem(layer, specifier);
  const target = posix.join(posix.dirname(path), specifier.replace(/\?.*$/, ""));
  if (!existsSync(join(root, target))) return `${specifier} is not a file: spell its extension`;
  if (OLD_NAMES.test(path) && !OLD_NAMES.test(target) && layerOf(target) !== "base")
    return "a table of old names may import only another table or base";
  if (OLD_NAMES.test(target) && ["ui", "cli", "library"].includes(layer)) return undefined;
  const targetLayer = layerOf(target);
  if (targetLayer === layer) return layer === "ui" ? uiProblem(path, target) : undefined;
  if (targetLayer === undefined) return fileProblem(layer, target);
  const { layers, types = [] } = table[layer]!;
  if (types.includes(targetLayer) && !isType) return `${layer} may import only types of ${targetLayer}`;
  if (!types.includes(targetLayer) && !layers.includes(targetLayer))
    return `${layer} may not import ${targetLayer}`;
  const isIndex = target === `src/${targetLayer}/index.ts` || targetLayer === "workers";
  return isIndex ? undefined : `outside of ${targetLayer} only its index.ts may be imported`;
}

/** The folders of `src/ui`, from the bottom up. Files directly in `src/ui` are above all of them. */
const UI_LAYERS = ["shared", "run", "views", "pages"];

function uiProblem(path: string, target: string): string | undefined {
  const [from, to] = [path, target].map((file) => file.split("/")[2]!) as [string, string];
  const rank = (name: string): number => (name.includes(".") ? UI_LAYERS.length : UI_LAYERS.indexOf(name));
  if (rank(from) < 0 || rank(to) < 0) return `ui has only the folders ${UI_LAYERS.join(", ")}`;
  return rank(to) > rank(from) ? `ui/${from} may not import ui/${to}` : undefined;
}

/** Front ends may read the package's name and version, and the example recording. No other file outside the layers may be imported. */
function fileProblem(layer: string, target: string): string | undefined {
  const isAllowed =
    ["package.json", "examples/traces/shop-steady.jsonl.gz"].includes(target) &&
    ["ui", "cli"].includes(layer);
  return isAllowed ? undefined : `${layer} may not import ${target}`;
}

function packageProblem(layer: string, specifier: string): string | undefined {
  const { packages } = table[layer]!;
  const isNode = specifier.startsWith("node:");
  if (packages === "any")
    return isNode && layer === "ui" ? `${layer} may not import ${specifier}` : undefined;
  const isAllowed = packages.some((name) =>
    /[/-]$/.test(name) ? specifier.startsWith(name) : specifier === name || specifier.startsWith(`${name}/`),
  );
  return isAllowed ? undefined : `${layer} may not import ${specifier}`;
}

function indexViolations(module: Module): Violation[] {
  if (!/^src\/([^/]+\/)?index\.ts$/.test(module.path)) return [];
  const others = module.ast.program.body.filter(
    (statement) =>
      statement.type !== "ExportAllDeclaration" &&
      !(statement.type === "ExportNamedDeclaration" && statement.source !== null),
  );
  return others.map(({ start }) => violation(module, start, "an index only exports from its layer's files"));
}
