import * as fc from "fast-check";
import { expect, test } from "vitest";
import { replicaFlaw } from "../../src/session/index.ts";
import { stores, type Component } from "../properties/components.ts";
import { scaledRuns } from "../thorough.ts";
import { runToEnd } from "./small-run.ts";

type Run = Awaited<ReturnType<typeof runToEnd>>;

/** Returns the values and the flaw of each replica that stores data, just after an event. */
async function replicasAfter({ session, info, data }: Run, event: number) {
  const { nodes } = await session.frame({ event });
  return nodes.flatMap(({ values }, node) =>
    values === undefined ? [] : { ...values, flaw: replicaFlaw(info, data, node, values, event) },
  );
}

const replicasAt = (run: Run, timeUs: number) => replicasAfter(run, run.data.columns.lastAt(timeUs));

const WORKERS = {
  replicas: 2,
  locks: { counter: { store: "db", ttl: "2s", fencing: true } },
  endpoints: { increment: { lock: "counter", steps: { serviceTime: "100ms" } } },
};

interface Setup {
  readonly program: string;
  readonly options?: object;
  /** A workload kind, `register` for the default one, or `lease` for a service that keeps a lease in the store. */
  readonly kind: string;
}

/** Returns a fault-free scenario in which clients take turns to update the store at the given times. */
function scenarioOf({ program, options, kind }: Setup, timesMs: readonly number[], seed = 1): string {
  const operation = (index: number): object => {
    if (kind === "lease") return { call: "increment" };
    return { [kind === "register" ? "write" : "add"]: ["x", index + 1] };
  };
  const script = timesMs.map((ms, index) => ({
    at: `${ms}ms`,
    client: `c${1 + (index % 3)}`,
    ...operation(index),
  }));
  const target =
    kind === "lease" ? { calls: "workers" } : { calls: "db", ...(kind !== "register" && { kind }) };
  return JSON.stringify({
    lightcone: 2,
    title: "A healthy store",
    services: { db: { program, nodes: 3, options }, ...(kind === "lease" && { workers: WORKERS }) },
    clients: { users: { ...target, count: ["c1", "c2", "c3"], script } },
    network: { latency: "uniform(1ms, 10ms)" },
    run: { until: "5s" },
    seed,
  });
}

function supportsCas({ program: { server }, options }: Component): boolean {
  const unsupported =
    server?.disabledOperations?.(options.parse({}))?.operations ?? server?.unsupportedOperations;
  return unsupported?.includes("cas") !== true;
}

const setups: Setup[] = [
  ...stores.map(({ name }) => ({ program: name, kind: "register" })),
  ...stores.filter(supportsCas).map(({ name }) => ({ program: name, kind: "lease" })),
  { program: "quorum", options: { versions: "vector", conflicts: "siblings" }, kind: "register" },
  ...["operation", "state"].flatMap((replication) => [
    { program: "multi-leader", options: { crdt: "lww-register", replication }, kind: "register" },
    { program: "multi-leader", options: { crdt: "pn-counter", replication }, kind: "counter" },
    { program: "multi-leader", options: { crdt: "or-set", replication }, kind: "set" },
  ]),
];

test.each(setups)(
  "without faults, no replica of $program diverges or stays stale ($kind, $options)",
  async (setup) => {
    // The updates are close enough together to be concurrent.
    const times = fc.array(fc.integer({ min: 1_000, max: 1_020 }), { minLength: 2, maxLength: 6 });
    const property = fc.property(times, fc.nat(), async (timesMs, seed) => {
      const run = await runToEnd(scenarioOf(setup, timesMs, seed));
      const { columns } = run.data;
      for (let event = columns.lastAt(1e6); event <= columns.lastAt(2e6); event++)
        expect((await replicasAfter(run, event)).filter(({ hasDiverged }) => hasDiverged)).toEqual([]);
      const settled = await replicasAt(run, 5e6);
      expect(settled.flatMap(({ shown }) => shown).some(({ stored }) => stored !== null)).toBe(true);
      expect(settled.filter(({ flaw }) => flaw !== "")).toEqual([]);
    });
    await fc.assert(property, { numRuns: scaledRuns(30), seed: 1, endOnFailure: true });
  },
);

test("shows whether a lease is held instead of its record", async () => {
  const run = await runToEnd(scenarioOf({ program: "raft", kind: "lease" }, [1_000]));
  const leasesAt = async (timeUs: number) =>
    (await replicasAt(run, timeUs)).map(({ shown }) => shown[0]!.value);
  expect(await leasesAt(1.13e6)).toEqual(["leased", "leased", "leased"]);
  expect(await leasesAt(2e6)).toEqual(["free", "free", "free"]);
});

test("does not call a replaced Raft leader diverged while the others catch up with it", async () => {
  // n1 commits the write of 2, but cannot tell the others. They apply it only after they have elected a new leader.
  const run = await runToEnd(`lightcone: 2
title: A replaced leader
cluster: { nodes: 3, program: raft, options: { initialLeader: n1 } }
workload: { clients: 1, script: [{ at: 500ms, client: c1, write: [x, 1] }, { at: 1s, client: c1, write: [x, 2] }] }
network: { latency: 10ms }
faults: [{ at: 1025ms, cut: { from: n1, to: [n2, n3] } }, { at: 1035ms, isolate: n1 }]
run: { until: 3s }`);
  const states = [];
  for (let timeUs = 1.03e6; timeUs < 3e6; timeUs += 5_000) states.push(await replicasAt(run, timeUs));
  const elected = states.find((replicas) => replicas.slice(1).some(({ isLatestLeader }) => isLatestLeader))!;
  expect(elected.map(({ shown }) => [shown[0]!.value, shown[0]!.isBehind])).toEqual([
    [2, false],
    [1, true],
    [1, true],
  ]);
  expect(elected[0]!.flaw).toBe("");
});

test("marks a replica as stale once a client has read an unacknowledged write that it lacks", async () => {
  const run = await runToEnd(`lightcone: 2
title: An unacknowledged write
cluster: { nodes: 3, program: raft, options: { initialLeader: n1 } }
workload:
  clients: 2
  script: [{ at: 500ms, client: c1, write: [x, 1] }, { at: 1s, client: c1, write: [x, 2] }, { at: 1200ms, client: c2, read: x }]
  target: n1
network: { latency: 10ms }
faults: [{ at: 900ms, isolate: n3 }, { at: 900ms, cut: { from: n1, to: c1 } }]
run: { until: 2s }`);
  const flawsAt = async (timeUs: number) => (await replicasAt(run, timeUs)).map(({ flaw }) => flaw);
  expect(await flawsAt(1.19e6)).toEqual(["", "", ""]);
  expect(await flawsAt(1.3e6)).toEqual(["", "", "stale"]);
});
