import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { Cluster } from "../../../src/runtime/index.ts";
import { formatRecovery } from "../../../src/metrics/index.ts";
import { createRun } from "../../../src/scenario/index.ts";
import { disturbancesOf, withoutDisturbances } from "../../../src/scenario/metrics/recovery/disturbances.ts";
import { open } from "../open.ts";
import { verdictOf } from "./verdict.ts";

/** The faults of a scenario, and the `rate` of its clients if that is not 30/s. */
type Spelling = readonly [faults: string, rate?: string];

const SYSTEMS = [
  "s: { concurrency: 2, serviceTime: 40ms }",
  "s: { program: queue, consumer: w, prefetch: 2 }, w: { concurrency: 2, serviceTime: 40ms }",
];

/** Returns equivalent ways to write each kind of fault that lasts from `from` to `to`, in seconds. */
function spellings(from: number, to: number, server: string): Record<string, Spelling[]> {
  const pair = (fault: string, undo: string): Spelling[] => [
    [`{ at: ${from}s, ${fault}, for: ${to - from}s }`],
    [`{ at: ${from}s, ${fault} }, { at: ${to}s, ${undo} }`],
  ];
  const load = (rate: string): Spelling[] => [
    ...pair(`load: p, to: ${rate}`, "load: p, to: 30/s"),
    [
      "",
      `[[0s, 30/s], [${from}s, 30/s], [${from}.000001s, ${rate}], [${to - 1}.999999s, ${rate}], [${to}s, 30/s]]`,
    ],
  ];
  const pause = `pause: ${server}, for: 1s`;
  return {
    crash: pair(`crash: ${server}`, `restart: ${server}`),
    pause: pair(`pause: ${server}`, `resume: ${server}`),
    cut: pair("cut: [p, s]", "heal: partitions"),
    slowdown: [
      ...pair(`slow-node: ${server}, factor: 4`, "heal: all"),
      pair(`slow-node: ${server}, factor: 4`, `slow-node: ${server}, factor: 0.25`)[1]!,
    ],
    burst: load("80/s"),
    reduction: load("6/s"),
    repetition: [
      [`{ at: ${from}s, every: ${to - from}s, until: ${to + 1}s, ${pause} }`],
      [`{ at: ${from}s, ${pause} }, { at: ${to}s, ${pause} }`],
    ],
  };
}

function verdict(system: string, [faults, rate = "30/s"]: Spelling, earlier = ""): string {
  const clients = `p: { calls: s, count: 3, arrivals: constant, rate: ${rate}, mix: { write: 1 }, policy: { timeout: 1s } }`;
  return verdictOf(system, clients, [earlier, faults].filter(Boolean).join(", "), 50);
}

it.each(Object.keys(spellings(0, 0, "")))(
  "gives the same verdict for every way to write a %s",
  async (kind) => {
    const seconds = (min: number, max: number) => fc.integer({ min, max });
    await fc.assert(
      fc.property(
        fc.constantFrom(...SYSTEMS),
        seconds(8, 14),
        seconds(2, 12),
        seconds(0, 3),
        (system, from, length, pause) => {
          const server = system.includes("w:") ? "w" : "s";
          const earlier = pause === 0 ? "" : `{ at: 4s, pause: ${server}, for: ${pause}s }`;
          const [first, ...others] = spellings(from, from + length, server)[kind]!.map((one) =>
            verdict(system, one, earlier),
          );
          for (const other of others) expect(other).toBe(first);
        },
      ),
      { numRuns: 2, seed: 1 },
    );
  },
);

