import { expect, test, vi } from "vitest";
import { RunData } from "../../../../src/session/analysis/run-data.ts";
import { exchangeOf } from "../../../../src/session/analysis/load/exchange.ts";
import { GroupSeries } from "../../../../src/session/analysis/load/alerts.ts";
import { RunLoad } from "../../../../src/session/analysis/load/run-load.ts";
import { loadInfo, samplesOf } from "./load-info.ts";
import { chunkOf } from "../records.ts";

const info = loadInfo([
  { name: "shop", kind: "service", nodes: 2 },
  { name: "people", kind: "clients", calls: ["shop"] },
]);

/** Each node receives 100 requests per second, including 20 retries, and serves 50 using 5 of its 10 slots. */
function value(_node: number, name: string, row: number): number {
  const seconds = (row + 1) / 10;
  const values: Readonly<Record<string, number>> = {
    arrived: 100 * seconds,
    offered: 100 * seconds,
    "offered-retries": 20 * seconds,
    served: 50 * seconds,
    "queue-length": row,
    queued: row,
    active: 5,
    concurrency: 10,
    "busy-slot-time": 5e6 * seconds,
    started: 160 * seconds,
    ok: 30 * seconds,
    failed: 100 * seconds,
    unknown: 30 * seconds,
    attempts: 200 * seconds,
    resent: 40 * seconds,
    late: 55 * seconds,
  };
  return values[name] ?? 0;
}

function loadWith(rows: number): { readonly load: RunLoad; readonly data: RunData } {
  const data = new RunData(info);
  data.samples!.append(samplesOf(info, rows, value));
  const load = new RunLoad(info, data);
  load.extend();
  return { load, data };
}

test("sums rates over all nodes", () => {
  const { load } = loadWith(80);
  for (const row of [40, 60, 79]) {
    const { offered, repeated, served, capacity } = load.service("shop", row);
    expect(offered).toBeCloseTo(200);
    expect(repeated).toBeCloseTo(40);
    expect(served).toBeCloseTo(100);
    // There are 20 slots, and each request holds one for 100 ms.
    expect(capacity).toBeCloseTo(200);
  }
});

test("maps a time to the preceding sample and incorporates later samples", () => {
  const { load, data } = loadWith(10);
  expect([0, 99_999, 100_000, 5e6].map((us) => load.rowAt(us))).toEqual([-1, -1, 0, 9]);
  const all = samplesOf(info, 20, value);
  data.samples!.append({
    timesUs: all.timesUs.slice(10),
    values: all.values.slice(10 * info.measures.length),
  });
  load.extend();
  expect(load.rowAt(5e6)).toBe(19);
  expect(load.service("shop", 19).waiting).toBe(38);
  expect(load.maxQueueLength("shop", 12)).toBe(24);
  expect(load.peak).toBeCloseTo(200);
});

test("takes the count of late responses from the clients", () => {
  const { load } = loadWith(40);
  const { first, retries, late, inTime, errors } = exchangeOf(load, load.groups[1]!, 39);
  expect(first).toBeCloseTo(160);
  expect(retries).toBeCloseTo(40);
  expect(inTime).toBeCloseTo(30);
  expect(errors).toBeCloseTo(130);
  expect(late).toBeCloseTo(55);
});

test("computes latencies from the responses that arrive within a span", () => {
  const { load, data } = loadWith(40);
  const entries = Array.from({ length: 40 }, (_, index) => {
    const entry = { process: index, node: 2, f: "read", value: null, event: index };
    const invokeUs = 2_000_000 + index * 10_000;
    return [
      { ...entry, type: "invoke" as const, timeUs: invokeUs },
      {
        ...entry,
        ...(index % 4 === 0 ? { type: "fail" as const, error: "timeout" } : { type: "ok" as const }),
        timeUs: invokeUs + 50_000,
      },
    ];
  }).flat();
  data.append({ columns: chunkOf([]), notes: [], history: entries, violations: [] });
  load.extend();
  expect(load.latencyQuantile([load.groups[1]!], 0.5, 0, 40)).toBe(50_000);
  expect(load.latencies("people").between(0, 21)).toHaveLength(3);
});

