// Usage: `npm run bench -- [--quick] [--strict] [--baseline REF] [--rows LIST] [NAME…]`
//
// Bundles each bench/NAME.bench.ts like a production build, runs it in its own process, and prints one table. A missed
// target is an error only with `--strict`. See docs/benchmarks.md.
import { fork } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { availableParallelism, constants, cpus, loadavg } from "node:os";
import { join, resolve } from "node:path";
import { Command, InvalidArgumentError } from "commander";
import { build } from "vite";
import {
  buildCliOf,
  buildPageOf,
  compareRows,
  createWorktree,
  findFormerFile,
  installDependencies,
  measureCpuTime,
  resolveCommit,
  viteBuild,
} from "./baseline.js";

const SUFFIX = ".bench.ts";
const SCALE = `scale${SUFFIX}`;
const COLUMN_WIDTHS = [60, 34, 9, 0];
/** Packages that benchmarks load at run time, in addition to the engine's dependencies. */
const TOOLS = ["vite", "playwright-core"];
/** The commit that the benchmarks `playback` and `scale` measure next to the current one. */
const VERSION_0_6 = "6bc81f53";
/** The last commit without replica sets, which the row `static-fleet` of `scale` measures next to the current one. */
const BEFORE_REPLICA_SETS = "8ed93e45";

const known = readdirSync("bench")
  .filter((file) => file.endsWith(SUFFIX))
  .map((file) => file.slice(0, -SUFFIX.length))
  .sort();
const command = new Command("npm run bench --")
  .argument("[names...]", `benchmarks to run (default: all): ${known.join(", ")}`)
  .option("--quick", "do a quarter of the work (a tenth in `scale`)")
  .option("--rows <names>", "run only these comma-separated rows of `scale`")
  .option("--strict", "exit with 1 if a target is missed")
  .option("--baseline <ref>", "also run the benchmarks of this commit, and print ratios to them", parseCommit)
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 3))
  .parse();
const options = command.opts();
const unknown = command.args.filter((name) => !known.includes(name));
if (unknown.length > 0)
  command.error(`error: unknown benchmark ${unknown.join(", ")}; expected: ${known.join(", ")}`);
const files = (command.args.length > 0 ? command.args : known).map((name) => `${name}${SUFFIX}`);
if (options.rows !== undefined && !files.includes(SCALE))
  command.error("error: --rows applies only to the benchmark `scale`");

let running;
// Without these handlers, a signal would skip the "exit" listener that removes the baseline's worktree.
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) {
  process.on(signal, () => {
    running?.kill();
    process.exit(128 + constants.signals[signal]);
  });
}

await bundle(resolve("."), files);
const baseline = options.baseline === undefined ? undefined : await prepareBaseline(options.baseline);
const needsFormer = (file) => files.includes(file) && resolveCommit(VERSION_0_6) !== undefined;
const needsStatic =
  files.includes(SCALE) &&
  options.rows?.split(",").includes("static-fleet") !== false &&
  resolveCommit(BEFORE_REPLICA_SETS) !== undefined;
const flags = [
  ...(options.quick ? ["--quick"] : []),
  ...(needsFormer(`playback${SUFFIX}`) ? [`--former-page=${buildPageOf(VERSION_0_6)}`] : []),
  ...(needsFormer(SCALE) ? [`--former-cli=${buildCliOf(VERSION_0_6)}`] : []),
  ...(needsStatic ? [`--static-cli=${buildCliOf(BEFORE_REPLICA_SETS)}`] : []),
  ...(options.rows === undefined ? [] : [`--rows=${options.rows}`]),
];

const load = loadavg()[0].toFixed(1);
console.log(
  `Node ${process.version}, ${cpus()[0]?.model}, ${availableParallelism()} cores, load ${load} at the start\n`,
);
printLine("met", "benchmark", "median (quartiles)", "target", "compared with, in the same run");
const allRows = [];
for (const file of files) {
  const formerFile = baseline?.files.get(file);
  const baselineRows = formerFile === undefined ? [] : await run(baseline.root, formerFile);
  const rows = await run(".", file);
  printRows(rows, baseline && compareRows(rows, baselineRows, options.baseline));
  allRows.push(...rows);
}
const count = (outcome) => allRows.filter((row) => row.met === outcome).length;
console.log(`\n${count(true)} targets met, ${count(false)} missed`);
if (count(false) > 0 && options.strict) process.exitCode = 1;

function parseCommit(ref) {
  const commit = resolveCommit(ref);
  if (commit !== undefined) return commit;
  throw new InvalidArgumentError(
    "Expected a commit, branch or tag of this repository. In a shallow clone, run `git fetch --unshallow`.",
  );
}

/**
 * Checks out and bundles the baseline. Returns the worktree's path and a map from our benchmark files to the
 * baseline's.
 */
async function prepareBaseline(commit) {
  const root = createWorktree(commit);
  const pairs = files
    .map((file) => [file, findFormerFile(file, commit)])
    .filter(([, former]) => existsSync(join(root, "bench", former)));
  if (pairs.length === 0) command.error(`error: commit ${commit} has none of the selected benchmarks`);
  installDependencies(root);
  await bundle(
    root,
    pairs.map(([, former]) => former),
    [measureCpuTime],
  );
  return { root, files: new Map(pairs) };
}

async function bundle(root, entries, plugins = []) {
  const { dependencies = {} } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  if (entries.includes(SCALE)) viteBuild(root, ["--ssr"]);
  const input = Object.fromEntries(entries.map((file) => [file, join(root, "bench", file)]));
  await build({
    root,
    plugins,
    configFile: false,
    logLevel: "warn",
    ssr: { noExternal: true, external: [...Object.keys(dependencies), ...TOOLS] },
    build: {
      ssr: true,
      outDir: "dist/bench",
      target: "node26",
      copyPublicDir: false,
      rolldownOptions: { input },
    },
  });
}

/** Runs a bundled benchmark and returns its rows. */
async function run(root, file) {
  const rows = [];
  running = fork(resolve(root, `dist/bench/${file}.js`), flags, { cwd: root, execArgv: ["--expose-gc"] });
  running.on("message", (row) => rows.push(row));
  const status = await new Promise((done) => running.on("close", (code, signal) => done(code ?? signal)));
  if (status !== 0) {
    console.error(`${join(root, "bench", file)} exited with ${status}`);
    process.exitCode = 1;
  }
  return rows;
}

function printRows(rows, comparison) {
  for (const [index, { what, ours, target, comparison: peers, met }] of rows.entries()) {
    printLine(met === undefined ? "" : met ? "✓" : "✗", what, ours, target, peers);
    if (comparison !== undefined) printLine("", `  ${comparison.lines[index]}`);
  }
  for (const { what, ours } of comparison?.unmatched ?? [])
    printLine("", `only in ${options.baseline}: ${what}`, ours);
}

function printLine(mark, ...cells) {
  const padded = cells.map((cell, index) => cell.padEnd(COLUMN_WIDTHS[index]));
  console.log(`${mark.padEnd(3)} ${padded.join("  ")}`.trimEnd());
}
