import { expect, it } from "vitest";
import { createCliSandbox } from "./command.ts";

const { run, write } = createCliSandbox();

const SOURCE = `lightcone: 2
title: T
services: { s: { serviceTime: 10ms, cancellable: true } }
clients: { p: { calls: s, rate: 50/s, policy: { timeout: 20ms } } }
run: { until: 200ms }
metrics: [latency mean]
`;
const WARNING = "`services.s.cancellable` has no effect";

it.each(["run", "validate"])("%s --json lists warnings", async (command) => {
  const { out, code } = await run(command, write("a.yaml", SOURCE), "--json");
  expect([code, JSON.parse(out)]).toMatchObject([0, { warnings: [expect.stringContaining(WARNING)] }]);
});

it.each([
  ["run", 1],
  ["run --seeds 2 --workers 1", 1],
  ["sweep --seeds 1 --workers 1 --vary services.s.serviceTime=1ms,2ms", 1],
  ["sweep --seeds 1 --workers 1 --sample 2 --vary services.s.serviceTime=1ms..2ms", 1],
  ["sweep --seeds 1 --workers 1 --vary clients.p.policy.propagateCancellation=false,true", 0],
])("%s prints the warning %i times", async (line, times) => {
  const [command, ...flags] = line.split(" ");
  const { err, code } = await run(command!, write("a.yaml", SOURCE), ...flags);
  expect([code, err.split(WARNING).length - 1]).toEqual([0, times]);
});

it("abridges long lists of warnings and ineffective faults, except in JSON", async () => {
  const faults = Array.from(
    { length: 50 },
    (_, index) => `  - { at: ${index + 1}ms, disk-stall: s1, for: 100us }`,
  );
  const file = write(
    "many.yaml",
    `${SOURCE.replace(", cancellable: true", "")}faults:\n${faults.join("\n")}`,
  );
  const { out, err } = await run("run", file);
  expect(out.match(/many\.yaml:\d+/g)).toEqual(["many.yaml:8", "many.yaml:9", "many.yaml:10"]);
  expect(err.match(/Warning:/g)).toHaveLength(3);
  for (const text of [out, err, (await run("validate", file)).out])
    expect(text).toContain("47 more for the same reason (50 in total)");
  const all = JSON.parse((await run("run", file, "--json")).out) as Record<string, unknown[]>;
  expect([all["warnings"]!.length, all["skippedFaults"]!.length]).toEqual([50, 50]);
});

it("abridges a long list of untriggered settings, except in JSON", async () => {
  const groups = Array.from(
    { length: 30 },
    (_, index) => `g${index}x: { calls: s, rate: 50/s, policy: { timeout: 9s } }`,
  );
  const file = write("groups.yaml", SOURCE.replace(/clients: .*/, `clients: { ${groups.join(", ")} }`));
  const examples = [0, 1, 2].map((index) => `clients.g${index}x.policy.timeout (never expired)`);
  expect((await run("run", file)).out).toContain(
    `  untriggered  ${examples.join(", ")}, … and 27 more for the same reason (30 in total)\n`,
  );
  expect(JSON.parse((await run("run", file, "--json")).out)).toHaveProperty("untriggered.length", 30);
});

it.each([
  "sweep --seeds 2 --vary services.s.serviceTime=1ms,2ms",
  "optimize --max-runs 100 --constraint metric(availability)>1 --minimize services.s.maxInFlight",
])("%s names only the varied setting that changed no run", async (line) => {
  const [command, ...flags] = `${line} --workers 1 --vary services.s.maxInFlight=50,60,70`.split(" ");
  const { err } = await run(command!, write("a.yaml", SOURCE), ...flags);
  expect(err.match(/`.*` changed no run: the \d+ values/g)).toEqual([
    "`services.s.maxInFlight` changed no run: the 3 values",
  ]);
});

it.each([
  ["1,2", 0],
  ["2,3", 1],
  ["4,3,2", 1],
])("a sweep over concurrency %s warns %i times that utilization ignores 2 cores", async (slots, times) => {
  const file = write("cores.yaml", SOURCE.replace("cancellable: true", "cores: 2"));
  const flags = `--seeds 1 --workers 1 --metric utilization --vary services.s.concurrency=${slots}`;
  const { err, code } = await run("sweep", file, ...flags.split(" "));
  expect([code, err.split('"utilization" counts slots').length - 1]).toEqual([0, times]);
});