/** Returns the capacity at each sample of a saturated service whose 4 slots complete their requests in lockstep. */
function capacities(completedPerSlot: (seconds: number) => number): (number | undefined)[] {
  const workers = loadInfo([{ name: "workers", kind: "service" }]);
  const data = new RunData(workers);
  data.samples!.append(
    samplesOf(workers, 1_200, (_, name, row) => {
      const seconds = (row + 1) / 10;
      const served = 4 * Math.floor(completedPerSlot(seconds));
      return { served, active: 4, concurrency: 4, "busy-slot-time": 4e6 * seconds }[name] ?? 0;
    }),
  );
  const load = new RunLoad(workers, data);
  load.extend();
  return Array.from({ length: 1_200 }, (_, row) => load.service("workers", row).capacity);
}

test.each([0.7, 2.012, 5])(
  "estimates capacity as concurrency / service time for requests of %d s",
  (serviceSeconds) => {
    const found = capacities((seconds) => seconds / serviceSeconds);
    expect(found.slice(600)).not.toContain(undefined);
    for (const capacity of found.filter((one) => one !== undefined))
      expect(Math.abs((capacity * serviceSeconds) / 4 - 1)).toBeLessThanOrEqual(0.1);
  },
);

test("does not show the capacity from before a slowdown after it", () => {
  const found = capacities((seconds) => (seconds < 60 ? seconds * 10 : 600 + (seconds - 60) / 2));
  expect(found[590]).toBeCloseTo(40);
  expect(found[660]).toBeUndefined();
  expect(found[1_199]).toBeCloseTo(2);
});

test("excludes paused replicas from the capacity", () => {
  const data = new RunData(info);
  // The first replica is paused at 4 s and the second at 6 s. Their slots stay busy, but they receive and complete no
  // requests.
  const lastRows = [39, 59];
  data.samples!.append(
    samplesOf(info, 80, (node, name, row) =>
      value(node, name, name === "served" || name === "offered" ? Math.min(row, lastRows[node]!) : row),
    ),
  );
  for (const [node, row] of lastRows.entries()) {
    const startUs = (row + 1) * 100_000;
    data.faults.spans = [
      ...data.faults.spans,
      { id: node, event: node, startUs, text: "pause", kind: "pause", nodes: [node] },
    ];
    data.nodes.add({
      kind: "status",
      text: "paused",
      node,
      event: node,
      timeUs: startUs,
      value: 0,
    });
  }
  const load = new RunLoad(info, data);
  load.extend();
  // Each replica has 10 slots, and a request takes 100 ms.
  expect([38, 40, 58, 60, 79].map((row) => load.service("shop", row).capacity?.toFixed(3))).toEqual([
    "200.000",
    "100.000",
    "100.000",
    undefined,
    undefined,
  ]);
});

test("reads a number of samples that is linear in the number of client groups", () => {
  const countReads = (count: number): number => {
    const many = loadInfo([
      { name: "shop", kind: "service" },
      ...Array.from({ length: count }, (_, id) => ({
        name: `c${id}x`,
        kind: "clients" as const,
        calls: ["shop"],
      })),
    ]);
    const data = new RunData(many);
    data.samples!.append(samplesOf(many, 2, value));
    const at = vi.spyOn(GroupSeries.prototype, "at");
    const load = new RunLoad(many, data);
    load.extend();
    for (const clients of load.callersOf("shop")) expect(exchangeOf(load, clients, 1).first).toBeCloseTo(160);
    const reads = at.mock.calls.length;
    at.mockRestore();
    return reads;
  };
  expect(countReads(100)).toBeLessThanOrEqual(2 * countReads(50));
});
