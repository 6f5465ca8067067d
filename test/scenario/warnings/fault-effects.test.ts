import { describe, expect, it } from "vitest";
import { createDigest, formatDigest, mixValue, valuesOf } from "../../../src/base/index.ts";
import { createRun, parseScenario, warningsOf } from "../../../src/scenario/index.ts";
import { documentJsonSchema } from "../../../src/scenario/schema/json-schema.ts";
import { programs } from "../../../src/scenario/programs.ts";
import { PROGRAM_NAMES } from "../program-names.ts";
import { evaluate } from "../open.ts";

const SPAN = { for: "300ms" };
const LINK = ["s1", "all"];

/** At least one example of every kind of fault, targeting the system `s` or its clients `c`. */
const FAULTS: readonly Record<string, unknown>[] = [
  { crash: "s", ...SPAN },
  { restart: "s" },
  { pause: "s", ...SPAN },
  { resume: "s" },
  { isolate: "s1", ...SPAN },
  { partition: [["s1"], ["rest"]], ...SPAN },
  { cut: LINK, ...SPAN },
  { cut: ["c", "s"], ...SPAN },
  { heal: "all" },
  { "slow-link": LINK, factor: 20, ...SPAN },
  { "packet-loss": LINK, probability: 1, ...SPAN },
  { "packet-loss": LINK, probability: 0 },
  { duplicate: LINK, probability: 1, ...SPAN },
  { reorder: LINK, probability: 1, ...SPAN },
  { "clock-step": "s", by: "1h" },
  { "clock-step": "c", by: "5s" },
  { "clock-drift": "s", by: "50%" },
  { "disk-stall": "s", ...SPAN },
  { "disk-slow": "s", factor: 10 },
  { "disk-slow": "s", add: "10ms" },
  { "disk-lose-writes": "s" },
  { "slow-node": "s", factor: 10 },
  { "slow-node": "s", add: "5ms" },
  { admin: "s", command: "promote" },
  { reconfigure: "s", to: { concurrency: 1 } },
  { reconfigure: "s", to: { serviceTime: "50ms" } },
  { load: "c", to: "200/s" },
  { operation: "c1", do: { read: "x" } },
  { reseed: "other" },
  { "drop-message": ["c1", "s1"], sent: "1us" },
  { "delay-message": ["c1", "s1"], sent: "1us", by: "1ms" },
  { deliver: ["s1", "c1"] },
  { "fire-timer": "s1", timer: "heartbeat" },
  { sync: "s" },
  { scale: "s", to: 1 },
  { scale: "s", to: 2 },
  { deploy: "s", version: "v1" },
  { deploy: "s", version: "v2" },
  { reshard: "s", to: 1 },
  { reshard: "s", to: 2 },
];

/** Callees for programs that must call another system. */
const CALLEES: Readonly<Record<string, object>> = {
  service: { serviceTime: "1ms" },
  redis: { program: "redis" },
  store: { program: "single-node", nodes: 1 },
  db: { program: "primary-backup", options: { failover: "managed" } },
};

/** Returns a small valid scenario in which `s` runs the program, with clients if it serves any. */
function baseOf(program: string): Record<string, unknown> {
  const { options, calls, isFlat, program: facts } = programs[program]!;
  if (programs[program]!.records !== undefined)
    return {
      ...baseOf("service"),
      services: { s: { program, records: { service: "service" }, ttl: "50ms" }, service: CALLEES["service"] },
      clients: { c: { calls: "service", discovery: "s", rate: "40/s" } },
    };
  if (program === "subscribers")
    return {
      ...baseOf("service"),
      services: {
        s: { program, calls: "server", count: 3, processingTime: "1ms" },
        server: { program: "push-server" },
      },
      clients: { c: { calls: "server", rate: "40/s", mix: { write: 1 } } },
    };
  const forms = [
    { consumerGroups: { g: { consumer: "service" } } },
    { calls: "service" },
    { consumer: "service" },
    { monitor: "redis" },
    { manages: "db" },
    { source: "store", archiveInterval: "100ms" },
    {},
  ];
  const form = forms.find((one) => options.safeParse(one).success)!;
  const parsed = options.parse(form);
  const callees = calls(parsed).map(({ system }) => [system, CALLEES[system]]);
  const servesClients = "Response" in facts.messages;
  const kind = facts.server?.workloads?.(parsed)[0] ?? "key-value";
  const clients = { c: { kind, calls: servesClients ? "s" : callees[0]?.[0], rate: "40/s" } };
  return {
    lightcone: 2,
    title: "T",
    services: {
      s: {
        program,
        ...(isFlat === true ? form : { options: form }),
        ...(program === "backup" && { nodes: 1 }),
      },
      ...Object.fromEntries(callees),
    },
    ...(servesClients || callees.length > 0 ? { clients } : {}),
    // Jitter and loss make a run depend on its seed and its timers.
    network: { latency: "1ms..2ms", loss: program === "ping" ? 0 : 0.1 },
    run: { until: "1200ms" },
    checks: [],
  };
}

