import { createRun, parseScenario, type Run, type Scenario } from "../../src/scenario/index.ts";
import type { TraceLevel } from "../../src/kernel/index.ts";

/** Reads a scenario's text; throws its errors. */
export function scenarioOf(text: string): Scenario {
  const parsed = parseScenario(text, "bench.yaml");
  if (!parsed.ok) throw new Error(parsed.error.map(({ problem }) => problem).join("; "));
  return parsed.value;
}

/** A run to its end, or to a number of events. */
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

/** Raft as a class would use it: five nodes, five clients that wait for their answers, all invariants watched. */
export const RAFT = `
lightcone: 1
title: Five nodes and five clients
concept: consensus
cluster: { nodes: 5, program: raft, options: { electionTimeout: 150ms..300ms, heartbeatInterval: 50ms } }
network: { latency: "lognormal(5ms, 0.4)" }
workload: { clients: 5, thinkTime: exponential(5ms), mix: { read: 50, write: 40, cas: 10 }, keys: 10 }
run: { until: 1h }
checks: [raft/*]
`;

/** A store with many writes a second, spread over so many keys. */
export function raftWithKeys(keys: number, seconds: number): string {
  return `
lightcone: 1
title: Three nodes and many keys
concept: consensus
cluster: { nodes: 3, program: raft }
network: { latency: "lognormal(2ms, 0.3)" }
workload: { clients: 4, rate: 2000/s, mix: { write: 100 }, keys: ${keys} }
run: { until: ${seconds}s }
`;
}

/** A leaderless store with the same clients; read repair, and version vectors or timestamps. */
export function quorumOf(versions: string): string {
  return `
lightcone: 1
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
lightcone: 1
title: An election
concept: consensus
cluster: { nodes: 5, program: raft, options: { electionTimeout: 150ms..300ms, heartbeatInterval: 50ms } }
network: { latency: "uniform(1ms, 5ms)" }
run: { until: 500ms }
checks: [raft/election-safety]
metrics: [time-to-leader]
`;

/** About so many requests to a store within ten seconds, nine reads to a write. */
export function requestsTo(program: string, requests: number): string {
  return `
lightcone: 1
title: Many requests
cluster: { nodes: 1, program: ${program} }
workload: { clients: 50, rate: ${requests / 10}/s, mix: { read: 90, write: 10 }, keys: 1000 }
run: { until: 10s, limits: { events: 1000000000, memory: 8GB } }
checks: []
metrics: [latency p50, latency p99, goodput, operations-ok, messages]
`;
}