it.each(SYSTEMS)(
  "measures from the rollback of a change as it does from the end of a slowdown: %s",
  (system) => {
    const server = system.includes("w:") ? "w" : "s";
    const change = (at: string, work: string) =>
      `{ at: ${at}, reconfigure: ${server}, to: { serviceTime: ${work} } }`;
    const seconds = (faults: string): number =>
      Number(
        /^Recovered after ([\d.]+) s: counted from [^;]+; [^;]+ returned to normal last$/.exec(
          verdict(system, [faults]),
        )?.[1],
      );
    const slowdown = seconds(`{ at: 10s, slow-node: ${server}, factor: 3, for: 10s }`);
    // Only the two requests in service differ, because a reconfiguration does not apply to them.
    expect(Math.abs(seconds(`${change("10s", "120ms")}, ${change("20s", "40ms")}`) - slowdown)).toBeLessThan(
      0.25,
    );
  },
);

it("does not count the rest of a temporary mitigation toward the recovery time", () => {
  const after = (mitigation: string): string =>
    verdict(SYSTEMS[1]!, [mitigation], "{ at: 4s, pause: w, for: 4s }").split(":")[0]!;
  const [shed, scale] = ["at: 9s, load: p, to: 3/s", "at: 9s, reconfigure: w, to: { serviceTime: 20ms }"];
  // The backlog of about 100 messages drains at 47/s with less load, and at 70/s with faster workers.
  expect(after(`{ ${shed}, for: 30s }`)).toMatch(/^Recovered after [23]\.\d s/);
  expect(after(`{ ${shed}, for: 30s }`)).toBe(after(`{ ${shed}, for: 10s }`));
  expect(after(`{ ${scale} }, { at: 30s, reconfigure: w, to: { serviceTime: 40ms } }`)).toMatch(
    /^Recovered after [23]\.\d s/,
  );
});

it("treats a change as persistent until all of its settings are restored", () => {
  const faults =
    "{ at: 5s, reconfigure: w, to: { concurrency: 3, serviceTime: 50ms } }, { at: 9s, reconfigure: w, to: { concurrency: 2 } }";
  expect(verdict(SYSTEMS[1]!, [faults])).toMatch(/^Keeping up: the fault or change persists/);
});

it("does not report a recovery if no fault had an effect", () => {
  expect(verdict(SYSTEMS[0]!, ["{ at: 5s, disk-stall: s1, for: 1s }"])).toMatch(/^No fault had an effect/);
});

it.each([
  ["a steady rate", "", "[0s, 60/s]"],
  ["a warm-up", "{ at: 1s, load: p, to: 60/s }, ", "[0s, 30/s], [1s, 30/s], [1s, 60/s]"],
])("does not attribute an overload to a burst in a rate curve after %s", (_, warmUp, start) => {
  // The capacity is 50 requests per second.
  const curve = verdict(SYSTEMS[0]!, ["", `[${start}, [10s, 60/s], [10s, 61/s], [12s, 61/s], [12s, 60/s]]`]);
  expect(curve).toMatch(/^Recovery inconclusive: .*the backlog of "s" grew .* also grows without the fault/);
  // The system keeps up during the warm-up.
  expect(curve.includes("the system does not keep up")).toBe(warmUp === "");
  const burst = `${warmUp}{ at: 10s, load: p, to: 61/s, for: 2s }`;
  expect(curve).toBe(verdict(SYSTEMS[0]!, [burst, warmUp === "" ? "60/s" : "30/s"]));
});

it("reports no recovery if a rate curve rises above the capacity", () => {
  const curve = verdict(SYSTEMS[0]!, ["", "[[0s, 30/s], [10s, 30/s], [10s, 80/s]]"]);
  expect(curve).toMatch(/^No recovery/);
  expect(curve).toBe(verdict(SYSTEMS[0]!, ["{ at: 10s, load: p, to: 80/s }"]));
});

it("ignores the rate curve of clients that have stopped", () => {
  const after = (rate: string): string =>
    verdictOf(
      SYSTEMS[0]!,
      `p: { calls: s, rate: 20/s }, q: { calls: s, until: 2s, rate: ${rate} }`,
      "{ at: 5s, pause: s, for: 3s }",
      40,
    );
  expect(after("[[0s, 1/s], [20s, 1/s], [21s, 5/s], [22s, 1/s]]")).toBe(after("[[0s, 1/s]]"));
});