function outcomeOf(scenarioData: object) {
  const parsed = parseScenario(JSON.stringify(scenarioData), "t.yaml");
  if (!parsed.ok) return undefined;
  const run = createRun(parsed.value, { trace: "full" });
  run.advance();
  const { trace } = run.cluster.kernel;
  const events: string[] = [];
  for (let event = 0; event < run.cluster.events; event++) {
    const node = trace.node(event);
    // The fault's own events belong to no node.
    if (node >= 0 && node < run.cluster.nodes.length)
      events.push(`${trace.timeUs(event)} ${trace.kind(event)} ${node} ${trace.peer(event)}`);
  }
  const states = createDigest();
  for (const { state } of run.cluster.nodes) mixValue(states, state);
  return {
    behavior: `${events.join()} ${formatDigest(states)}`,
    observed: JSON.stringify([
      events,
      valuesOf(run.cluster.history).map((entry) => ({ ...entry, event: 0 })),
    ]),
    isIdle: run.cluster.nowUs < 613_000,
    warnings: warningsOf(parsed.value).filter((text) => text.startsWith("`faults")),
    missed: evaluate(run).skippedFaults,
  };
}

it("has an example of every kind of fault", () => {
  const forms = documentJsonSchema().properties!["faults"]!.items as { anyOf: { required: string[] }[] };
  for (const { required } of forms.anyOf) {
    const kind = required.find((key) => key !== "at")!;
    expect(
      FAULTS.some((fault) => Object.keys(fault)[0] === kind),
      kind,
    ).toBe(true);
  }
});

it("reports a `scale` or `deploy` fault if and only if it leaves a replica set unchanged", () => {
  const base = baseOf("service");
  const services = base["services"] as Record<string, object>;
  const managed = {
    ...base,
    services: { ...services, s: { ...services["s"], maxReplicas: 2, versions: { v2: {} } } },
  };
  const { behavior } = outcomeOf(managed)!;
  const outcomes = FAULTS.filter((fault) => "scale" in fault || "deploy" in fault).map((fault) => {
    const outcome = outcomeOf({ ...managed, faults: [{ at: "613ms", ...fault }] })!;
    return [outcome.behavior !== behavior, outcome.missed.length];
  });
  expect(outcomes).toEqual([
    [false, 1],
    [true, 0],
    [false, 1],
    [true, 0],
  ]);
});

it("reports a `reshard` fault if and only if it leaves the layout unchanged", () => {
  const base = baseOf("service");
  const services = base["services"] as Record<string, object>;
  const sharded = { ...base, services: { ...services, s: { ...services["s"], shards: { count: 2 } } } };
  const missed = FAULTS.filter((fault) => "reshard" in fault).map(
    (fault) => outcomeOf({ ...sharded, faults: [{ at: "613ms", ...fault }] })!.missed.length,
  );
  expect(missed).toEqual([0, 1]);
});

describe.each(PROGRAM_NAMES)("a fault on %s", (program) => {
  it("changes the run if and only if it is not reported", () => {
    const base = baseOf(program);
    const { behavior, observed, isIdle } = outcomeOf(base)!;
    const wrong = FAULTS.flatMap((fault) => {
      const outcome = outcomeOf({ ...base, faults: [{ at: "613ms", ...fault }] });
      // An input error counts as a report. A reseed is not reported if the run draws no more random numbers.
      if (outcome === undefined || (isIdle && "reseed" in fault)) return [];
      const isChanged = outcome.behavior !== behavior;
      const isReported = outcome.missed.length > 0;
      // A clock step also changes the stored start times of intervals, even if the node never uses them.
      const hasEffect = "clock-step" in fault ? outcome.observed !== observed : isChanged;
      const problems = [
        hasEffect && (isReported || outcome.warnings.length > 0) && "false report",
        !isChanged && !isReported && "silent",
      ];
      return problems.filter(Boolean).map((problem) => `${problem}: ${JSON.stringify(fault)}`);
    });
    expect(wrong).toEqual([]);
  });
});
