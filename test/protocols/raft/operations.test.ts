import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { valuesOf } from "../../../src/base/index.ts";
import { Fuzzer, fuzzTargetOf, runFuzzJob, TrialRunner } from "../../../src/experiments/index.ts";
import { toOperations } from "../../../src/history/index.ts";
import { latestConfiguration } from "../../../src/protocols/raft/configuration.ts";
import { createRun, type Run } from "../../../src/scenario/index.ts";
import { evaluate, open, resultOf } from "../../scenario/open.ts";
import { isThorough } from "../../thorough.ts";
import { MS, notesOf, SECOND, stateOf } from "./raft-cluster.ts";

/** Runs a Raft cluster whose first leader is n1. `cluster` and `options` are the contents of YAML maps. */
function run(cluster: string, options: string, rest: string, record: "full" | "least" = "full"): Run {
  const text = `lightcone: 2
title: T
cluster: { ${cluster}, program: raft, options: { initialLeader: n1, ${options} } }
network: { latency: 1ms }
${rest}`;
  const simulation = createRun(open(text), { record });
  simulation.advance();
  return simulation;
}

/** Returns `faults` that send each command to the leader, one per second from 1 s on. */
function commands(list: readonly string[], others = ""): string {
  const faults = list.map((text, index) => {
    const [command, target] = text.split(": ");
    return `{ at: ${index + 1}s, admin: leader, command: ${command}, target: ${target} }`;
  });
  return `faults: [${faults.join(", ")}, ${others}]\nrun: { until: ${list.length + 3}s }\n`;
}

const proposals = ({ cluster }: Run): string[] => notesOf(cluster, "configuration").map(({ text }) => text);
const rejections = ({ cluster }: Run): string[] =>
  valuesOf(cluster.notes).flatMap(({ fault }) => fault?.missed ?? []);
const operationsOf = ({ cluster }: Run) => toOperations(valuesOf(cluster.history));
const knownBad = (name: string): string => readFileSync(`scenarios/known-bad/${name}.yaml`, "utf8");

