import { expect, it } from "vitest";
import { createRun, warningsOf } from "../../src/scenario/index.ts";
import { open } from "./open.ts";

const RESTART = "[{ at: 500ms, crash: n1, for: 20ms }]";
const TOKENS = "session: token";

interface Setup {
  readonly options?: string;
  readonly workload?: string;
  readonly faults?: string;
}

/** Runs a one-node cluster with and without a setting. */
function compare(program: string, setting: string, { options = "", workload = "", faults = RESTART }: Setup) {
  const text = `lightcone: 2
title: T
cluster: { program: ${program}, nodes: 1, disk: { fsyncLatency: 2ms..9ms }, options: { ${options} } }
workload: { clients: 3, keys: 2, rate: 60/s, ${workload} }
faults: ${faults}
checks: []
run: { until: 1200ms }`;
  const [option, value] = setting.split("=") as [string, string];
  const scenario = open(text, [[`cluster.options.${option}`, value]]);
  const [changed, original] = [scenario, open(text)].map((one) => {
    const run = createRun(one);
    run.advance();
    // Timers without an effect still shift the numbers of events.
    return JSON.stringify(run.cluster.history, (key, field: unknown) =>
      key === "event" ? undefined : field,
    );
  });
  const prefix = `\`cluster.options.${option}\` has no effect`;
  return {
    isReported: warningsOf(scenario).some((warning) => warning.startsWith(prefix)),
    hasEffect: changed !== original,
  };
}

const INEFFECTIVE: readonly (readonly [program: string, settings: string, setup?: Setup])[] = [
  ["abd", "retransmitInterval=1ms bug=acknowledge-before-sync bug=minority-quorum"],
  ["causal", "dependencies=false antiEntropyInterval=5ms dependencyTimeout=1ms", { workload: TOKENS }],
  ["causal", "conflicts=arrival"],
  ["quorum", "placement=first virtualNodes=2 antiEntropyInterval=10ms", { options: "n: 1, r: 1, w: 1" }],
  ["multi-leader", "replication=state maxSkew=1ms gossipInterval=5ms"],
  ["multi-leader", "bug=merge-by-sum", { options: "crdt: g-counter", workload: "kind: counter" }],
  ["multi-leader", "bug=remove-by-value", { options: "crdt: or-set", workload: "kind: set" }],
  ["multi-leader", "bug=no-causal-order", { options: "crdt: text", workload: "kind: text" }],
  ["multi-paxos", "heartbeatInterval=5ms retransmitInterval=1ms bug=accept-anything"],
  ["multi-paxos", "backoff=1ms bug=ignore-accepted", { options: "proposers: any", faults: "[]" }],
  ["primary-backup", "failover=manual heartbeatInterval=5ms fencing=false", { workload: TOKENS }],
  ["primary-backup", "failoverTimeout=60ms reads=any", { faults: "[]" }],
  [
    "raft",
    "heartbeatInterval=5ms checkQuorum=true bug=ack-before-sync bug=skip-log-check bug=commit-most-frequent",
  ],
  ["raft", "heartbeatInterval=140ms clockDriftBound=9", { options: "reads: lease" }],
  ["spanner", "placement=hash retransmitInterval=1ms", { workload: "kind: transactions" }],
  ["spanner", "bug=forget-prepared", { faults: "[]" }],
  ["spanner", "bug=read-past-prepared", { workload: "mix: { write: 1 }" }],
];

it.each(
  INEFFECTIVE.flatMap(([program, settings, setup = {}]) =>
    settings.split(" ").map((setting) => [program, setting, setup] as const),
  ),
)("warns that %s ignores %s on one node", (program, setting, setup) => {
  expect(compare(program, setting, setup)).toEqual({ isReported: true, hasEffect: false });
});

it.each<[string, string, Setup]>([
  ["abd", "operationTimeout=3ms", {}],
  ["causal", "conflicts=arrival", { workload: TOKENS }],
  ["primary-backup", "failoverTimeout=60ms", {}],
  ["primary-backup", "reads=any", {}],
  ["spanner", "bug=read-past-prepared", { workload: "kind: transactions" }],
])("does not warn if %s uses %s on one node", (program, setting, setup) => {
  expect(compare(program, setting, setup)).toEqual({ isReported: false, hasEffect: true });
});