it("does not count a load change to the same rate as a fault", () => {
  const same = "{ at: 20s, load: p, to: 30/s, for: 2s }";
  const pause = "{ at: 5s, pause: s, for: 3s }";
  expect(verdict(SYSTEMS[0]!, [same])).toMatch(/^No fault had an effect/);
  expect(verdict(SYSTEMS[0]!, [same], pause)).toBe(verdict(SYSTEMS[0]!, [pause]));
});

it.each([
  "reconfigure: s, to: { serviceTime: 41ms }",
  "slow-node: s, factor: 1.02",
  "pause: s, for: 500ms",
  "load: p, to: 31/s, for: 1s",
])("reports the recovery time of an incident that is followed by %s", (minor) => {
  // The backlog of 90 requests drains at 20 per second.
  expect(verdict(SYSTEMS[0]!, [`{ at: 30s, ${minor} }`], "{ at: 5s, pause: s, for: 3s }")).toMatch(
    /^Recovered after 4\.[45] s: counted from 8 s /,
  );
});

it.each([
  ["slow-node: s, factor: 1.1", "heal: all"],
  ["reconfigure: s, to: { serviceTime: 41ms }", "reconfigure: s, to: { serviceTime: 40ms }"],
  ["load: p, to: 35/s", "load: p, to: 30/s"],
])("gives no verdict for a run that stops before %s is reverted", (fault, undo) => {
  const cutShort = (faults: string): unknown => {
    const text = `lightcone: 2\ntitle: T\nservices: { ${SYSTEMS[0]!} }\nclients: { p: { calls: s, arrivals: constant, rate: 30/s } }\nfaults: [${faults}]\nchecks: []\nrun: { until: 600s }`;
    const run = createRun(open(text), { record: "least", analyzesRecovery: true, untilUs: 20e6 });
    run.advance();
    return formatRecovery(run.result().recovery!).reason;
  };
  // This is also the verdict for a fault with `for: 45s`.
  const expected = "the last fault is not over until 50 s. Increase run.until";
  expect(cutShort(`{ at: 5s, ${fault} }, { at: 50s, ${undo} }`)).toBe(expected);
  // The lookahead ends at 200 s.
  expect(cutShort(`{ at: 5s, ${fault} }, { at: 500s, ${undo} }`)).toMatch(/is scheduled for 500s\. Increase/);
});

/** Runs a scenario in which every kind of fault applies. Fault times are in units of 100 ms. */
function runWith(faults: readonly string[]) {
  const entries = faults.map((one) => `{ at: ${one.replace(" ", "00ms, ")} }`);
  const run = createRun(
    open(`lightcone: 2
title: T
services:
  db: { program: raft, nodes: 3 }
  c: { program: cache, calls: lb }
  lb: { program: load-balancer, calls: s }
  s: { replicas: 3, serviceTime: 1ms }
clients:
  p: { calls: lb, rate: 20/s }
  q: { calls: c, rate: 20/s }
  r: { calls: db, rate: 20/s }
faults: [${entries.join(", ")}]
checks: []
run: { until: 1s }`),
    { record: "least" },
  );
  run.advance();
  return run;
}

/**
 * Returns the periods in which faults are active on each node, such as "db1 1-3", or "db1 1-" for a persistent fault.
 */
function periodsOf(cluster: Cluster): string[] {
  return disturbancesOf(cluster, Infinity)
    .flatMap(({ nodes, commandTargets = [], fromUs, toUs, isLasting }) =>
      (commandTargets.length > 0 ? commandTargets : nodes).map(
        (id) => `${cluster.nameOf(id)} ${fromUs / 1e5}-${isLasting ? "" : toUs / 1e5}`,
      ),
    )
    .sort();
}

const periods = (...faults: string[]): string[] => periodsOf(runWith(faults).cluster);

/**
 * Each row has a fault, the fault that reverts it, and the prefix of the targets' names. `X` is a placeholder for the
 * targets.
 */
