import { chmodSync, existsSync, readdirSync, readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { dirname, resolve } from "node:path";
import react from "@vitejs/plugin-react";
import { build, defineConfig, type Plugin, type PluginOption, type UserConfig } from "vite";
import { VitePWA, type ManifestOptions } from "vite-plugin-pwa";
import { viteSingleFile } from "vite-plugin-singlefile";
import type { TestProjectConfiguration } from "vitest/config";
import { parse } from "yaml";
import manifest from "./package.json" with { type: "json" };
import { nativeEngine, nativeModules } from "./test/native-engine.ts";

const separate = ["architecture", "cli", "scenarios", "validation", "browser", "package"].map(
  (name) => `test/${name}/**`,
);

/**
 * Time limits end a test that hangs; they measure nothing, and a machine that is busy with others needs many times the
 * usual. Speed is measured by `npm run bench`.
 */
const limits = { testTimeout: 120_000, hookTimeout: 300_000 };

/** Files of one worker share its modules: most of a small test's time went into loading the engine again. */
const shared = {
  ...limits,
  isolate: false,
  // Most runs of a test are over before much inlining has paid: compiling it took a third of the scenarios' processor time.
  execArgv: ["--max-inlined-bytecode-size-cumulative=100"],
  setupFiles: "test/clean-up.ts",
  server: { deps: { external: [nativeModules] } },
};
/** Of the projects that run the engine. */
const engine = { extends: true as const, plugins: [nativeEngine()] };

const testProjects: TestProjectConfiguration[] = [
  { ...engine, test: { ...shared, name: "architecture", include: ["test/architecture/**/*.test.ts"] } },
  {
    ...engine,
    test: { ...shared, name: "unit", include: ["test/**/*.test.{ts,tsx}"], exclude: separate },
  },
  {
    ...engine,
    test: {
      ...shared,
      name: "cli",
      include: ["test/cli/**/*.test.ts"],
      // A process with two threads loads the engine three times, which takes a minute where many others compute.
      testTimeout: 600_000,
      alias: { tinypool: resolve("test/cli/same-thread.ts") },
      globalSetup: "test/cli/build-command.ts",
    },
  },
  {
    ...engine,
    test: { ...shared, name: "scenarios", include: ["test/scenarios/**/*.test.ts"], testTimeout: 600_000 },
  },
  {
    ...engine,
    test: { ...shared, name: "validation", include: ["test/validation/**/*.test.ts"], testTimeout: 600_000 },
  },
  {
    ...engine,
    test: {
      ...shared,
      name: "browser",
      include: ["test/browser/**/*.test.ts"],
      globalSetup: "test/browser/page-server.ts",
      // Several waits of `LONGEST_WAIT_MS`.
      testTimeout: 600_000,
      hookTimeout: 600_000,
    },
  },
  {
    extends: true,
    test: { ...limits, name: "package", include: ["test/package/**/*.test.ts"], testTimeout: 600_000 },
  },
];

// `vite build` makes the page, `vite build --mode one-file` the page as a single file, `vite build --mode complete` the
// page with that file beside it, and `vite build --ssr` what Node runs.
export default defineConfig(({ isSsrBuild, mode }) => ({
  ...(isSsrBuild ? nodeBuild() : mode === "one-file" ? oneFileBuild() : pageBuild(mode)),
  // Frames without an origin may show what `npm start` serves, as that of any common host.
  preview: { cors: true },
  // Vitest would leave one core free, which is every second one of a small machine.
  test: { projects: testProjects, maxWorkers: availableParallelism() },
}));

const comments = { legal: false };
/** The report's page is built within each build, and takes its time. */
const checks = { pluginTimings: false };

const workerPlugins = (): Plugin[] => [engineOnDemand()];

/** What is loaded at once is one file, which compresses better than many and comes in one go. */
const first = { name: "first", tags: ["$initial" as const] };

/**
 * In a worker that file is beside the one that it is started from: WebKit runs the latter again, as another module, for
 * whatever is loaded later and imports from it.
 */
const firstOfWorker = { ...first, test: /^(?!.*\.worker\.ts)/, includeDependenciesRecursively: false };

/** Plain functions, and files that do nothing but declare: what page and workers do not use of them stays away. */
const treeshake = {
  moduleSideEffects: (id: string): boolean =>
    !/\/node_modules\/(@stdlib|yaml|zod)\/|\/src\/(?!ui\/)/.test(id),
};

/**
 * Static files that work under any path. What the first picture needs is one file, which compresses better than many;
 * React, which changes rarely, is kept apart.
 */
function pageBuild(mode: string): UserConfig {
  return {
    base: "./",
    plugins: [react(), gallery(), report(), offline(), mode === "complete" && fileBeside()],
    worker: {
      format: "es",
      plugins: workerPlugins,
      rolldownOptions: { treeshake, output: { comments, codeSplitting: { groups: [firstOfWorker] } } },
    },
    build: {
      outDir: "dist/page",
      target: "es2022",
      // What loads a part of the page has been loaded itself; Firefox calls it an error to preload that again.
      // The first load preloads two files: a browser that cannot do that fetches them a moment later.
      modulePreload: {
        polyfill: false,
        resolveDependencies: (_, deps) => deps.filter((dep) => !/\/index-[^/]+\.js$/.test(dep)),
      },
      rolldownOptions: {
        checks,
        treeshake,
        output: {
          codeSplitting: {
            groups: [{ name: "react", test: /node_modules\/(react|react-dom|scheduler)\// }, first],
          },
        },
      },
    },
  };
}

const FILE = "lightcone.html";

/**
 * The page as one HTML file, which runs where it lies, without a server: a browser fetches nothing for such a page,
 * imports nothing, and starts no worker but from a text that the page has.
 */
function oneFileBuild(): UserConfig {
  return {
    plugins: [react(), gallery(), report(), allInside(), viteSingleFile({ outputFileName: FILE })],
    worker: { format: "iife", plugins: workerPlugins, rolldownOptions: { treeshake, output: { comments } } },
    build: {
      outDir: "dist",
      emptyOutDir: false,
      copyPublicDir: false,
      reportCompressedSize: false,
      target: "es2022",
      modulePreload: false,
      rolldownOptions: { checks, treeshake, output: { comments } },
    },
  };
}

/** The page offers the file for download. */
function fileBeside(): Plugin {
  return {
    name: "lightcone:file-beside",
    generateBundle() {
      this.emitFile({ type: "asset", fileName: FILE, source: readFileSync(`dist/${FILE}`) });
    },
  };
}

/** What the page would ask for by its address is in the page itself. */
function allInside(): Plugin {
  return {
    name: "lightcone:all-inside",
    enforce: "pre",
    resolveId: {
      filter: { id: /\?worker&url$/ },
      handler(source, importer) {
        return this.resolve(`${source}&inline`, importer);
      },
    },
    transform: {
      filter: { id: /\/src\/ui\/editor\/format\.ts$/ },
      handler(code) {
        const schema: unknown = JSON.parse(readFileSync("public/scenario.schema.json", "utf8"));
        const address = JSON.stringify(addressHolding("application/json", JSON.stringify(schema)));
        return { code: code.replace('"scenario.schema.json"', () => address), map: null };
      },
    },
    transformIndexHtml: {
      order: "pre",
      handler(html) {
        const icon = addressHolding("image/svg+xml", readFileSync("public/icon.svg", "utf8"));
        return html
          .replaceAll(/<link\s+rel="preload"[^>]*>/g, "")
          .replace("./icon.svg", icon.replaceAll('"', "&quot;"));
      },
    },
  };
}

function addressHolding(type: string, text: string): string {
  return `data:${type},${text.replaceAll("%", "%25").replaceAll("#", "%23")}`;
}

/**
 * The engine of an open run begins with what the first picture needs: beside a file may stand another,
 * `registry.on-demand.ts` beside `registry.ts`, which exports the same, has less, and loads the other. Everybody else, all of Node above all, has everything at once.
 */
function engineOnDemand(): Plugin {
  let isEngine = false;
  return {
    name: "lightcone:engine-on-demand",
    enforce: "pre",
    buildStart({ input }) {
      isEngine = Object.values(input).some((file) => file.endsWith("/session.worker.ts"));
    },
    resolveId(source, importer) {
      if (!isEngine || importer === undefined || !source.startsWith(".")) return undefined;
      const file = resolve(dirname(importer), source).replace(/\.ts$/, ".on-demand.ts");
      return file !== importer && existsSync(file) ? file : undefined;
    },
  };
}

/**
 * After the first visit everything that the page may ever load is in the browser: workers, what is loaded on
 * demand, scenarios, lessons and fonts. All addresses are relative to the service worker's own, so that the folder
 * works anywhere. `src/ui/offline` registers it; a newer version waits until the page asks for it.
 */
function offline(): PluginOption {
  return VitePWA({
    strategies: "generateSW",
    registerType: "prompt",
    injectRegister: false,
    includeAssets: [],
    manifest: webManifest(),
    workbox: {
      globPatterns: ["**/*.{js,css,html,json,woff2}"],
      globIgnores: [FILE],
      maximumFileSizeToCacheInBytes: 8_000_000,
      // The page itself, whatever stands after `?`; other files beside it are none of its business.
      navigateFallback: null,
      ignoreURLParametersMatching: [/./],
      cleanupOutdatedCaches: true,
      // The first visit's page is served by it at once; later ones are not taken over while they run (`registerType`).
      clientsClaim: true,
      inlineWorkboxRuntime: true,
    },
  });
}

/** What an installed Lightcone is called and looks like. */
function webManifest(): Partial<ManifestOptions> {
  return {
    name: "Lightcone",
    short_name: "Lightcone",
    description: manifest.description,
    start_url: "./",
    scope: "./",
    display: "standalone",
    background_color: "#fcfbf8",
    theme_color: "#fcfbf8",
    icons: [
      { src: "icon.svg", sizes: "any", type: "image/svg+xml" },
      { src: "icon-192.png", sizes: "192x192", type: "image/png" },
      { src: "icon-512.png", sizes: "512x512", type: "image/png" },
      { src: "icon-maskable-512.png", sizes: "512x512", type: "image/png", purpose: "maskable" },
    ],
  };
}

/** Packages that load files of their own at run time. */
const unbundled = ["bullmq", "ioredis", "tinypool"];

/**
 * The command line, the library and Node's workers. All but a few packages is bundled, above all the deterministic math and the random
 * generator, so that an installed Lightcone computes the very same bits as this checkout. It also starts in half the time.
 */
function nodeBuild(): UserConfig {
  return {
    plugins: [gallery(), report(), executable("dist/node/cli.js")],
    ssr: { noExternal: true, external: unbundled },
    build: {
      ssr: true,
      outDir: "dist/node",
      target: "node20",
      copyPublicDir: false,
      rolldownOptions: {
        checks,
        input: {
          cli: "src/cli/main.ts",
          tasks: "src/cli/tasks/entry.ts",
          lightcone: "src/index.ts",
          ...nodeWorkers(),
        },
        // Modules find workers and scenarios relative to themselves, so all files are in one folder.
        output: { entryFileNames: "[name].js", chunkFileNames: "[name]-[hash].js" },
      },
    },
  };
}

/** npm makes an installed command executable; a checkout has only what the build writes. */
function executable(file: string): Plugin {
  return {
    name: "lightcone:executable",
    closeBundle() {
      if (existsSync(file)) chmodSync(file, 0o755);
    },
  };
}

/** `workers/sweep.node.ts` becomes `dist/node/sweep.js`, beside the command that starts it. */
function nodeWorkers(): Record<string, string> {
  const files = filesUnder("workers").filter((file) => file.endsWith(".node.ts"));
  return Object.fromEntries(files.map((file) => [file.slice("workers/".length, -".node.ts".length), file]));
}

/**
 * `virtual:report` (typed in `src/ui/report.d.ts`) is the page that shows judged histories by itself, as one HTML file without any: page and
 * command line put them in.
 */
function report(): Plugin {
  return {
    name: "lightcone:report",
    resolveId: { filter: { id: /^virtual:report$/ }, handler: (source) => `\0${source}` },
    load: {
      filter: { id: /^\0virtual:report$/ },
      handler: async () => `export default ${JSON.stringify(await buildReport())};`,
    },
  };
}

async function buildReport(): Promise<string> {
  const root = resolve("src/ui/report");
  const built = await build({
    configFile: false,
    root,
    logLevel: "warn",
    plugins: [react(), viteSingleFile()],
    build: {
      write: false,
      target: "es2022",
      modulePreload: false,
      reportCompressedSize: false,
      rolldownOptions: { checks, input: resolve(root, "report.html"), treeshake, output: { comments } },
    },
  });
  const files = [built].flat().flatMap((one) => ("output" in one ? one.output : []));
  const page = files.find(({ fileName }) => fileName.endsWith(".html"));
  if (page?.type !== "asset") throw new Error("the report's page was not built");
  return String(page.source);
}

/**
 * `virtual:gallery` (typed in `src/ui/gallery.d.ts`) is the list of `scenarios/`: as much of the head of each document
 * as is needed to open one. `virtual:gallery-details` is loaded when one is opened, or the gallery is: the rest of the
 * heads, and the texts, each fetched when asked for. `?document` is a document's text with its plain data: what opens it needs no
 * parser.
 */
function gallery(): Plugin {
  const list = "virtual:gallery";
  const details = "virtual:gallery-details";
  return {
    name: "lightcone:gallery",
    resolveId: (source) => (source === list || source === details ? `\0${source}` : undefined),
    load(loaded) {
      if (loaded.endsWith(".yaml?document")) return readDocument(loaded.slice(0, -"?document".length));
      if (loaded !== `\0${list}` && loaded !== `\0${details}`) return undefined;
      const documents = filesUnder("scenarios").filter((file) => file.endsWith(".yaml"));
      for (const file of [...documents, ...filesUnder("courses")]) this.addWatchFile(resolve(file));
      if (loaded === `\0${list}`)
        return `export const gallery = ${JSON.stringify(documents.map(galleryHead))}.map(${expandHead});`;
      return `
        const documents = import.meta.glob("/scenarios/**/*.yaml", { query: "?document" });
        const lessons = import.meta.glob("/scenarios/**/*.md", { query: "?raw", import: "default" });
        export const details = ${JSON.stringify(Object.fromEntries(documents.map(galleryDetails)))};
        export const paths = ${JSON.stringify(filesUnder("courses").map(lessonPath))};
        export const readGalleryDocument = (file) => documents["/scenarios/" + file]?.();
        export const readGalleryLesson = (file) => lessons["/scenarios/" + file]?.();
      `;
    },
  };
}

function readDocument(file: string): string {
  const written = readFileSync(file, "utf8");
  return `export const text = ${JSON.stringify(written)}; export const data = ${JSON.stringify(parseOnce(written))};`;
}

/** The seed of a document that does not specify one, as in the document schema. */
const DEFAULT_SEED = "1";

/** What the page must know of every document; each is checked where it is opened. */
function galleryHead(file: string): Record<string, unknown> {
  const name = scenarioName(file);
  const head = headOf(file);
  const seed =
    typeof head["seed"] === "number" || typeof head["seed"] === "string"
      ? String(head["seed"])
      : DEFAULT_SEED;
  const [topic, ownName] = name.split("/");
  const { concept, lesson, ...words } = wordsOf(head, ["title", "concept", "lesson", "view"]);
  return {
    name,
    ...words,
    ...(concept === topic ? {} : { concept }),
    ...(lesson === undefined ? {} : { lesson: lesson === `./${ownName}.md` ? 1 : lesson }),
    ...(seed === DEFAULT_SEED ? {} : { seed }),
  };
}

/** The page puts back what follows from a document's name and is left out of the list. */
const expandHead = `(head) => {
  const [topic, name] = head.name.split("/");
  const lesson = head.lesson === 1 ? "./" + name + ".md" : head.lesson;
  return { file: head.name + ".yaml", concept: topic, seed: "${DEFAULT_SEED}", ...head, lesson };
}`;

/** What a gallery shows of a document without opening it, and what its lesson asks. */
function galleryDetails(file: string): [name: string, details: Record<string, unknown>] {
  const head = headOf(file);
  const cluster = asRecord(head["cluster"]);
  const { nodes = 3 } = cluster;
  const faults: unknown[] = Array.isArray(head["faults"]) ? head["faults"] : [];
  const times = faults.map((fault) => asRecord(fault)["at"]);
  const details = {
    ...wordsOf(head, ["summary", "also", "next", "predict"]),
    program: cluster["program"],
    ...(head["services"] === undefined
      ? { nodes: Array.isArray(nodes) ? nodes.length : nodes }
      : { systems: Object.keys(asRecord(head["services"])).length }),
    until: asRecord(head["run"])["until"],
    firstFault: times.find((at) => typeof at === "string"),
  };
  return [scenarioName(file), details];
}

/** `courses/start-here.yaml`: lessons in an order, each with the reason why it comes after the one before. */
function lessonPath(file: string): Record<string, unknown> {
  return { name: file.slice("courses/".length, -".yaml".length), ...headOf(file) };
}

function scenarioName(file: string): string {
  return file.slice("scenarios/".length, -".yaml".length);
}

function headOf(file: string): Record<string, unknown> {
  return asRecord(parseOnce(readFileSync(file, "utf8")));
}

const parsed = new Map<string, unknown>();

/** The data of a YAML text. List, details and document each ask for it. */
function parseOnce(yaml: string): unknown {
  if (!parsed.has(yaml)) parsed.set(yaml, parse(yaml));
  return parsed.get(yaml);
}

function wordsOf(head: Record<string, unknown>, keys: readonly string[]): Record<string, unknown> {
  return Object.fromEntries(keys.filter((key) => head[key] !== undefined).map((key) => [key, head[key]]));
}

function asRecord(value: unknown): Record<string, unknown> {
  return typeof value === "object" && value !== null ? (value as Record<string, unknown>) : {};
}

/** All files below a folder, sorted; none when there is no such folder. Paths use slashes. */
function filesUnder(folder: string): string[] {
  if (!existsSync(folder)) return [];
  const files = readdirSync(folder, { recursive: true, encoding: "utf8" });
  return files.map((file) => `${folder}/${file.replaceAll("\\", "/")}`).sort();
}
