/**
 * Metamorphic relations between the recovery verdicts of a generated scenario and its variants. Each check returns a
 * violation, if any.
 */
import { formatRecovery, type Recovery } from "../../../src/metrics/index.ts";
import { findSubgraphs } from "../../../src/scenario/metrics/recovery/outages.ts";
import { recoveryEvidence } from "../../../src/scenario/metrics/recovery/recovery-evidence.ts";
import { generateAdversarialGraph, generateGraph, RUN_SECONDS } from "./graphs.ts";
import { runOf } from "./oracle.ts";

type Named = Record<string, Record<string, unknown>>;

interface Graph {
  readonly services: Named;
  readonly clients: Named;
  readonly faults: readonly Record<string, unknown>[];
}

const HEALTHY_CLIENTS = [
  { rate: "60/s" },
  { rate: "2/s" },
  { rate: "0.05/s" },
  { count: 3, thinkTime: "300ms" },
  { rate: "10/s", from: "2s", until: "9s" },
];

/**
 * Runs with constant network latency, which keeps the requests of one subgraph independent of the random numbers that
 * another draws.
 */
function simulate(graph: Graph, seconds: number) {
  const run = runOf({ ...graph, network: { latency: "1ms" } }, seconds);
  run.advance();
  return run;
}

function verdictOf(graph: Graph, seconds: number): Recovery | undefined {
  return simulate(graph, seconds).result().recovery;
}

function hasEffect(graph: Graph, seconds: number): boolean {
  const { cluster } = simulate(graph, seconds);
  const [subgraph] = findSubgraphs(cluster.nodes);
  return recoveryEvidence(cluster, subgraph!, undefined, seconds * 1e6)?.isWithoutEffect === false;
}

function generate(index: number, isSimple = false): { graph: Graph; seconds: number } {
  const seed = `metamorphic-${index}`;
  const { graph, seconds } = isSimple
    ? { graph: generateGraph(seed), seconds: RUN_SECONDS }
    : generateAdversarialGraph(seed);
  return { graph: graph as unknown as Graph, seconds };
}

function summarize(recovery: Recovery | undefined): string {
  return recovery?.kind === "recovered" ? `recovered ${recovery.recoveryTimeUs}` : `${recovery?.kind}`;
}

function describe(...verdicts: (Recovery | undefined)[]): string {
  return JSON.stringify(verdicts.map((verdict) => verdict && formatRecovery(verdict)));
}

/** Checks that adding an independent healthy system leaves the verdict unchanged or makes it inconclusive. */
export function checkHealthyNeighbor(index: number): string | undefined {
  const { graph, seconds } = generate(index);
  const before = verdictOf(graph, seconds);
  const after = verdictOf(
    {
      ...graph,
      services: { ...graph.services, other: { concurrency: 4, serviceTime: "exponential(5ms)" } },
      clients: {
        ...graph.clients,
        z: { calls: "other", ...HEALTHY_CLIENTS[index % HEALTHY_CLIENTS.length] },
      },
    },
    seconds,
  );
  return after?.kind === "inconclusive" || summarize(before) === summarize(after)
    ? undefined
    : describe(before, after);
}

/**
 * Checks that a system that does not recover is not reported as recovered when one of its client groups stops during
 * the degradation.
 */
export function checkStoppedClients(index: number): string | undefined {
  // The simple graphs have more metastable failures.
  const { graph, seconds } = generate(index, index % 2 === 1);
  const before = verdictOf(graph, seconds);
  if (before?.kind !== "not-recovered") return undefined;
  for (const [name, group] of Object.entries(graph.clients))
    for (const fraction of "from" in group || "until" in group ? [] : [0.1, 0.4, 0.7]) {
      const until = `${Math.ceil((before.faultEndUs + fraction * before.withinUs) / 1000)}ms`;
      const after = verdictOf(
        { ...graph, clients: { ...graph.clients, [name]: { ...group, until } } },
        seconds,
      );
      if (after?.kind === "recovered") return `${name} until ${until}: ${describe(before, after)}`;
    }
  return undefined;
}

/**
 * Checks that two independent systems whose faults start together get the worse of their verdicts, or an inconclusive
 * one.
 */
export function checkTwoSystems(index: number): string | undefined {
  const { graph, seconds } = generate(index);
  const [fault] = graph.faults;
  const first = { ...graph, faults: [fault!] };
  const timing = { at: fault!["at"], ...("for" in fault! && { for: fault["for"] }) };
  const second: Graph = {
    ...graph,
    services: { other: { concurrency: 1, serviceTime: "20ms" } },
    clients: { z: { calls: "other", rate: "25/s", policy: { timeout: "1s", retry: { maxAttempts: 3 } } } },
    faults: [
      {
        ...timing,
        ...[{ load: "z", to: "28/s" }, { "slow-node": "other", factor: 1.2 }, { pause: "other" }][index % 3],
      },
    ],
  };
  const alone = [verdictOf(first, seconds), verdictOf(second, seconds)];
  // An ineffective fault is ignored once another fault has had an effect.
  if (alone[0]?.faultEndUs !== alone[1]?.faultEndUs || !hasEffect(first, seconds)) return undefined;
  const both = verdictOf(
    {
      ...graph,
      services: { ...first.services, ...second.services },
      clients: { ...first.clients, ...second.clients },
      faults: [...first.faults, ...second.faults],
    },
    seconds,
  );
  const timesUs = alone.map((one) => (one?.kind === "recovered" ? one.recoveryTimeUs : NaN));
  const isConsistent =
    both?.kind === "recovered"
      ? both.recoveryTimeUs === Math.max(...timesUs)
      : both?.kind === "inconclusive" || alone.some((one) => one?.kind === "not-recovered");
  return isConsistent ? undefined : describe(...alone, both);
}