describe("membership changes", () => {
  it("can elect two leaders in a term when 3 voters become 5 in one step, but not with joint consensus (§6)", () => {
    const verdicts = (bug: string): string[] =>
      Array.from({ length: 20 }, (_, seed) => {
        const { checks } = resultOf(open(knownBad("skip-joint-consensus"), [["bug", bug]]), String(seed));
        return checks.find(({ name }) => name === "raft/election-safety")!.verdict;
      });
    expect(verdicts("skip-joint-consensus")).toContain("invalid");
    expect(new Set(verdicts("none"))).toEqual(new Set(["valid"]));
  });

  it("pass through the joint configuration, after which a removed leader steps down", () => {
    const result = run("nodes: 5", "membership: joint, initialVoters: 3", commands(["set-voters: [n4, n5]"]));
    expect(proposals(result)).toEqual([
      "proposes voters n4 n5, old voters n1 n2 n3",
      "proposes voters n4 n5",
    ]);
    const leaders = notesOf(result.cluster, "elected").map(({ node }) => result.cluster.nameOf(node));
    expect([["n4"], ["n5"]]).toContainEqual(leaders);
    for (const name of ["n1", "n2", "n3"])
      expect(stateOf(result.cluster, name)).toMatchObject({ role: "follower", currentTerm: 1 });
  });

  it("are rejected during a leadership transfer", () => {
    const transfer =
      "{ at: 900ms, pause: n2 }, { at: 950ms, admin: n1, command: transfer-leadership, target: n2 }";
    const result = run("nodes: 3", "membership: single-server", commands(["remove-member: n3"], transfer));
    expect(proposals(result)).toEqual([]);
    expect(rejections(result)).toEqual([expect.stringContaining("a leadership transfer is in progress")]);
  });

  it("are undone when their entry is overwritten", () => {
    const faults = commands(["remove-member: n3"], "{ at: 990ms, isolate: n1, for: 1s }");
    const result = run("nodes: 3", "membership: single-server", faults);
    expect(proposals(result)).toEqual(["proposes voters n1 n2"]);
    expect(latestConfiguration(stateOf(result.cluster, "n1")).voters).toEqual([0, 1, 2]);
  });

  it("do not count a learner toward a quorum or let it campaign", () => {
    const rest = `workload: { clients: 1, script: [{ at: 1s, client: c1, write: [x, 1] }] }
faults: [{ at: 500ms, crash: n2 }, { at: 2s, crash: n1 }]
run: { until: 4s }`;
    const { cluster } = run("nodes: 3", "initialLearners: 1", rest);
    expect(stateOf(cluster, "n3")).toMatchObject({ role: "follower", currentTerm: 1, commitIndex: 1 });
    expect(stateOf(cluster, "n3").log.entries.length).toBeGreaterThan(1);
  });

  it("exclude a node that has missed its removal from the convergence check", () => {
    const faults = commands(["remove-member: n3"], "{ at: 990ms, isolate: n3, for: 500ms }");
    const workload =
      "workload: { clients: 1, target: n1, script: [{ at: 1.2s, client: c1, write: [x, 1] }] }";
    const result = run(
      "nodes: 3",
      "membership: single-server",
      `${faults}${workload}\nchecks: [convergence]`,
    );
    expect(stateOf(result.cluster, "n3").machine.store.size).toBe(0);
    expect(stateOf(result.cluster, "n1")).toMatchObject({ role: "leader", currentTerm: 1 });
    expect(evaluate(result).checks).toMatchObject([{ verdict: "valid", why: "n1, n2 agree on 1 key" }]);
  });

  it.each([
    ["fixed", "add-voter: n4", "it requires `membership: single-server` or `membership: joint`"],
    ["single-server", "set-voters: [n1, n2, n4]", "changing several voters requires `membership: joint`"],
    ["joint", "add-voter: n2", "the membership would not change"],
    ["joint", "promote-learner: n4", "n4 is not a learner"],
  ])("with `membership: %s` reject %s", (membership, command, reason) => {
    const result = run("nodes: 4", `membership: ${membership}, initialVoters: 3`, commands([command]));
    expect(rejections(result)).toEqual([reason]);
  });

  // Finding `change-before-commit` takes up to a few thousand runs.
  const quick = ["concurrent-changes", "skip-joint-consensus"];
  it.each(isThorough ? [...quick, "change-before-commit"] : quick)(
    "let the fuzzer find %s without its schedule",
    (bug) => {
      const text = (value: string): string => `lightcone: 2
title: T
cluster: { nodes: 4, program: raft, options: { membership: single-server, bug: ${value} } }
run: { until: 2s }`;
      const runner = new TrialRunner();
      const fuzzer = new Fuzzer({ target: fuzzTargetOf(open(text(bug))), seed: "1", runs: 20_000 });
      let [job] = fuzzer.next();
      for (; job !== undefined && !("reduce" in job); [job] = fuzzer.next())
        fuzzer.take([runFuzzJob(job, runner)]);
      const { data } = (job as Extract<typeof job, { reduce: unknown }>).reduce.finding;
      const cluster = { ...(data["cluster"] as object), options: { membership: "single-server" } };
      const { checks } = runner.run({ ...data, cluster, checks: ["raft/*"] })!.result;
      expect(new Set(checks.map(({ verdict }) => verdict))).toEqual(new Set(["valid"]));
    },
    300_000,
  );
});

