import { isDeepStrictEqual } from "node:util";
import { expect, test } from "vitest";
import { KEY_EVENT_KINDS } from "../../../src/session/analysis/key-events/key-events.ts";
import { createSession, RunData, type SessionApi } from "../../../src/session/index.ts";

/** About 40,000 events and 4,000 history entries. Some operations are open at any time. */
const text = `lightcone: 2
title: Store
cluster: { nodes: 3, program: raft }
network: { latency: "lognormal(5ms, 0.4)", loss: 0.01 }
workload: { clients: 5, rate: 100/s, keys: 10 }
faults:
  - { at: 3s, pause: n1, for: 300ms }
  - { at: 11s, crash: n2, for: 4s }
run: { until: 20s }
`;
const EDIT_US = 14_000_000;

async function finish(session: SessionApi, data: RunData): Promise<RunData> {
  for (let isDone = false; !isDone;) {
    const progress = await session.advance(200);
    data.append(progress);
    isDone = progress.done;
  }
  return data;
}

/** Returns the answers of all of a run's indexes. */
function contentsOf(data: RunData): Record<string, unknown> {
  const { columns, classes, operations, keyEvents, history } = data;
  const records = Array.from({ length: columns.length }, (_, record) => record);
  const probes = records.filter((record) => record % 97 === 0);
  const nodes = [0, 1, 2, 3, 4, 5, 6, 7];
  return structuredClone({
    columns: (["timeUs", "kind", "node", "peer", "tag"] as const).map((name) =>
      columns[name].slice(0, columns.length),
    ),
    records: records.map((at) => [columns.causeOf(at), columns.waitUs(at), classes.classOf(at)]),
    classes: classes.list,
    counts: probes.map((end) => {
      const counts = new Uint32Array(classes.list.length);
      classes.countsBefore(end, counts);
      return counts;
    }),
    flights: probes.map((at) => data.flights.at(columns, at)),
    latency: [data.longestFlightUs, data.medianFlightUs],
    history: history.slice(0, history.length),
    operations: operations.all,
    nodes: nodes.map((node) => [
      data.nodes.phases(node),
      probes.map((at) => data.lanes.next(node, at)),
      operations.ofNode(node),
      operations.hasMultipleProcesses(node),
      operations.outcomesOf(node)?.countBetween("ok", Uint32Array.from(probes)),
    ]),
    keyEvents: KEY_EVENT_KINDS.map((kind) =>
      Array.from({ length: keyEvents.count(kind) }, (_, rank) => keyEvents.at(kind, rank)),
    ),
    faults: data.faults,
  });
}

function differences(a: Record<string, unknown>, b: Record<string, unknown>): string[] {
  return Object.keys(a).filter((key) => !isDeepStrictEqual(a[key], b[key]));
}

async function openBranch() {
  const session = createSession(() => 0);
  const opened = await session.open({ file: "store.yaml", text });
  if (!opened.ok) throw new Error(opened.error[0]!.problem);
  const main = await finish(session, new RunData(opened.value));
  const edited = await session.edit({ do: "inject", atUs: EDIT_US, yaml: "{ crash: n3 }" });
  if (!edited.ok) throw new Error(edited.error[0]!.problem);
  return { session, main, info: edited.value };
}

test("a branch that copies its prefix equals one that receives every record, and leaves its origin unchanged", async () => {
  const { session, main, info } = await openBranch();
  const before = contentsOf(main);
  const branch = new RunData(info);
  branch.copyPrefix(main, info);
  expect(info.keepHistory).toBeGreaterThan(1_024);
  expect(branch.operations.all.some(({ outcome }) => outcome === "open")).toBe(true);
  expect(branch.operations.all[0]).toBe(main.operations.all[0]);
  await finish(session, branch);
  const whole = await finish(session, new RunData(await session.show(info.branch, true)));
  expect(differences(contentsOf(branch), contentsOf(whole))).toEqual([]);
  expect(differences(contentsOf(main), before)).toEqual([]);
});

test("reports progress as soon as the awaited time is simulated", async () => {
  const { session, info } = await openBranch();
  const { computedUs } = await session.advance(200, info.branch, EDIT_US);
  expect(computedUs).toBeGreaterThan(EDIT_US);
  expect(computedUs).toBeLessThan(info.untilUs);
});
