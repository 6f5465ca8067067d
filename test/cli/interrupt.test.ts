import { execFileSync } from "node:child_process";
import { closeSync, openSync, readFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { parquetReadObjects } from "hyparquet";
import { beforeAll, expect, it } from "vitest";
import type { RunResult } from "../../src/scenario/index.ts";
import { GRACE_MS } from "../../src/cli/cancellation.ts";
import { ROWS_PER_BATCH } from "../../src/experiments/index.ts";
import { small } from "./scenarios.ts";
import { createCliSandbox } from "./command.ts";

const { interrupt, run, runAfter, runAlone, write, files, path } = createCliSandbox();

/** Without a signal, no command on this scenario would finish within the test timeout. */
beforeAll(() => {
  write(
    "endless.yaml",
    `lightcone: 2
title: Endless
services: { s: { serviceTime: exponential(1ms) } }
clients: { users: { calls: s, rate: 800/s, policy: {} } }
run: { until: 1000h, limits: { events: 2000000000, memory: 100GB } }
metrics: [latency p99]
`,
  );
});

/**
 * Returns a script that sends `signal` between two slices of a run, once the run is longer than the prefix that an
 * export falls back to.
 */
function signalDuringRun(signal = "SIGINT", afterSlices = 30): string {
  return `
    import timers from "node:timers/promises";
    import { syncBuiltinESMExports } from "node:module";
    const original = timers.setImmediate;
    // Slices and replays also end by wall time, so the clock is stopped.
    performance.now = () => 0;
    let slices = 0;
    timers.setImmediate = () => {
      if (new Error().stack.includes("at complete") && ++slices === ${afterSlices}) process.kill(process.pid, "${signal}");
      return original();
    };
    syncBuiltinESMExports();`;
}

/**
 * Returns a script that sends `signal` after a task has published `count` partial results. The task then never
 * finishes.
 */
function signalAfterUpdates(count: number, signal: string): string {
  return `
    import { isMainThread, MessagePort } from "node:worker_threads";
    const original = MessagePort.prototype.postMessage;
    let updates = 0;
    if (!isMainThread) MessagePort.prototype.postMessage = function (...args) {
      original.apply(this, args);
      if (!new Error().stack.split("\\n")[2].includes("/tasks.js") || ++updates < ${count}) return;
      process.kill(process.pid, "${signal}");
      for (;;);
    };`;
}

/** A script that aborts every evaluation of the whole run, so that the result falls back to its totals. */
const INTERRUPT_EVALUATION = `
    import { Script } from "node:vm";
    const runInContext = Script.prototype.runInContext;
    Script.prototype.runInContext = function (...args) {
      if (!/at (async )?evaluate /.test(new Error().stack)) return runInContext.apply(this, args);
      throw Object.assign(new Error(), { code: "ERR_SCRIPT_EXECUTION_INTERRUPTED" });
    };`;

/** A script that lifts the time limit of an evaluation after a signal, so that the result does not depend on the machine's speed. */
const UNLIMITED_EVALUATION = `
    import { Script } from "node:vm";
    const runInContext = Script.prototype.runInContext;
    Script.prototype.runInContext = function (context, { timeout, ...options }) {
      return runInContext.call(this, context, options);
    };`;

it.each(["SIGINT", "SIGTERM", "SIGHUP"])("run keeps its metrics after %s", (signal) => {
  const { code, out } = runAfter(
    signalDuringRun(signal) + UNLIMITED_EVALUATION,
    "run",
    "endless.yaml",
    "--json",
  );
  expect(code).toBe(2);
  const result = JSON.parse(out) as { metrics: Record<string, number> };
  expect(result).toMatchObject({ verdict: "unknown", exceededLimit: "interrupted" });
  expect(result.metrics["latency p99"]).toBeGreaterThan(1);
});

it("run reports the totals of all events if it has no time to evaluate them", () => {
  const args = [
    "run",
    "endless.yaml",
    "--set",
    "run.until=3s",
    "--set",
    "clients.users.policy.timeout=1h",
    "--json",
  ];
  const { events, fingerprint, operations } = JSON.parse(runAfter("", ...args).out) as RunResult;
  const { code, out } = runAfter(INTERRUPT_EVALUATION, ...args);
  expect(events).toBeGreaterThan(5000);
  expect([code, JSON.parse(out)]).toMatchObject([
    2,
    {
      events,
      fingerprint,
      operations,
      metrics: { "latency p99": null },
      whyUnknown: { "latency p99": "not evaluated after the interruption" },
      untriggered: [],
    },
  ]);
});

it("run does not limit the invariants to a time if only the evaluation was interrupted", () => {
  const { out } = runAfter(INTERRUPT_EVALUATION, "run", "consensus/leader-partition");
  expect(out).toContain("raft/election-safety: it held after every event");
});

it.each([
  ["stops", signalDuringRun()],
  ["reports its totals", signalDuringRun() + INTERRUPT_EVALUATION],
])("run %s within a few samples if it has many mostly idle clients", (_name, script) => {
  // Every 100 ms, a sample measures 500 clients. The first 4,000 events span several minutes.
  const settings = ["--set", "clients.users.count=500", "--set", "clients.users.rate=2/s"];
  const { out } = runAfter(script, "run", "endless.yaml", ...settings, "--json");
  const result = JSON.parse(out) as { virtualTimeUs: number };
  expect(result).toMatchObject({ exceededLimit: "interrupted" });
  expect(result.virtualTimeUs).toBeLessThan(10_000_000);
});

it.each([
  ["a signal", signalDuringRun("SIGINT", 1), [], "interrupted"],
  ["the end of --time-limit", "", ["--time-limit", "1us"], "wall time"],
])("run notices %s within two samples, however few events they span", (_name, script, flags, budget) => {
  const settings = ["--set", "clients.users.rate=50/s", ...flags];
  const result = JSON.parse(runAfter(script, "run", "endless.yaml", ...settings, "--json").out) as RunResult;
  expect(result.exceededLimit).toBe(budget);
  expect(result.virtualTimeUs).toBeLessThanOrEqual(200_000);
});

it("run notices a signal within a few events if each event is slow", () => {
  const slowClock = "let nowMs = 0; performance.now = () => (nowMs += 100);";
  const { out } = runAfter(signalDuringRun("SIGINT", 1) + slowClock, "run", "endless.yaml", "--json");
  const result = JSON.parse(out) as RunResult;
  expect(result.exceededLimit).toBe("interrupted");
  expect(result.events).toBeLessThan(50);
});

it.each(["SIGINT", "SIGTERM"])("check-determinism reports the events compared before %s", (signal) => {
  const { code, out } = runAfter(
    signalAfterUpdates(2, signal),
    "check-determinism",
    "endless.yaml",
    "--json",
  );
  expect([code, JSON.parse(out)]).toMatchObject([2, { same: null, exceededLimit: "interrupted" }]);
  expect((JSON.parse(out) as { events: number }).events).toBeGreaterThan(0);
});

it("cache-replay keeps the finished replays on SIGTERM", () => {
  const args = [
    "cache-replay",
    write("keys.txt", "a\nb\n".repeat(5)),
    "--policy",
    "lru,fifo",
    "--capacity",
    "1,2",
  ];
  const { code, out } = runAfter(signalAfterUpdates(3, "SIGTERM"), ...args, "--json");
  // Two alternating keys never hit with capacity 1, and miss only once each with capacity 2.
  expect([code, JSON.parse(out)]).toMatchObject([2, { policies: [{ hits: [0, 8] }, { hits: [0] }] }]);
});

it("export leaves a valid file and reports which events it covers", () => {
  const { code, err } = runAfter(
    signalDuringRun(),
    "export",
    "endless.yaml",
    "--format",
    "otlp",
    "--out",
    "spans.json",
  );
  expect(code).toBe(2);
  expect(err).toMatch(
    /after [\d,]+ events\. The file covers only the first 5,000 events; --until \S+ reproduces all/,
  );
  expect(files().filter((file) => file.startsWith("spans"))).toEqual(["spans.json", "spans.json.incomplete"]);
  expect(JSON.parse(readFileSync(join(path(), "spans.json"), "utf8"))).toHaveProperty("resourceSpans");
});

it("export explains how to reproduce a run that stops after a few events", () => {
  const args = ["export", "endless.yaml", "--format", "otlp", "--out", "few.json"];
  const { code, err } = runAfter(signalDuringRun("SIGINT", 1), ...args);
  expect(code).toBe(2);
  expect(err).toMatch(/The run stopped after [\d,]+ events; --until \S+ reproduces all of them/);
});

it("an interrupted export keeps a complete earlier file", () => {
  const args = ["export", "endless.yaml", "--format", "otlp", "--out", "kept.json"];
  expect(runAfter("", ...args, "--until", "100ms").code).toBe(0);
  const before = readFileSync(join(path(), "kept.json"), "utf8");
  const { code, err } = runAfter(signalDuringRun(), ...args);
  expect([code, err]).toEqual([2, expect.stringContaining("kept.json is unchanged")]);
  expect(readFileSync(join(path(), "kept.json"), "utf8")).toBe(before);
  expect(files().filter((file) => file.startsWith("kept"))).toEqual(["kept.json"]);
});

it("an interrupted run keeps a complete earlier trace", () => {
  const args = ["run", "endless.yaml", "--trace", "whole.ndjson"];
  expect(runAlone(...args, "--until", "100ms").code).toBe(0);
  const before = readFileSync(join(path(), "whole.ndjson"), "utf8");
  const { code, err } = runAfter(signalDuringRun(), ...args);
  expect([code, err]).toEqual([2, expect.stringContaining("whole.ndjson is unchanged")]);
  expect(readFileSync(join(path(), "whole.ndjson"), "utf8")).toBe(before);
  expect(files().filter((file) => file.startsWith("whole"))).toEqual([
    "whole.ndjson",
    "whole.ndjson.meta.json",
  ]);
});

it.each(["SIGTERM", "SIGHUP"])(
  "%s terminates synchronous work and leaves the output file unchanged",
  (signal) => {
    const file = write(`${signal}.ndjson`, "earlier trace");
    // The signal arrives in `Cancellation.runInterruptibly` while the temporary file is open, and the work never
    // finishes.
    const script = `
    import { existsSync } from "node:fs";
    const stringify = JSON.stringify;
    JSON.stringify = (...args) => {
      if (!existsSync("${file}.partial")) return stringify(...args);
      process.kill(process.pid, "${signal}");
      for (;;);
    };`;
    const args = ["run", "endless.yaml", "--until", "5s", "--trace", file];
    expect(runAfter(script, ...args)).toMatchObject({ code: null, signal });
    expect(readFileSync(join(path(), file), "utf8")).toBe("earlier trace");
    expect(runAlone(...args).code).toBe(0);
    expect(files().filter((name) => name.startsWith(signal))).toEqual([
      file,
      `${file}.meta.json`,
      `${file}.partial`,
    ]);
  },
);

it("run distinguishes an interrupted evaluation from an interrupted simulation", () => {
  const finished = runAfter(INTERRUPT_EVALUATION, "run", "endless.yaml", "--set", "run.until=1s").out;
  expect(finished).toContain("Evaluation interrupted: the simulation reached its end at 1 s");
  expect(finished).toContain("during the evaluation; the simulation was complete");
  expect(finished).not.toMatch(/Stopped early|--until/);
  const cut = runAfter(signalDuringRun() + INTERRUPT_EVALUATION, "run", "endless.yaml").out;
  expect(cut).toContain("Stopped early");
  expect(cut).toMatch(/--until \S+ reproduces the run/);
  expect(cut).not.toContain("the simulation was complete");
});

it("run finishes the current instant, so that --until gives the same fingerprint", () => {
  write(
    "lockstep.yaml",
    `lightcone: 2
title: Clients in lockstep
services: { s: { concurrency: 2000, serviceTime: constant(10ms) } }
clients: { p: { calls: s, count: 1777, thinkTime: constant(100ms), policy: {} } }
network: { latency: 1ms }
run: { until: 1000s }
`,
  );
  const cut = JSON.parse(
    runAfter(signalDuringRun("SIGINT", 3), "run", "lockstep.yaml", "--json").out,
  ) as RunResult;
  const again = runAlone("run", "lockstep.yaml", "--json", "--until", `${cut.virtualTimeUs}us`);
  expect(cut.virtualTimeUs).toBeLessThan(10e6);
  expect(JSON.parse(again.out)).toMatchObject({ events: cut.events, fingerprint: cut.fingerprint });
});

it("fuzz prints its summary even while the --out file is open", () => {
  const { code, out } = interrupt(
    1000,
    "fuzz",
    "consensus/first-election",
    "--time-limit",
    "1h",
    "--workers",
    "1",
    "--out",
    "found.yaml",
    "--json",
  );
  expect([code, JSON.parse(out)]).toMatchObject([2, { ended: "interrupted" }]);
  expect(files().filter((file) => file.startsWith("found"))).toEqual([]);
});

it("shrink writes the smallest failing scenario so far on SIGTERM", async () => {
  write(
    "stale.yaml",
    `lightcone: 2
title: Stale reads
cluster: { nodes: 9, program: quorum, options: { r: 1, w: 1 } }
workload: { clients: 20, rate: 20/s }
network: { latency: exponential(20ms) }
checks: [linearizable]
run: { until: 20s }
`,
  );
  const args = ["shrink", "stale.yaml", "--out", "small.yaml", "--json"];
  const { code, out } = runAfter(signalAfterUpdates(3, "SIGTERM"), ...args);
  expect([code, JSON.parse(out)]).toMatchObject([2, { ended: "interrupted", isSmallest: false }]);
  const replayed = await run("run", "small.yaml", "--json");
  expect(JSON.parse(replayed.out)).toMatchObject({
    checks: [{ name: "linearizable", verdict: "invalid" }],
  });
});

const WIDE = ["--vary", "services.s.serviceTime=linear(1ms..10999us, 10000)", "--seeds", "1"];

it("sweep stops while it validates its combinations", () => {
  const { code, err } = interrupt(300, "sweep", "endless.yaml", ...WIDE, "--out", "wide.csv");
  expect([code, err]).toEqual([2, expect.stringContaining("Stopped during startup (by Ctrl+C)")]);
  expect(files().filter((file) => file.startsWith("wide"))).toEqual([]);
});

it("init stops during its search, and writes no file", () => {
  const script = `
    import { isMainThread } from "node:worker_threads";
    if (!isMainThread) process.kill(process.pid, "SIGINT");`;
  const flags = ["--product", "etcd", "--symptom", "errors", "--out", "canceled.yaml"];
  const { code, err } = runAfter(script, "init", ...flags);
  expect([code, err]).toEqual([2, "Stopped (by Ctrl+C). No file was written.\n"]);
  expect(files()).not.toContain("canceled.yaml");
});

it("sweep counts validation toward --time-limit", () => {
  const { code, out } = runAlone("sweep", "endless.yaml", ...WIDE, "--time-limit", "20ms", "--json");
  expect([code, JSON.parse(out)]).toEqual([2, { verdict: "unknown", ended: "time" }]);
});

it.each([
  ["sweep", "--seeds", "2"],
  ["threshold", "--vary", "services.s.serviceTime=1ms..2ms", "--condition", "metric(latency p99) > 1s"],
])("%s keeps an existing file if no run finishes in time", (command, ...flags) => {
  write("keep.csv", "earlier results");
  const limits = ["--time-limit", "500ms", "--workers", "1", "--out", "keep.csv"];
  expect(runAlone(command, "endless.yaml", ...flags, ...limits).code).toBe(2);
  expect(readFileSync(join(path(), "keep.csv"), "utf8")).toBe("earlier results");
});

it("shrink stops while it parses a large scenario", () => {
  const faults = Array.from(
    { length: 10_000 },
    (_, index) => `  - { at: ${index + 1}s, pause: s1, for: 2ms }`,
  );
  write("large.yaml", `${readFileSync(join(path(), "endless.yaml"), "utf8")}faults:\n${faults.join("\n")}`);
  const { code, out } = runAfter(
    signalAt("readFileSync", "large.yaml", "SIGINT"),
    "shrink",
    "large.yaml",
    "--json",
  );
  expect([code, JSON.parse(out)]).toMatchObject([2, { ended: "interrupted" }]);
});

it("optimize reports that too few runs finished in time", () => {
  const flags = [
    "--vary",
    "services.s.concurrency=1,2",
    "--minimize",
    "services.s.concurrency",
    "--constraint",
    "metric(latency p99) < 1s",
  ];
  const { code, out } = runAlone(
    "optimize",
    "endless.yaml",
    ...flags,
    "--workers",
    "1",
    "--time-limit",
    "2s",
  );
  expect([code, out]).toEqual([2, expect.stringContaining("too few runs")]);
});

it("check reports the files that it skipped", () => {
  const entries = ["invoke", "ok"].map(
    (type) => `${JSON.stringify({ type, process: 0, f: "write", value: 1 })}\n`,
  );
  write("long.jsonl", entries.join("").repeat(100_000));
  const names = ["long.jsonl", "b.jsonl", "c.jsonl"];
  const { code, out } = interrupt(20, "check", ...names, "--json");
  expect([
    code,
    ...out
      .trim()
      .split("\n")
      .map((line): unknown => JSON.parse(line)),
  ]).toMatchObject([2, ...names.map((file) => ({ file, verdict: "unknown" }))]);
  expect(interrupt(20, "check", ...names).out).toContain("2 more files not checked");
});

it.each(["SIGINT", "SIGTERM", "SIGHUP"])("check accounts for every file after %s", (signal) => {
  write(
    "short.jsonl",
    ["invoke", "ok"]
      .map((type) => `${JSON.stringify({ type, process: 0, f: "write", value: 1 })}\n`)
      .join(""),
  );
  // The checker reads the clock, so the signal arrives in the middle of a check that never finishes.
  const script = `
    const now = performance.now.bind(performance);
    Error.stackTraceLimit = 100;
    let checks = 0;
    performance.now = () => {
      if (!new Error().stack.includes("at createTimeLimit") || ++checks < 2) return now();
      process.kill(process.pid, "${signal}");
      for (;;);
    };`;
  const { code, out } = runAfter(script, "check", "short.jsonl", "short.jsonl", "short.jsonl", "--json");
  const results = out
    .trim()
    .split("\n")
    .map((line): unknown => JSON.parse(line));
  expect([code, ...results]).toMatchObject([
    2,
    { verdict: "valid" },
    { verdict: "unknown" },
    { verdict: "unknown" },
  ]);
});

it("check keeps a violation that it found before the signal", () => {
  const writes = ["invoke", "ok"].flatMap((type) =>
    Array.from({ length: 20 }, (_, process) => ({ process, type, f: "write", value: process })),
  );
  const reads = [1, 2].flatMap((value) => [
    { process: 0, type: "invoke", f: "read", value: null },
    { process: 0, type: "ok", f: "read", value },
  ]);
  write("split.jsonl", [...writes, ...reads].map((entry) => `${JSON.stringify(entry)}\n`).join(""));
  // The signal arrives while the witness is explained. The grace period is lifted, so the machine's speed does not matter.
  const script = `
    import timers from "node:timers/promises";
    import { syncBuiltinESMExports } from "node:module";
    const { setTimeout } = timers;
    timers.setTimeout = (ms, ...rest) => setTimeout(ms === ${GRACE_MS} ? 600_000 : ms, ...rest);
    syncBuiltinESMExports();
    const { load } = Atomics;
    Error.stackTraceLimit = 100;
    let isSent = false;
    Atomics.load = (array, index) => {
      if (!isSent && new Error().stack.includes("at findExpectedValues")) {
        isSent = process.kill(process.pid, "SIGINT");
        while (load(array, index) === 0);
      }
      return load(array, index);
    };`;
  const { code, out, err } = runAfter(script, "check", "split.jsonl", "split.jsonl");
  expect(code).toBe(1);
  expect(out).toContain("2 files: 0 valid, 1 invalid, 1 unknown");
  expect(err).toContain("Stopped by Ctrl+C: the result for split.jsonl may be incomplete.");
});

/**
 * Returns a script that sends `signal` right after the first call to `fs[call]` on a file whose name ends with
 * `suffix`.
 */
function signalAt(call: string, suffix: string, signal: string, then = ""): string {
  return `
    import fs from "node:fs";
    import { syncBuiltinESMExports } from "node:module";
    const original = fs.${call};
    let isSent = false;
    fs.${call} = (file, ...rest) => {
      const result = original(file, ...rest);
      if (isSent || !String(file).endsWith("${suffix}")) return result;
      // A sweep checks the size of its rows file before each write, long before it opens the file for the table.
      if (rest[0]?.throwIfNoEntry === false) return result;
      isSent = true;
      process.kill(process.pid, "${signal}");
      ${then}
      return result;
    };
    syncBuiltinESMExports();`;
}

function makePipe(name: string): string {
  const pipe = join(path(), name);
  execFileSync("mkfifo", [pipe]);
  return pipe;
}

it.each([
  ["check", "SIGINT", "no"],
  ["check", "SIGTERM", "a silent"],
  ["validate", "SIGTERM", "no"],
  ["cache-replay", "SIGINT", "a silent"],
])("%s stops on %s while reading a pipe with %s writer", (command, signal, writer) => {
  const pipe = makePipe(`${command}-${signal}.pipe`);
  const fd = writer === "no" ? undefined : openSync(pipe, "r+");
  const { code, out, err } = runAfter(signalAt("openSync", ".pipe", signal), command, pipe);
  if (fd !== undefined) closeSync(fd);
  expect([code, out + err]).toEqual([
    2,
    expect.stringMatching(`^.*by ${signal === "SIGINT" ? "Ctrl\\+C" : signal}.*\n$`),
  ]);
});

it("waits for the writer of a pipe", async () => {
  const pipe = makePipe("late.pipe");
  const validated = run("validate", pipe);
  await writeFile(pipe, small);
  expect(await validated).toMatchObject({ code: 0 });
});

it("merge rejects a pipe", async () => {
  const { code, err } = await run("merge", makePipe("shard.pipe"));
  expect([code, err]).toEqual([3, expect.stringContaining("cannot be a pipe")]);
});

it("merge stops on SIGTERM and leaves no file", async () => {
  await run("sweep", write("quick.yaml", small), "--seeds", "2", "--shard", "1/1", "--out", "shard.json");
  const script = signalAt("openSync", "merged.csv.partial", "SIGTERM");
  const { code, err } = runAfter(script, "merge", "shard.json", "--out", "merged.csv");
  expect([code, err]).toEqual([2, expect.stringContaining("the merge is incomplete")]);
  expect(files().filter((file) => file.startsWith("merged"))).toEqual([]);
});

it.each([
  ["SIGINT", "Ctrl+C"],
  ["SIGTERM", "SIGTERM"],
])("validate keeps the results of earlier files on %s", (signal, name) => {
  const script = signalAt("readFileSync", "endless.yaml", signal, "for (;;);");
  const { code, out, err } = runAfter(script, "validate", write("quick.yaml", small), "endless.yaml");
  expect([code, err]).toEqual([2, `Stopped by ${name}: 1 file not validated.\n`]);
  expect(out).toContain("✓ quick.yaml");
});

it("sweep completes its table if the signal follows the last run", async () => {
  const args = ["sweep", write("quick.yaml", small), "--seeds", "2", "--workers", "1"];
  const { code, err } = runAfter(
    signalAt("statSync", "late.csv.resume", "SIGINT"),
    ...args,
    "--out",
    "late.csv",
  );
  expect([code, err]).toEqual([0, expect.stringContaining("the output is complete")]);
  expect(readFileSync(join(path(), "late.csv"), "utf8")).toBe((await run(...args, "--rows")).out);
});

it("sweep abandons a large table after the grace period, and --resume writes it", async () => {
  const seeds = String(ROWS_PER_BATCH + 1);
  const tiny = ["--set", "run.until=20ms", "--seeds", seeds, "--workers", "1"];
  const args = ["sweep", "endless.yaml", ...tiny, "--out", "large.parquet"];
  // The signal arrives when the rows are opened for the table. Once it has been handled, the clock jumps past the grace
  // period.
  const slowClock = `
    const now = performance.now.bind(performance);
    process.once("SIGINT", () => (performance.now = () => now() + ${GRACE_MS + 1}));`;
  const { code, err } = runAfter(signalAt("statSync", "large.parquet.resume", "SIGINT", slowClock), ...args);
  expect([code, err]).toEqual([
    2,
    expect.stringMatching(/large.parquet was not written.*\n.*contains 5,?001 runs[^\n]*\n$/),
  ]);
  expect(files().filter((file) => file.startsWith("large.parquet"))).toEqual(["large.parquet.resume"]);
  expect((await run(...args, "--resume")).code).toBe(0);
  const file = new Uint8Array(readFileSync(join(path(), "large.parquet"))).buffer;
  const rows = await parquetReadObjects({ file });
  expect(rows.map((row) => Number(row["seed"]))).toEqual(
    Array.from({ length: Number(seeds) }, (_, index) => index + 1),
  );
});

it.each([
  [
    "while the commands load",
    `process.on("newListener", (event) => event === "SIGHUP" && process.listenerCount(event) === 0 && process.kill(process.pid, "SIGINT"));`,
  ],
  ["between validation and search", signalAt("openSync", "early.yaml.partial", "SIGINT")],
])("fuzz reports a signal that arrives %s", (_, script) => {
  const flags = ["--time-limit", "1h", "--workers", "1", "--out", "early.yaml", "--json"];
  const { code, out } = runAfter(script, "fuzz", "consensus/first-election", ...flags);
  expect([code, JSON.parse(out)]).toMatchObject([2, { ended: "interrupted" }]);
  expect(files().filter((file) => file.startsWith("early"))).toEqual([]);
});