/** The expected outcomes were measured on etcd 3.4.23. */
describe("compatibility with etcd", () => {
  const etcd = "membership: single-server, strictReconfigCheck: true, maxLearners: 1";
  const unhealthy = "too few voters are active for `strictReconfigCheck`";

  it("blocks writes and removals until a voter that was added to a single node starts", () => {
    const faults = commands(["add-voter: n2", "remove-member: n2"], "{ at: 3s, restart: n2 }");
    const workload =
      "workload: { clients: 1, target: n1, script: [{ at: 1.5s, client: c1, write: [x, 1] }] }";
    const result = run("nodes: 2, initiallyDown: 1", `${etcd}, initialVoters: 1`, faults + workload);
    expect(rejections(result)).toEqual(["another membership change is in progress"]);
    expect(operationsOf(result)[0]!.completeUs).toBeGreaterThan(3 * SECOND);
  });

  it("rejects a second learner, and the promotion of one that has not started", () => {
    const faults = commands(["add-learner: n4", "add-learner: n5", "promote-learner: n4"]);
    const result = run("nodes: 5, initiallyDown: 2", `${etcd}, initialVoters: 3`, faults);
    expect(rejections(result)).toEqual(["`maxLearners` is reached", "n4 has not caught up"]);
  });

  it.each([
    ["1.5s", ["n4 has not caught up"]],
    ["1.9s", []],
  ])(
    "promotes a learner that stops at %s of a 2 s load only if it has nine tenths of the log",
    (at, expected) => {
      const load = "workload: { clients: 1, rate: 100/s, arrivals: constant, mix: { write: 100 } }\n";
      const faults = commands(["add-learner: n4", "promote-learner: n4"], `{ at: ${at}, crash: n4 }`);
      expect(rejections(run("nodes: 4", `${etcd}, initialVoters: 3`, load + faults))).toEqual(expected);
    },
  );

  it("with one of three voters down, accepts only its removal and then one new voter", () => {
    const early = ["add-voter: n4", "add-learner: n4", "remove-member: n2"];
    const faults = commands([...early, "remove-member: n3", "add-voter: n4", "add-voter: n5"]);
    const result = run("nodes: 5, initiallyDown: 3", `${etcd}, initialVoters: 3`, faults);
    expect(proposals(result)).toEqual(["proposes voters n1 n2", "proposes voters n1 n2 n4"]);
    expect(rejections(result)).toEqual([unhealthy, unhealthy, unhealthy, unhealthy]);
  });

  it("times out a write that was forwarded to a failed leader after 7 s, but serves a read after the election", () => {
    const rest = `workload:
  clients: 3
  target: n2
  policy: { timeout: 20s }
  script:
    - { at: 500ms, client: c1, write: [x, 1] }
    - { at: 1010ms, client: c1, write: [x, 2] }
    - { at: 1020ms, client: c2, read: x }
    - { at: 3s, client: c3, write: [x, 3] }
faults: [{ at: 1s, crash: n1 }]
run: { until: 10s }`;
    const result = run("nodes: 3", "forwarding: {}", rest);
    const [before, lost, read, after] = operationsOf(result);
    const electedUs = notesOf(result.cluster, "elected")[0]!.timeUs;
    expect([before!.type, lost!.type, read!.type, after!.type]).toEqual(["ok", "info", "ok", "ok"]);
    expect(lost!.completeUs! - lost!.invokeUs!).toBe(7 * SECOND + 2 * MS);
    expect(read!.completeUs! - electedUs).toBeLessThan(50 * MS);
  });
});

