/**
 * Measures the targets for production scale through the CLI, next to the CLI of version 0.6.0 where a target refers to
 * it. See docs/benchmarks.md.
 */
import type { ScaledThresholdResult } from "../src/experiments/index.ts";
import { mkdirSync, rmSync } from "node:fs";
import { BALANCING_ALGORITHMS } from "../src/services/load-balancer/options.ts";
import { isQuick, isServing, measure, scaled } from "./measure.ts";
import { CommandError, measureCommands, type Command, type Cost } from "./models/cli.ts";
import { writeRegisterHistory } from "./models/register-history.ts";
import { formatFigure, reportFailure, reportFigure, reportSpeed } from "./row.ts";

const ROWS: Readonly<Record<string, () => void | Promise<void>>> = {
  "scaled-threshold": scaledThreshold,
  threshold,
  "idle-fleet": idleFleet,
  replicas,
  "replica-sets": replicaSets,
  "static-fleet": staticFleet,
  users,
  sweep,
  keys,
  queued,
  check,
  graph,
  // Last, because it loads the engine, and a child process inherits the peak memory of its parent.
  simjs,
};

const FOLDER = "bench/scenarios/scale";
const formerRoot = flagValue("--former-cli");

const selected = flagValue("--rows")?.split(",") ?? Object.keys(ROWS);
const unknown = selected.filter((name) => !Object.hasOwn(ROWS, name));
if (unknown.length > 0) {
  console.error(`error: unknown row ${unknown.join(", ")}; expected: ${Object.keys(ROWS).join(", ")}`);
  process.exit(3);
}
for (const [name, row] of Object.entries(ROWS))
  if (isServing ? row === simjs : selected.includes(name)) await attempt(name, row);

function scaledThreshold(): void {
  const count = size(500);
  const file = [`${FOLDER}/fleet-storm.yaml`, ...set(`services.api.replicas=${count}`)];
  const vary = ["--vary", `clients.users.rate=${100 * count}/s..${300 * count}/s`];
  const flags = [...file, ...vary, "--condition", "recovered", "--precision", "1.5%", "--scale", "auto"];
  const { search, confirmed, run } = measureCommands({
    search: current("threshold", ...flags),
    confirmed: current("threshold", ...flags, "--confirm"),
    run: current("run", ...file, ...set(`clients.users.rate=${200 * count}/s`)),
  });
  reportRatio("scaled threshold search ÷ one full-size run", "seconds", search, run, 2);
  const { error = Infinity, confirmation } = confirmed.output["scaled"] as ScaledThresholdResult["scaled"];
  const trials = confirmation?.trials.map(({ at, passed, runs }) => `${passed} of ${runs} at ${at}/s`) ?? [];
  reportFigure({
    what: "  stated error, confirmed at full size",
    value: 100 * error,
    unit: "%",
    atMost: 3,
    comparison: `${formatFigure(thresholdOf(confirmed))}/s; full-size runs that recover: ${trials.join(", ")}`,
    comparisonMet: confirmation?.isConfirmed === true,
  });
}

function threshold(): void {
  const flags = ["--vary", "load=50/s..220/s", "--precision", isQuick ? "10%" : "2%"];
  const { now, before } = measureCommands({
    now: current("threshold", "overload/metastable-failure", ...flags, "--condition", "recovered"),
    before: former("boundary", "overload/a-store-loses-its-leader", ...flags, "--until", "comes-back"),
  });
  if (Number.isNaN(thresholdOf(now))) throw new CommandError("the search found no threshold");
  reportSpeedup("threshold of overload/metastable-failure", now, before, 3);
}

/** Returns the threshold that a search found in requests per second, or NaN if it found none. */
function thresholdOf({ output }: Cost): number {
  return Number(output["point"]);
}

function idleFleet(): void {
  const { now, before } = runBothVersions(`${FOLDER}/idle-fleet`, size(600));
  reportSpeedup("one metric next to 1,900 idle replicas", now, before, 5);
  reportRatio("  memory ÷ 0.6.0", "megabytes", now, before, 1 / 7);
}