const UNDOS = [
  ["crash: X", "restart: X", "db"],
  ["pause: X", "resume: X", "db"],
  ["slow-node: X, factor: 200", "slow-node: X, factor: 0.005", "s"],
  ["slow-node: X, factor: 0.5", "slow-node: X, factor: 2", "s"],
  ["disk-slow: X, factor: 10", "disk-slow: X, factor: 0.1", "db"],
  ["clock-drift: X, by: 10%", "clock-drift: X, by: 0%", "db"],
  ["clock-step: X, by: 5s", "clock-step: X, by: -5s", "db"],
  ["admin: lb1, command: drain, target: X", "admin: lb1, command: ready, target: X", "s"],
  ["reconfigure: X, to: { serviceTime: 2ms }", "reconfigure: X, to: { serviceTime: 1ms }", "s"],
];

it.each(UNDOS)("tracks each target of %s until %s", (fault, undo, prefix) => {
  const [a, b] = [`${prefix}1`, `${prefix}2`];
  const on = (time: number, entry: string, targets: string) => `${time} ${entry.replace("X", targets)}`;
  const both = `[${a}, ${b}]`;
  for (const start of [[on(1, fault, both)], [on(1, fault, a), on(1, fault, b)]]) {
    expect(periods(...start)).toEqual([`${a} 1-`, `${b} 1-`]);
    expect(periods(...start, on(3, undo, both))).toEqual([`${a} 1-3`, `${b} 1-3`]);
    expect(periods(...start, on(3, undo, a), on(5, undo, b))).toEqual([`${a} 1-3`, `${b} 1-5`]);
    const { cluster } = runWith([...start, on(3, undo, a)]);
    expect(periodsOf(cluster)).toEqual([`${a} 1-3`, `${b} 1-`]);
    // A control run can exclude either target.
    const controls = disturbancesOf(cluster, Infinity).map((excluded) => {
      const control = Cluster.create(withoutDisturbances(cluster, [excluded]), cluster.kernel.seed, "off");
      control.run(1e6);
      return periodsOf(control).join();
    });
    expect(controls.sort()).toEqual([`${a} 1-3`, `${b} 1-`]);
  }
});

it.each([
  "isolate: db1",
  "partition: [[db1], [db2, db3]]",
  "cut: [db1, db2]",
  "slow-link: [db1, db2], factor: 2",
  "packet-loss: [db1, db2], probability: 0.5",
  "duplicate: [db1, db2], probability: 0.5",
  "reorder: [db1, db2], probability: 0.5",
  "clock-drift: db1, by: 10%",
  "disk-slow: db1, add: 1ms",
  "disk-stall: db1",
  "disk-lose-writes: db1",
  "slow-node: db1, add: 1ms",
])("keeps %s active until its `for` elapses or a `heal` occurs", (fault) => {
  const lasting = periods(`1 ${fault}`);
  expect(lasting).toContain("db1 1-");
  const ended = lasting.map((one) => `${one}3`);
  expect(periods(`1 ${fault}, for: 200ms`)).toEqual(ended);
  expect(periods(`1 ${fault}`, "3 heal: all")).toEqual(ended);
});

