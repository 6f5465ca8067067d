import { describe, expect, it } from "vitest";
import { valuesOf } from "../../../src/base/index.ts";
import type { Context } from "../../../src/runtime/index.ts";
import { onPromise } from "../../../src/protocols/multi-paxos/proposer.ts";
import type { PaxosState } from "../../../src/protocols/multi-paxos/state.ts";
import { createRun, parseScenario, type Run } from "../../../src/scenario/index.ts";
import { isThorough } from "../../thorough.ts";
import { evaluate } from "../../scenario/open.ts";

interface Setup {
  readonly options?: string;
  readonly nodes?: number;
  readonly rest: string;
}

function runOf({ options = "{}", nodes = 5, rest }: Setup, seed = "1"): Run {
  const text = `lightcone: 2
title: T
cluster: { nodes: ${nodes}, program: multi-paxos, options: ${options}, disk: { fsyncLatency: "exponential(1ms)" } }
${rest}
`;
  const parsed = parseScenario(text, "f.yaml");
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  const run = createRun(parsed.value, { seed });
  run.advance();
  return run;
}

const failedChecks = (run: Run): string[] =>
  evaluate(run)
    .checks.filter(({ verdict }) => verdict !== "valid")
    .map(({ name, verdict }) => `${name} ${verdict}`);

const statesOf = (run: Run): PaxosState[] =>
  run.cluster.nodes.filter(({ isReplica }) => isReplica).map(({ state }) => state as PaxosState);

const notes = (run: Run, kind: string): number =>
  valuesOf(run.cluster.notes).filter((note) => note.kind === kind).length;

const nemesis = (kinds: string): string => `
network: { latency: "lognormal(5ms, 0.6)", loss: 0.02, duplicate: 0.02 }
workload: { clients: 4, thinkTime: "exponential(20ms)", keys: 2, policy: { preset: failover, timeout: 150ms }, until: 4s }
nemesis: { from: 200ms, until: 4s, every: "exponential(200ms)", for: 50ms..400ms, kinds: [${kinds}] }
run: { until: 7s }`;
const anything = nemesis("crash, pause, partition, isolate, cut, slow-link");

const seeds = Array.from({ length: isThorough ? 30 : 5 }, (_, index) => String(index + 1));

/** Dueling proposers. Phase 2 is slower than phase 1, so each proposer preempts the other before it completes. */
const duel = `
network: { latency: 5ms, latencyByMessage: { Accept: 30ms } }
workload:
  clients: 2
  policy: { preset: failover, timeout: 20s, deadline: 20s }
  overrides: { c1: { target: n1 }, c2: { target: n5 } }
  script: [{ at: 100ms, client: c1, write: [x, 1] }, { at: 120ms, client: c2, write: [x, 2] }]
run: { until: 5s }`;

describe("Multi-Paxos (Lamport, Paxos Made Simple)", () => {
  it("is safe and linearizable under random faults, with or without a distinguished proposer (§2.2, §3)", () => {
    for (const seed of seeds) {
      expect(failedChecks(runOf({ rest: anything }, seed)), `seed ${seed}`).toEqual([]);
      const anyone = runOf({ options: "{ proposers: any }", nodes: 3, rest: anything }, seed);
      expect(failedChecks(anyone), `anyone, seed ${seed}`).toEqual([]);
    }
  });

  it("adopts the accepted value with the highest ballot, regardless of the order of promises (§2.2, P2c)", () => {
    const [state] = statesOf(runOf({ rest: "run: { until: 1ms }" }));
    const ballot = { round: 5, node: 0 };
    Object.assign(state!, { phase: "preparing", ballot });
    const fiveNodes = { replicas: [0, 1, 2, 3, 4] } as unknown as Context;
    for (const [from, round] of [
      [1, 4],
      [2, 3],
    ] as const) {
      const accepted = [[1, { ballot: { round, node: from }, command: null }]] as const;
      onPromise(state!, from, { kind: "Promise", ballot, accepted, learned: 0 }, fiveNodes);
    }
    expect(state!.reported.get(1)!.ballot.round).toBe(4);
  });

  it("elects a distinguished proposer and resumes after faults end, and all nodes learn the log (§2.4)", () => {
    for (const seed of seeds.slice(0, 10)) {
      const rest = anything.replace("until: 4s }", "until: 6s }");
      const run = runOf({ rest }, seed);
      const states = statesOf(run);
      expect(states.filter(({ phase }) => phase === "leading")).toHaveLength(1);
      expect(new Set(states.map(({ log }) => log.length)).size).toBe(1);
      const late = valuesOf(run.cluster.history).filter(
        ({ type, timeUs }) => type === "ok" && timeUs > 5.5e6,
      );
      expect(late.length).toBeGreaterThan(0);
    }
  });

  it("skips phase 1 once a proposer is established (§3)", () => {
    const rest = `
workload: { clients: 1, thinkTime: 10ms, from: 1s, mix: { write: 1 } }
run: { until: 5s }`;
    const run = runOf({ rest });
    const prepared = valuesOf(run.cluster.notes).filter(({ kind }) => kind === "prepare");
    expect(prepared.length).toBeGreaterThan(0);
    expect(prepared.filter(({ timeUs }) => timeUs > 1e6)).toEqual([]);
    expect(statesOf(run)[0]!.log.length).toBeGreaterThan(100);
  });

  it("livelocks with dueling proposers, and makes progress with random backoff (§2.4)", () => {
    const livelock = runOf({ options: "{ proposers: any, backoff: 0s }", rest: duel });
    expect(evaluate(livelock).operations.ok).toBe(0);
    expect(notes(livelock, "prepare")).toBeGreaterThan(100);
    const ended = runOf({ options: '{ proposers: any, backoff: "exponential(50ms)" }', rest: duel });
    expect(evaluate(ended).operations.ok).toBe(2);
    // No operation completed, so there is nothing to check.
    expect(failedChecks(livelock)).toEqual(["linearizable inapplicable"]);
    expect(failedChecks(ended)).toEqual([]);
  });

  it.each([
    ["forget-promise", "crash, crash, isolate"],
    ["ignore-accepted", "isolate, partition, crash"],
    ["accept-anything", "pause, isolate, partition"],
  ])("violates an invariant with the bug %s", (bug, kinds) => {
    const options = `{ proposers: any, bug: ${bug} }`;
    const found = seeds.flatMap((seed) =>
      failedChecks(runOf({ options, nodes: 3, rest: nemesis(kinds) }, seed)),
    );
    expect(found.filter((name) => name.includes("multi-paxos/")).length).toBeGreaterThan(0);
  });
});