it("optimize warns that utilization ignores cores if it is the cost", async () => {
  const file = write("cores.yaml", SOURCE.replace("cancellable: true", "cores: 2"));
  const flags =
    "--max-runs 100 --workers 1 --constraint metric(availability)>1 --minimize utilization --vary services.s.concurrency=2,3";
  const { err } = await run("optimize", file, ...flags.split(" "));
  expect(err).toContain('"utilization" counts slots');
});

it.each([
  ["--seeds 3 --max-runs 2", "--max-runs: only limits the runs of --precision"],
  ["--redis redis://localhost:1 --workers 2", "--workers: with --redis"],
  ["--rows --baseline services.s.concurrency=1", "--baseline: --rows prints runs"],
  ["--rows --confidence 99%", "--confidence: --rows prints runs"],
])("sweep %s rejects the flag that has no effect", async (line, problem) => {
  const flags = `${line} --vary services.s.concurrency=1,2`.split(" ");
  const { err, code } = await run("sweep", write("a.yaml", SOURCE), ...flags);
  expect([code, err]).toEqual([3, expect.stringContaining(problem)]);
});

it("does not call a setting ineffective if the runs stop before it applies", async () => {
  const file = write(
    "late.yaml",
    `${SOURCE.replace("until: 200ms", "until: 60s, limits: { events: 100 }")}faults: [{ at: 30s, load: p, to: 60/s }]\n`,
  );
  const flags = "--seeds 1 --workers 1 --vary services.s.maxInFlight=50,60 --json".split(" ");
  const { out, err } = await run("sweep", file, ...flags);
  expect(JSON.parse(out)).toHaveProperty("stoppedEarly", 2);
  expect(err).not.toContain("changed no run");
});

const IDLE = `lightcone: 2
title: T
services: { s: { serviceTime: 10ms } }
clients: { p: { calls: s, rate: 1/s } }
faults: [{ at: 100ms, disk-stall: s1, for: 10ms }]
run: { until: 200ms }
metrics: [messages]
`;

it.each([
  "run --seeds 3",
  "sweep --seeds 2 --vary clients.p.rate=50/s,90/s",
  "threshold --max-runs 30 --vary clients.p.rate=50/s..90/s --condition metric(messages)>25",
  "optimize --max-runs 100 --vary services.s.concurrency=1,2 --constraint metric(messages)<0 --minimize services.s.concurrency",
  "sensitivity --trajectories 2 --samples 0 --vary clients.p.rate=50/s..90/s",
])("%s counts the runs in which no fault had an effect", async (line) => {
  const [command, ...flags] = `${line} --workers 1 --json`.split(" ");
  const { out, err } = await run(command!, write("idle.yaml", IDLE), ...flags);
  const { runs = 4, skippedFaultRuns } = JSON.parse(out) as { runs?: number; skippedFaultRuns: unknown };
  expect(skippedFaultRuns).toEqual({ some: runs, all: runs, total: runs });
  expect(err).toContain(`Warning: no fault had an effect in ${runs} of ${runs} runs`);
});

it("counts the same runs with ineffective faults in a sweep, in its merged shards and in single runs", async () => {
  const file = write("pause.yaml", IDLE.replace("disk-stall", "pause").replace("1/s", "50/s"));
  let missed = 0;
  for (let seed = 1; seed <= 8; seed++)
    if ((await run("run", file, "--seed", String(seed))).out.includes("Faults without effect")) missed++;
  expect(missed % 8).not.toBe(0);
  const sweep = ["sweep", file, "--seeds", "8", "--workers", "1"];
  const parts = [1, 2].map((part) => `${file}.${part}.json`);
  for (const [index, part] of parts.entries())
    await run(...sweep, "--shard", `${index + 1}/2`, "--out", part);
  for (const command of [sweep, ["merge", ...parts]])
    expect((await run(...command)).err).toContain(`no fault had an effect in ${missed} of 8 runs`);
});