it.each([
  ["a purge acts once", ["9 admin: c1, command: purge"], ["c1 9-9"]],
  ["a restart in the same instant ends a crash", ["1 crash: s1", "1 restart: s1"], ["s1 1-1"]],
  [
    "a crash ends a drain",
    ["1 admin: lb1, command: drain, target: s1", "3 crash: lb1, for: 100ms"],
    ["lb1 3-4", "s1 1-3"],
  ],
  ["a heal does not end a drain", ["1 admin: lb1, command: drain, target: s1", "3 heal: all"], ["s1 1-"]],
  [
    "a slowdown returns after a temporary inverse",
    ["1 slow-node: s1, factor: 4", "3 slow-node: s1, factor: 0.25, for: 200ms"],
    ["s1 1-3", "s1 5-"],
  ],
  [
    "an inverse that outlasts a slowdown is a speedup",
    ["1 slow-node: s1, factor: 4, for: 400ms", "3 slow-node: s1, factor: 0.25"],
    ["s1 1-3", "s1 5-"],
  ],
  [
    "a slowdown is undone in steps",
    ["1 slow-node: s1, factor: 4", "3 slow-node: s1, factor: 0.5", "5 slow-node: s1, factor: 0.5"],
    ["s1 1-3", "s1 3-5"],
  ],
  [
    "an inverse factor leaves an added delay",
    ["1 slow-node: s1, factor: 4, add: 1ms", "3 slow-node: s1, factor: 0.25"],
    ["s1 1-3", "s1 3-"],
  ],
  [
    "a heal ends a slowdown and its inverse",
    ["1 slow-node: s1, factor: 4", "3 slow-node: s1, factor: 0.25", "5 heal: all"],
    ["s1 1-3"],
  ],
  [
    "one of two links is restored",
    ["1 slow-link: [db1, [db2, db3]], factor: 4", "3 slow-link: [db1, db2], factor: 0.25"],
    ["db1 1-", "db1 1-3", "db2 1-3", "db3 1-"],
  ],
  [
    "the load of one of two groups is restored",
    ["1 load: [p, q], to: 80/s", "3 load: p, to: 20/s"],
    ["p1 1-3", "q1 1-"],
  ],
])("derives the fault periods if %s", (_, faults, expected) => {
  expect(periods(...faults)).toEqual(expected);
});

it("does not report the inverse of a slowdown as having no effect", () => {
  const faults = ["1 slow-node: s, factor: 200", "9 slow-node: s, factor: 0.005"];
  expect(runWith(faults).result().skippedFaults).toEqual([]);
});

it("measures from the restart that restores a majority", () => {
  const after = (crash: string): string =>
    verdictOf(
      "db: { program: raft, nodes: 3 }",
      "p: { calls: db, rate: 20/s }",
      `${crash}, { at: 8s, restart: db1 }`,
      16,
    );
  const list = after("{ at: 4s, crash: [db1, db2] }");
  expect(list).toMatch(/^Recovered after \d+ ms: counted from 8 s \(the end of "crash db1"\)/);
  expect(list).toBe(after("{ at: 4s, crash: db1 }, { at: 4s, crash: db2 }"));
});

it("names the admin command and targets of the fault that recovery is measured from", () => {
  const adminFault = (at: number, request: string) =>
    `{ at: ${at}s, admin: lb1, command: ${request}, target: [s1, s2] }`;
  const faults = `${adminFault(5, "drain")}, ${adminFault(10, "ready")}, { at: 30s, pause: s3, for: 200ms }`;
  const services =
    "lb: { program: load-balancer, calls: s }, s: { replicas: 3, concurrency: 1, serviceTime: 40ms }";
  expect(
    verdictOf(
      services,
      "p: { calls: lb, arrivals: constant, rate: 35/s, policy: { timeout: 10s } }",
      faults,
      40,
    ),
  ).toContain('counted from 10 s (the end of "admin lb1 to drain (s1 s2)")');
});

describe("a rate curve that fluctuates until the end", () => {
  const curve = (spike: number): string =>
    `[${[20, 24, 18, 23, spike, 19, 25, 20, 24, 18, 22].map((rate, at) => `[${5 * at}s, ${rate}/s]`).join(", ")}]`;

  it("does not delay the recovery from a fault", () => {
    expect(verdict(SYSTEMS[0]!, ["{ at: 10s, pause: s, for: 2s }", curve(21)])).toMatch(
      /^Recovered after .*from 12 s/,
    );
  });

  it("is a load change only where it has a spike", () => {
    expect(verdict(SYSTEMS[0]!, ["", curve(120)])).toMatch(/^Recovered after .*from 25 s/);
  });
});

it("does not call a ramp that outlasts the run a fault", () => {
  expect(verdict(SYSTEMS[0]!, ["", "[[0s, 10/s], [10s, 10/s], [60s, 30/s]]"])).toContain(
    "the last load change is not over until 60 s",
  );
});