describe("snapshots", () => {
  it("are synced to disk when they are installed, even if no entry follows", () => {
    const idle = `workload: { clients: 1, rate: 100/s, mix: { write: 100 }, until: 1s }
faults: [{ at: 0s, crash: n3, for: 2s }, { at: 4s, crash: all }, { at: 4.1s, restart: n3 }]
run: { until: 5s }`;
    const { cluster } = run(
      "nodes: 3, disk: { fsyncLatency: 1ms }",
      "snapshot: { threshold: 1, trailingEntries: 0 }",
      idle,
    );
    const [installed] = notesOf(cluster, "install-snapshot");
    expect(stateOf(cluster, "n3").snapshot?.index).toBe(installed!.value);
  });

  const load = "workload: { clients: 2, rate: 1000/s, mix: { write: 100 }, keys: 20, until: 7s }";
  const rest = `${load}
faults: [{ at: 1s, crash: n3, for: 4s }, { at: 6s, crash: all, for: 100ms }]
run: { until: 10s }
checks: [raft/*]
metrics: [writes-ok]`;

  it("bring a follower up to date, survive a restart, and leave the whole log to the metrics", () => {
    const result = run(
      "nodes: 3",
      "snapshot: { threshold: 100 }",
      rest.replace("[writes-ok]", "[discarded-writes]"),
    );
    const { cluster } = result;
    expect(notesOf(cluster, "install-snapshot")[0]).toMatchObject({ node: 2 });
    expect(cluster.violations).toEqual([]);
    expect(new Map(stateOf(cluster, "n3").machine.store)).toEqual(
      new Map(stateOf(cluster, "n1").machine.store),
    );
    expect(evaluate(result).metrics["discarded-writes"]).toBe(0);
  });

  it("free the log of a run that records only metrics, without changing the run", () => {
    const [full, least] = (["full", "least"] as const).map((record) =>
      run("nodes: 3", "snapshot: { threshold: 100 }", rest, record),
    );
    expect(least!.result().fingerprint).toBe(full!.result().fingerprint);
    expect(least!.cluster.violations).toEqual([]);
    expect(stateOf(full!.cluster, "n1").log.entries.length).toBeGreaterThan(6_000);
    expect(stateOf(least!.cluster, "n1").log.entries.length).toBeLessThan(2_500);
  });

  it("are not sent to a follower that needs only trailing entries", () => {
    const faults = "faults: [{ at: 1s, pause: n3, for: 100ms }, { at: 1s, isolate: n3, for: 100ms }]";
    const installs = (trailingEntries: number): number => {
      const options = `electionTimeout: 1s..2s, snapshot: { threshold: 10, trailingEntries: ${trailingEntries} }`;
      return notesOf(
        run("nodes: 3", options, `${load}\n${faults}\nrun: { until: 2s }`).cluster,
        "install-snapshot",
      ).length;
    };
    expect(installs(500)).toBe(0);
    expect(installs(20)).toBe(1);
  });
});

describe("session expiry", () => {
  it("spares a session that keeps sending requests", () => {
    const load =
      "workload: { clients: 1, thinkTime: constant(50ms), mix: { write: 100 } }\nrun: { until: 3s }";
    expect(notesOf(run("nodes: 3", "sessionTimeout: 500ms", load).cluster, "expire-sessions")).toEqual([]);
  });

  it("appends no entry during a leadership transfer", () => {
    // The target is paused, so the transfer lasts from 900 ms until its timeout. The session is idle at the check at 1 s.
    const scenario = (
      faults: string,
    ): string => `workload: { clients: 1, script: [{ at: 100ms, client: c1, write: [x, 1] }] }
faults: [{ at: 800ms, pause: n2 }, ${faults}]
run: { until: 3s }`;
    const expiryUs = (faults: string): number =>
      notesOf(run("nodes: 3", "sessionTimeout: 500ms", scenario(faults)).cluster, "expire-sessions")[0]!
        .timeUs;
    const transfer = "{ at: 900ms, admin: n1, command: transfer-leadership, target: n2 }";
    expect(expiryUs(transfer) - expiryUs("")).toBe(500 * MS);
  });

  // The response to the first write is lost, and its retry arrives 2 s later, after another client's write.
  const rest = `workload:
  clients: 2
  target: n1
  policy: { timeout: 2s, retry: { maxAttempts: 2, initialBackoff: 1ms } }
  script:
    - { at: 100ms, client: c1, write: [x, 1] }
    - { at: 300ms, client: c2, read: x }
    - { at: 400ms, client: c2, write: [x, 2] }
    - { at: 3s, client: c2, read: x }
faults: [{ at: 50ms, cut: [n1, c1], for: 1s }]
run: { until: 12s }
checks: [linearizable]`;

  it.each([
    ["500ms", "invalid"],
    ["3s", "valid"],
  ])(
    "with a timeout of %s, gives a retry after 2 s the verdict %s and empties every session table",
    (timeout, verdict) => {
      const result = run("nodes: 3", `sessionTimeout: ${timeout}`, rest);
      expect(evaluate(result).checks[0]!.verdict).toBe(verdict);
      for (const name of ["n1", "n2", "n3"])
        expect(stateOf(result.cluster, name).machine.sessions.size).toBe(0);
    },
  );
});