async function replicas(): Promise<void> {
  const settings = [
    ...BALANCING_ALGORITHMS.map((algorithm) => `algorithm=${algorithm}`),
    "connections.max=1000",
    "shuffleShardSize=4",
  ];
  for (const setting of settings) {
    const what = `request, 10,000 ÷ 10 replicas, ${setting}`;
    const run = (count: number, until: string): Command =>
      current(
        "run",
        `${FOLDER}/replicas.yaml`,
        ...set(`services.gateway.${setting}`, `services.api.replicas=${count}`, `run.until=${until}`),
      );
    await attempt(what, () => {
      // A run of one millisecond measures the setup, which is not a cost per request.
      const { many, manySetup, few, fewSetup } = measureCommands({
        many: run(10_000, `${size(30)}s`),
        manySetup: run(10_000, "1ms"),
        few: run(10, `${size(30)}s`),
        fewSetup: run(10, "1ms"),
      });
      const [manyS, fewS] = [many.seconds - manySetup.seconds, few.seconds - fewSetup.seconds];
      const setup = `${formatCost(manySetup)} and ${formatCost(fewSetup)}`;
      reportFigure({
        what,
        value: manyS > 0 && fewS > 0 ? manyS / fewS : NaN,
        unit: "×",
        atMost: 2.5,
        comparison: `${formatCost(many)} and ${formatCost(few)}; setup ${setup}`,
      });
    });
  }
}

function replicaSets(): void {
  const run = (api: string): Command =>
    current(
      "run",
      `${FOLDER}/growing-fleet.yaml`,
      ...set(
        `run.until=${size(120)}s`,
        `services.api={ concurrency: 200, serviceTime: exponential(50ms), ${api} }`,
      ),
    );
  const autoscale = (perReplica: number): string =>
    `autoscale: { metric: request-rate, target: ${perReplica}/s, interval: ${size(5_000)}ms }`;
  const { growing, fixed, unused, tight } = measureCommands({
    growing: run(`replicas: 10, maxReplicas: 1000, startupTime: 0s..${size(4_000)}ms, ${autoscale(4)}`),
    fixed: run("replicas: 1000"),
    unused: run(`replicas: 10, maxReplicas: 10000, ${autoscale(500)}`),
    tight: run(`replicas: 10, maxReplicas: 10, ${autoscale(500)}`),
  });
  reportRatio("growing from 10 to 1,000 replicas ÷ a static 1,000", "seconds", growing, fixed, 1.5);
  reportRatio("an unused maxReplicas of 10,000 ÷ one of 10", "seconds", unused, tight, 1.1);
  reportRatio("  memory", "megabytes", unused, tight, 1.1);
}

/** Checks that a scenario without a replica set pays nothing for their existence. */
function staticFleet(): void {
  const root = flagValue("--static-cli");
  if (root === undefined)
    throw new CommandError("this clone lacks the commit before replica sets; run `git fetch --unshallow`");
  const args = ["run", "bench/scenarios/service-graph.yaml", ...set(`run.until=${size(300)}s`)];
  const { now, before } = measureCommands({
    now: current(...args),
    before: [`${root}/dist/node/cli.js`, ...args],
  });
  // Quick mode has one round, and so no estimate of the noise.
  const atMost = isQuick ? undefined : 1 + Math.max(now.noise, before.noise);
  reportRatio("a static fleet ÷ the commit before replica sets", "seconds", now, before, atMost);
  const value = Number(now.output["events"]) - Number(before.output["events"]);
  reportFigure({ what: "  additional events", value, unit: "events", atMost: 0 });
}

function users(): void {
  const until = set(`run.until=${size(30)}s`);
  const { closed, open } = measureCommands({
    closed: current("run", `${FOLDER}/closed-loop.yaml`, ...until),
    open: current("run", `${FOLDER}/open-loop.yaml`, ...until),
  });
  reportRatio("100,000 closed-loop users ÷ the same open-loop rate", "seconds", closed, open, 2);
}

function sweep(): void {
  const file = `${FOLDER}/short-run.yaml`;
  const grid = [
    "clients.users.rate=linear(51/s..150/s, 100)",
    `services.api.serviceTime=linear(1ms..20ms, ${size(100)})`,
  ];
  const { cells, seeds } = measureCommands({
    cells: current("sweep", file, "--seeds", "1", ...grid.flatMap((values) => ["--vary", values])),
    seeds: current("sweep", file, "--seeds", String(size(10_000))),
  });
  reportRatio("10,000 sweep cells ÷ 10,000 seeds", "seconds", cells, seeds, 1.5);
}

