import { createRun, loadPrograms, parseScenario, type Run, type Scenario } from "../../src/scenario/index.ts";
import type { TraceLevel } from "../../src/kernel/index.ts";

await loadPrograms();

/** Parses a scenario, throwing if it is invalid. */
export function scenarioOf(text: string): Scenario {
  const parsed = parseScenario(text, "bench.yaml");
  if (!parsed.ok) throw new Error(parsed.error.map(({ problem }) => problem).join("; "));
  return parsed.value;
}

/** Runs a scenario to completion or for `maxEvents` events. */
export function runScenario(scenario: Scenario, seed: string, trace: TraceLevel, maxEvents = Infinity): Run {
  const run = createRun(scenario, { seed, trace });
  while (run.cluster.events < maxEvents && run.advance({ maxEvents }) === "running");
  return run;
}

/** Parses a scenario once, and returns a function that runs it for a number of events. */
export function workOf(text: string, trace: TraceLevel, maxEvents: number): () => Run {
  const scenario = scenarioOf(text);
  return () => runScenario(scenario, "1", trace, maxEvents);
}

/** A typical classroom Raft scenario: five nodes and five closed-loop clients, with all invariants checked. */
export const RAFT = `
lightcone: 2
title: Five nodes and five clients
concept: consensus
cluster: { nodes: 5, program: raft, options: { electionTimeout: 150ms..300ms, heartbeatInterval: 50ms } }
network: { latency: "lognormal(5ms, 0.4)" }
workload: { clients: 5, thinkTime: exponential(5ms), mix: { read: 50, write: 40, cas: 10 }, keys: 10 }
run: { until: 1h }
checks: [raft/*]
`;

/** Returns a Raft scenario with a high write rate spread over `keys` keys. */
export function raftWithKeys(keys: number, seconds: number): string {
  return `
lightcone: 2
title: Three nodes and many keys
concept: consensus
cluster: { nodes: 3, program: raft }
network: { latency: "lognormal(2ms, 0.3)" }
workload: { clients: 4, rate: 2000/s, mix: { write: 100 }, keys: ${keys} }
run: { until: ${seconds}s }
`;
}

/**
 * Returns a leaderless store scenario with five clients and read repair. `versions` selects version vectors or
 * timestamps.
 */
export function quorumOf(versions: string): string {
  return `
lightcone: 2
title: Five nodes, three copies, five clients
concept: replication
cluster: { nodes: 5, program: quorum, options: { n: 3, r: 2, w: 2, versions: ${versions} } }
network: { latency: "lognormal(5ms, 0.4)" }
workload: { clients: 5, session: token, thinkTime: exponential(5ms), mix: { read: 50, write: 50 }, keys: 10, target: random }
run: { until: 1h }
checks: [quorum/*]
`;
}

/** The shortest useful run: five nodes elect a leader. */
export const ELECTION = `
lightcone: 2
title: An election
concept: consensus
cluster: { nodes: 5, program: raft, options: { electionTimeout: 150ms..300ms, heartbeatInterval: 50ms } }
network: { latency: "uniform(1ms, 5ms)" }
run: { until: 500ms }
checks: [raft/election-safety]
metrics: [time-to-leader]
`;

/** Returns a scenario that sends about `requests` requests to a store in ten seconds, 90% of them reads. */
export function requestsTo(program: string, requests: number): string {
  return `
lightcone: 2
title: Many requests
cluster: { nodes: 1, program: ${program} }
workload: { clients: 50, rate: ${requests / 10}/s, mix: { read: 90, write: 10 }, keys: 1000 }
run: { until: 10s, limits: { events: 1000000000, memory: 8GB } }
checks: []
metrics: [latency p50, latency p99, goodput, operations-ok, messages]
`;
}