function keys(): void {
  const run = current("run", `${FOLDER}/keys.yaml`, ...set(`run.until=${size(200)}s`));
  const { million, one } = measureCommands({ million: run, one: [...run, ...set("clients.users.keys=1")] });
  reportRatio("a million keys ÷ one key", "seconds", million, one, 1.3);
  reportRatio("  memory", "megabytes", million, one, 1.2);
}

function queued(): void {
  const { now, before } = runBothVersions(`${FOLDER}/queued`, size(60));
  reportRatio("a million queued requests ÷ 0.6.0", "seconds", now, before, 0.65);
  reportRatio("  memory", "megabytes", now, before, 0.65);
}

function check(): void {
  const file = "dist/bench/histories/registers.jsonl";
  mkdirSync("dist/bench/histories", { recursive: true });
  for (const verdict of ["valid", "invalid"]) {
    writeRegisterHistory(file, size(1_000_000), verdict === "invalid");
    const costs = measureCommands({ now: current("check", file), before: former("check", file) });
    if (Object.values(costs).some(({ output }) => output["verdict"] !== verdict))
      throw new CommandError(`the verdict is not ${verdict}`);
    reportSpeedup(`check of a million register operations, ${verdict}`, costs.now, costs.before, 1.5);
  }
  rmSync(file);
}

function graph(): void {
  const { now, before } = runBothVersions("bench/scenarios/service-graph", size(600));
  reportSpeedup("service graph, 600,000 requests", now, before, 1.2);
}

async function simjs(): Promise<void> {
  const { createGraph, createGraphSimjs } = await import("./models/service-graph.ts");
  const sim = await (await import("./models/simjs.ts")).loadSimjs();
  const units = scaled(20_000);
  const { ours, same, none } = await measure({
    ours: { units, work: createGraph(units, "all") },
    same: { units, work: createGraphSimjs(sim, units, "all") },
    none: { units, work: createGraphSimjs(sim, units, "none") },
  });
  reportSpeed("service graph, warm", "requests/s", ours, undefined, [
    { name: "simjs with the same timeouts", speed: same, atLeast: 2.5 },
    { name: "simjs without timeouts", speed: none },
  ]);
}

/** Reports a row as missed if one of its commands fails. */
async function attempt(what: string, row: () => void | Promise<void>): Promise<void> {
  try {
    await row();
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    reportFailure(what, error.message);
  }
}

/** Returns a tenth of the size in quick mode. */
function size(full: number): number {
  return isQuick ? full / 10 : full;
}

function flagValue(flag: string): string | undefined {
  return process.argv.find((word) => word.startsWith(`${flag}=`))?.slice(flag.length + 1);
}

function set(...settings: string[]): string[] {
  return settings.flatMap((setting) => ["--set", setting]);
}

function current(...args: string[]): Command {
  return ["dist/node/cli.js", ...args];
}

function former(...args: string[]): Command {
  if (formerRoot === undefined)
    throw new CommandError("this clone lacks version 0.6.0; run `git fetch --unshallow`");
  return [`${formerRoot}/dist/node/cli.js`, ...args];
}

/** Runs `NAME.yaml` on this version and `NAME-0.6.0.yaml` on version 0.6.0. */
function runBothVersions(name: string, seconds: number): Record<"now" | "before", Cost> {
  const until = set(`run.until=${seconds}s`);
  return measureCommands({
    now: current("run", `${name}.yaml`, ...until),
    before: former("run", `${name}-0.6.0.yaml`, ...until),
  });
}

function reportSpeedup(what: string, now: Cost, before: Cost, atLeast: number): void {
  const comparison = `${formatCost(now)}; 0.6.0 ${formatCost(before)}`;
  reportFigure({ what, value: before.seconds / now.seconds, unit: "× faster", atLeast, comparison });
}

function reportRatio(
  what: string,
  field: "seconds" | "megabytes",
  one: Cost,
  other: Cost,
  atMost: number | undefined,
): void {
  const comparison = field === "seconds" ? `${formatCost(one)} and ${formatCost(other)}` : "";
  reportFigure({ what, value: one[field] / other[field], unit: "×", atMost, comparison });
}

function formatCost({ seconds, megabytes }: Cost): string {
  return `${formatFigure(seconds)} s, ${Math.round(megabytes)} MB`;
}
