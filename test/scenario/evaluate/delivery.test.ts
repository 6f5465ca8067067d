import { describe, expect, it } from "vitest";
import { createRun } from "../../../src/scenario/index.ts";
import { evaluate, open, resultOf } from "../open.ts";

const CHECKS = ["at-least-once", "at-most-once", "ordered-delivery"];

/** Returns the verdict and explanation of each of the three delivery checks. */
function checkResults(
  services: string,
  clients: string,
  faults = "",
): readonly (readonly [string, string])[] {
  const run = createRun(
    open(`lightcone: 2
title: Delivery
network: { latency: 1ms }
services: { ${services} }
clients: { ${clients} }
faults: [${faults}]
run: { until: 20s }
checks: [${CHECKS.join(", ")}]
`),
  );
  run.advance();
  return evaluate(run).checks.map(({ verdict, why }) => [verdict, why]);
}

const BANK = "bank: { nodes: 1, program: single-node }";
const step = (atMs: number, value: number, key = "k"): string =>
  `{ at: ${atMs}ms, client: c, write: [${key}, ${value}] }`;
const people = (...steps: string[]): string =>
  `people: { calls: s, count: [c], script: [${steps.join(", ")}] }`;

describe("delivery of updates through a queue", () => {
  it("is valid without faults", () => {
    const found = checkResults(
      `s: { program: queue, consumer: bank }, ${BANK}`,
      people(step(1000, 1), step(1100, 2)),
    );
    expect(found).toEqual(CHECKS.map(() => ["valid", "it holds for bank"]));
  });

  it("is invalid for a lost, duplicated or reordered update, which the explanation names", () => {
    const before = `s: { program: queue, consumer: w, delivery: at-most-once }, w: { serviceTime: 1s, calls: bank }, ${BANK}`;
    expect(checkResults(before, people(step(1000, 1)), "{ at: 1500ms, crash: w, for: 1s }")[0]).toEqual([
      "invalid",
      "write k 1 (at 1 s) lost in bank",
    ]);
    const slow = `s: { program: queue, consumer: w, visibilityTimeout: 500ms }, w: { replicas: 2, serviceTime: 1s, calls: bank }, ${BANK}`;
    expect(checkResults(slow, people(step(1000, 1)))[1]![1]).toBe(
      "write k 1 (at 1 s) took effect more than once in bank",
    );
    const two = `s: { program: queue, consumer: w }, w: { replicas: 2, serviceTime: 100ms, calls: bank }, ${BANK}`;
    const found = checkResults(
      two,
      people(step(1000, 1), step(1050, 2)),
      "{ at: 1010ms, pause: w1, for: 1s }",
    );
    expect(found[2]).toEqual(["invalid", "write k 1 (at 1 s) took effect after a later one in bank"]);
  });

  it("does not count a failed compare-and-set as an effect", () => {
    const cas = (atMs: number, from: number, to: number): string =>
      `{ at: ${atMs}ms, client: c, cas: [k, ${from}, ${to}] }`;
    const verdicts = (queue: string, work: string, ...steps: string[]): string[] =>
      checkResults(
        `s: { program: queue, consumer: w, ${queue} }, w: { replicas: 2, serviceTime: ${work}, calls: bank }, ${BANK}`,
        people(...steps),
      ).map(([verdict]) => verdict);
    // The comparison fails in all five deliveries, some of which occur after the later write.
    expect(verdicts("maxDeliveries: 5", "100ms", cas(1000, 9, 1), step(1150, 2))).toEqual([
      "valid",
      "valid",
      "valid",
    ]);
  });

  it("is not violated while a message is still pending", () => {
    const dead = `s: { program: queue, consumer: w }, w: { serviceTime: 100ms, calls: bank }, ${BANK}`;
    expect(checkResults(dead, people(step(1000, 1)), "{ at: 500ms, crash: w }")[0]![0]).toBe("valid");
  });

  it("follows the newest value if a write-behind cache coalesces writes", () => {
    const cache = `s: { program: cache, calls: bank, writePolicy: write-behind, flushInterval: 1s }, ${BANK}`;
    const steps = people(step(1000, 1), step(1100, 2), step(1200, 3));
    expect(checkResults(cache, steps)[0]).toEqual(["valid", "it holds for bank"]);
    expect(checkResults(cache, steps, "{ at: 1300ms, crash: s, for: 1s }")[0]).toEqual([
      "invalid",
      "write k 1 (at 1 s), write k 2 (at 1.1 s), write k 3 (at 1.2 s) lost in bank",
    ]);
  });

  it("is valid for repeated deletions of a key", () => {
    const clients =
      "people: { calls: s, count: [c], thinkTime: 20ms, until: 3s, keys: 2, mix: { read: 0, write: 50, delete: 50 } }";
    expect(
      checkResults(`s: { program: queue, consumer: bank }, ${BANK}`, clients).map(([verdict]) => verdict),
    ).toEqual(CHECKS.map(() => "valid"));
  });

  it("is checked separately for each entry point, even if both lead to one store", () => {
    const both = `s: { program: queue, consumer: bank }, db: { nodes: 1, program: single-node, options: { cdc: bank } }, ${BANK}`;
    const others = "others: { calls: db, count: [d], script: [{ at: 2s, client: d, write: [k, 9] }] }";
    expect(checkResults(both, `${people(step(1000, 1))}, ${others}`).map(([verdict]) => verdict)).toEqual(
      CHECKS.map(() => "valid"),
    );
  });
});

describe.each([
  ["program: raft, nodes: 3", "crash: bank.followers"],
  ["program: primary-backup, nodes: 3", "crash: bank.followers"],
  ["program: single-node, nodes: 1", "disk-stall: bank1"],
])("retries that a store with { %s } logs but cannot commit", (store, fault) => {
  const deliveredOnce = (duration: string) =>
    checkResults(
      `s: { serviceTime: 1ms, concurrency: 9, calls: bank }, bank: { ${store} }`,
      people(step(3000, 1)),
      `{ at: 2s, ${fault}, for: ${duration} }`,
    )[1];

  it("are not duplicates yet", () => {
    expect(deliveredOnce("1h")).toEqual([
      "unknown",
      "the log of bank has duplicate updates that are not known to be committed",
    ]);
  });

  it("are duplicates once it has applied them", () => {
    expect(deliveredOnce("3s")).toEqual(["invalid", "write k 1 (at 3 s) took effect more than once in bank"]);
  });
});

/** Returns the result of 90 writes to a store, in a run that continues for 11 s after them. */
function lossesOf(store: string, faults: string, target = "leader-hint", nodes = 3) {
  const run = createRun(
    open(`lightcone: 2
title: T
services: { db: { nodes: ${nodes}, ${store} } }
clients: { p: { calls: db, target: ${target}, rate: 10/s, arrivals: constant, keys: 5000, mix: { write: 1 }, until: 9050ms } }
faults: [${faults}]
metrics: [updates-undelivered, discarded-writes, lost-updates]
run: { until: 20s }`),
  );
  run.advance();
  return evaluate(run);
}

describe.each([
  ["program: raft, options: { initialLeader: db1 }", 0],
  ["program: primary-backup", 0],
  ["program: multi-paxos", null],
])("a store with { %s } whose only running replica is isolated", (store, logged) => {
  it.each(["crash", "pause"])("reports no loss after a %s of the others", (stop) => {
    const { metrics, whyUnknown } = lossesOf(
      store,
      `{ at: 2s, isolate: db1 }, { at: 19s, ${stop}: [db2, db3] }`,
    );
    expect(metrics).toEqual({
      "updates-undelivered": logged,
      "discarded-writes": logged,
      "lost-updates": null,
    });
    expect(whyUnknown?.["lost-updates"]).toContain("a replica that is down or paused may hold them");
  });
});

it.each([
  ["a running leader supersedes it", "program: primary-backup, options: { mode: async }"],
  ["it has no persistence", "program: redis"],
])("counts the writes that only a crashed primary had as lost if %s", (_, store) => {
  const faults = "{ at: 2050ms, isolate: db1 }, { at: 2550ms, crash: db1 }";
  expect(Object.values(lossesOf(store, faults, "db1").metrics)).toEqual([5, 5, 5]);
});

it.each(["crash", "pause"])(
  "does not forget duplicates after a %s of the replicas that applied them",
  (stop) => {
    const [delivered, once] = checkResults(
      "s: { program: queue, consumer: w, visibilityTimeout: 400ms }, w: { serviceTime: 1ms, calls: db }, db: { program: raft, nodes: 3, options: { initialLeader: db1 } }",
      people(step(6100, 1)),
      `{ at: 2s, isolate: db1 }, { at: 6s, cut: [w1, s1], for: 2s }, { at: 19s, ${stop}: [db2, db3] }`,
    );
    expect([delivered![0], once![0]]).toEqual(["valid", stop === "pause" ? "invalid" : "unknown"]);
  },
);

it.each([
  [
    "a backup promotes itself and crashes",
    "fencing: false",
    "{ at: 2s, isolate: db3 }, { at: 6s, crash: db3 }",
  ],
  ["a backup promotes itself and keeps running", "fencing: false", "{ at: 2s, isolate: db3 }"],
  [
    "the old primary is paused at the end",
    "fencing: false",
    "{ at: 2s, isolate: db3 }, { at: 19900ms, pause: db1 }",
  ],
  [
    "all but a self-promoted backup have crashed",
    "fencing: false",
    "{ at: 2s, isolate: db3 }, { at: 19s, crash: [db1, db2] }",
  ],
  [
    "the old primary and its backup have just restarted",
    "mode: async, fencing: false",
    "{ at: 2s, isolate: db2 }, { at: 19700ms, crash: [db1, db3], for: 200ms }",
  ],
  [
    "the isolated old primary will restart",
    "mode: async, fencing: false",
    "{ at: 2s, isolate: db1 }, { at: 19s, crash: db1, for: 2s }",
  ],
  [
    "a later fault restarts the old primary",
    "mode: async, fencing: false",
    "{ at: 2s, isolate: db1 }, { at: 19s, crash: db1 }, { at: exponential(100h), restart: db1 }",
  ],
  [
    "both primaries have crashed",
    "fencing: false",
    "{ at: 2s, isolate: db3 }, { at: 6s, crash: db3 }, { at: 19900ms, crash: db1 }",
  ],
  ["the old primary is still isolated", "mode: async", "{ at: 2s, isolate: db1 }"],
  ["the new primary is paused", "mode: async", "{ at: 2s, isolate: db1 }, { at: 19s, pause: [db2, db3] }"],
])("does not decide which log of a split brain prevails if %s", (_, option, faults) => {
  const { metrics, whyUnknown } = lossesOf(`program: primary-backup, options: { ${option} }`, faults, "db1");
  for (const name of ["updates-undelivered", "discarded-writes"]) {
    expect(metrics[name]).toBeNull();
    expect(whyUnknown?.[name]).toContain("either log may prevail");
  }
});

it("counts the writes of an isolated old primary as lost once the partition has healed", () => {
  const faults = "{ at: 2050ms, isolate: db1, for: 10s }";
  const { metrics } = lossesOf("program: primary-backup, options: { mode: async }", faults, "db1");
  // Writes are sent every 100 ms, from 2.1 s to 9 s.
  expect(Object.values(metrics)).toEqual([70, 70, 70]);
});

describe.each(["db", "{ to: db, probability: 99% }"])("a duplicate from the call %s", (call) => {
  const deliveredOnce = (faults: string) =>
    checkResults(
      `s: { program: queue, consumer: w, visibilityTimeout: 500ms }, w: { replicas: 2, serviceTime: 700ms, calls: [${call}] }, db: { program: redis, nodes: 1 }`,
      people(step(1000, 1)),
      faults,
    )[1];

  it("is found while the store has its log", () => {
    expect(deliveredOnce("")).toEqual(["invalid", "write k 1 (at 1 s) took effect more than once in db"]);
  });

  it("is not ruled out after a crash has erased the log", () => {
    expect(deliveredOnce("{ at: 15s, crash: db1, for: 1s }")).toEqual([
      "unknown",
      "a crash or failover may have removed duplicate updates from the log of db",
    ]);
  });
});

it.each(["program: raft, nodes: 3", "program: chain, nodes: 4"])(
  "counts a duplicate that { %s } has committed",
  (store) => {
    const [, once] = checkResults(
      `s: { program: queue, consumer: w, visibilityTimeout: 500ms }, w: { replicas: 2, serviceTime: 700ms, calls: db }, db: { ${store} }`,
      people(step(1000, 1)),
    );
    expect(once).toEqual(["invalid", "write k 1 (at 1 s) took effect more than once in db"]);
  },
);

it.each([
  ["program: raft, nodes: 3", "crash: db.followers"],
  ["program: chain, nodes: 4", "disk-stall: db4, for: 1h"],
])("does not count a duplicate that is the first unapplied entry of { %s }", (store, fault) => {
  // The two deliveries reach the store at 1.7 s and 2.2 s.
  const [, once] = checkResults(
    `s: { program: queue, consumer: w, visibilityTimeout: 500ms }, w: { replicas: 2, serviceTime: 700ms, calls: db }, db: { ${store} }`,
    people(step(1000, 1)),
    `{ at: 2s, ${fault} }`,
  );
  expect(once).toEqual(["unknown", "the log of db has duplicate updates that are not known to be committed"]);
});

it("prefers the log of the latest leader to the longer log of an isolated old leader", () => {
  const [delivered] = checkResults(
    "s: { program: raft, nodes: 3, options: { initialLeader: s1 } }",
    `fresh: { calls: s, target: s2, rate: 1/s, keys: 5000, mix: { write: 1 } },
  stale: { calls: s, target: s1, rate: 100/s, keys: 5000, mix: { write: 1 }, until: 3s }`,
    "{ at: 2s, isolate: s1 }, { at: 19s, crash: [s2, s3] }",
  );
  expect(delivered![0]).toBe("valid");
});

it("does not rule out duplicates after a failover without a crash has removed updates", () => {
  const [delivered, once] = checkResults(
    "s: { program: primary-backup, nodes: 3, options: { mode: async } }",
    "p: { calls: s, target: s1, rate: 10/s, keys: 5000, mix: { write: 1 }, until: 4s }",
    "{ at: 2s, isolate: s1, for: 5s }",
  );
  expect([delivered![0], once![0]]).toEqual(["invalid", "unknown"]);
});

it.each(["raft", "primary-backup"])(
  "does not require the uncommitted updates of %s in a second store",
  (program) => {
    const [delivered] = checkResults(
      `s: { serviceTime: 1ms, concurrency: 9, calls: [db, bank] }, db: { program: ${program}, nodes: 3 }, ${BANK}`,
      people(step(3000, 1)),
      "{ at: 2990ms, crash: db.followers }",
    );
    expect(delivered).toEqual([
      "unknown",
      "bank lacks updates that another store has logged, but that are not known to be committed",
    ]);
  },
);

it("leaves every loss count unknown while a paused replica has the updates that the primary lost", () => {
  const { metrics } = lossesOf(
    "program: redis",
    "{ at: 10s, pause: db3 }, { at: 11s, crash: db1, for: 100ms }",
  );
  expect(Object.values(metrics)).toEqual([null, null, null]);
});

it("counts the writes of a crashed primary as lost if exactly half of the replicas are running", () => {
  const faults = "{ at: 2050ms, isolate: db1 }, { at: 2550ms, crash: db1 }";
  const store = "program: primary-backup, options: { mode: async, fencing: false }";
  expect(Object.values(lossesOf(store, faults, "db1", 2).metrics)).toEqual([5, 5, 5]);
});

it("counts the writes lost in a failover even though another replica lags", () => {
  const faults = "{ at: 1s, isolate: db5 }, { at: 2050ms, isolate: db1 }, { at: 2550ms, crash: db1 }";
  const { metrics } = lossesOf("program: primary-backup, options: { mode: async }", faults, "db1", 5);
  expect(Object.values(metrics)).toEqual([5, 5, 5]);
});

it.each([9, 7])("finds a stale flush if the coalesced first write is %d and the last is 7", (first) => {
  const [, , inOrder] = checkResults(
    `s: { program: cache, calls: bank, writePolicy: write-behind, flushInterval: 100ms, policy: { timeout: 5s } }, ${BANK}`,
    people(step(1000, first), step(1020, 1), step(2000, 2), step(2500, 7), step(15_000, 3, "other")),
    "{ at: 2s, slow-link: [s, bank], add: 8s, for: 200ms }",
  );
  expect(inOrder![0]).toBe("invalid");
});

it("does not count coalesced writes as lost while a restarted store has yet to apply its log", () => {
  const run = createRun(
    open(`lightcone: 2
title: T
services: { s: { program: cache, calls: db, writePolicy: write-behind, flushInterval: 1s }, db: { program: raft, nodes: 3 } }
clients: { p: { calls: s, rate: 20/s, keys: 3, mix: { write: 1 }, until: 5s } }
faults: [{ at: 9s, crash: db, for: 900ms }]
metrics: [lost-updates]
run: { until: 10s }`),
  );
  run.advance();
  expect(evaluate(run).metrics).toEqual({ "lost-updates": 0 });
});

describe("a write that is in flight at the end and repeats a lost value", () => {
  const metricsOf = (...steps: string[]) => {
    const run = createRun(
      open(`lightcone: 2
title: T
services: { s: { program: cache, calls: bank, writePolicy: write-behind, flushInterval: 1s }, ${BANK} }
clients: { ${people(...steps)} }
faults: [{ at: 1500ms, crash: s }]
metrics: [updates-undelivered, lost-updates]
run: { until: 1700ms }`),
    );
    run.advance();
    return evaluate(run).metrics;
  };

  it("does not hide the loss", () => {
    expect(metricsOf(step(1100, 1), step(1600, 2))["updates-undelivered"]).toBe(1);
    expect(metricsOf(step(1100, 1), step(1600, 1))["updates-undelivered"]).toBe(1);
  });

  it("may still overwrite the writes in between", () => {
    expect(metricsOf(step(1100, 1), step(1200, 2))["lost-updates"]).toBe(2);
    expect(metricsOf(step(1100, 1), step(1200, 2), step(1600, 1))["lost-updates"]).toBe(0);
  });
});

it("does not mistake the last of two equal writes for the coalesced first one", () => {
  const [, , inOrder] = checkResults(
    `s: { program: cache, calls: bank, writePolicy: write-behind, flushInterval: 150ms }, ${BANK}`,
    people(step(1000, 7), step(1050, 1), step(2000, 7)),
  );
  expect(inOrder![0]).toBe("valid");
});

it("does not attribute a loss to a write-behind cache that is not in front of the store", () => {
  const [delivered] = checkResults(
    `s: { serviceTime: 1ms, calls: [cache, jobs] }, cache: { program: cache, calls: bank, writePolicy: write-behind, flushInterval: 5s }, ${BANK},
  jobs: { program: queue, consumer: w, delivery: at-most-once }, w: { serviceTime: 100ms, calls: audit }, audit: { program: single-node, nodes: 1 }`,
    people(step(1000, 1), step(3000, 2)),
    "{ at: 1050ms, crash: w, for: 100ms }",
  );
  expect(delivered).toEqual(["invalid", "write k 1 (at 1 s) lost in audit"]);
});

it("does not mistake coalesced writes of the same value for a possible loss", () => {
  const [delivered] = checkResults(
    `s: { program: cache, calls: bank, writePolicy: write-behind, flushInterval: 1s }, ${BANK}`,
    people(step(1100, 1), step(1200, 2), step(1300, 1), step(1400, 3)),
  );
  expect(delivered![0]).toBe("valid");
});

it("does not let a deduplicated redelivery hide the loss of a later write", () => {
  const [delivered] = checkResults(
    `s: { program: queue, consumer: w, visibilityTimeout: 500ms, durable: false }, w: { replicas: 2, serviceTime: 700ms, calls: db },
  db: { program: single-node, nodes: 1, options: { idempotency: 2s } }`,
    people(step(1000, 1), step(8000, 1)),
    "{ at: 8100ms, crash: [s, w], for: 100ms }",
  );
  expect(delivered![0]).toBe("invalid");
});

it("does not let an indeterminate write hide the loss of an equal one", () => {
  const [delivered] = checkResults(
    `s: { program: cache, calls: bank, writePolicy: write-behind, flushInterval: 1s }, ${BANK}`,
    people(step(1000, 1), step(5000, 1)),
    "{ at: 1500ms, crash: s, for: 100ms }, { at: 4s, cut: [s, c] }",
  );
  expect(delivered).toEqual(["invalid", "write k 1 (at 1 s) lost in bank"]);
});

it.each(["", ", options: { idempotency: 1h }"])(
  "finds the write that a cache replaces with a redelivered older one%s",
  (options) => {
    const [delivered] = checkResults(
      `s: { program: queue, consumer: w, visibilityTimeout: 500ms, prefetch: 5 }, w: { serviceTime: 1ms, concurrency: 5, calls: cache },
  cache: { program: cache, calls: db, writePolicy: write-behind, flushInterval: 400ms }, db: { program: single-node, nodes: 1${options} }`,
      people(step(1000, 1), step(1450, 2)),
      "{ at: 990ms, cut: [w, s], for: 100ms }",
    );
    expect(delivered).toEqual(["invalid", "write k 2 (at 1.45 s) lost in db"]);
  },
);

it.each([
  [9, ["invalid", "cas s/k 1 to 2 (at 3 s) lost in view"]],
  [1, ["valid", "it holds for s, view"]],
])("compares the effect of a compare-and-set if another client writes %d to one store", (value, expected) => {
  const [delivered] = checkResults(
    "s: { program: single-node, nodes: 1, options: { cdc: view } }, view: { program: single-node, nodes: 1 }",
    `${people(step(1000, 1), "{ at: 3s, client: c, cas: [k, 1, 2] }")},
  other: { calls: view, count: [d], script: [{ at: 2s, client: d, write: [k, ${value}] }] }`,
  );
  expect(delivered).toEqual(expected);
});

it("treats a message that is blocked at a full queue as pending, even after its sender has timed out", () => {
  const [delivered] = checkResults(
    `s: { program: queue, consumer: w, delivery: at-most-once }, w: { serviceTime: 1ms, concurrency: 9, calls: full },
  full: { program: queue, consumer: bank, maxLength: 1, overflow: block, deliveryDelay: 1h }, ${BANK}`,
    people(step(1000, 1), step(2000, 2), step(3000, 3)),
  );
  expect(delivered).toEqual(["valid", "it holds for bank; 3 updates not delivered yet"]);
});

it.each(["[bank, full, slow]", "[bank, [full, slow]]"])(
  "finds a loss behind one of the calls %s while another is in progress",
  (calls) => {
    const [delivered] = checkResults(
      `s: { serviceTime: 1ms, concurrency: 9, calls: ${calls}, policy: { timeout: 1h } }, ${BANK},
  full: { program: queue, consumer: u, maxLength: 1, overflow: drop-newest, deliveryDelay: 2s }, u: { program: single-node, nodes: 1 },
  slow: { serviceTime: 1min, concurrency: 9, calls: v }, v: { program: single-node, nodes: 1 }`,
      people(step(1000, 1), step(2000, 2)).replace(
        "calls: s",
        "calls: s, policy: { preset: failover, retry: { maxAttempts: 1 } }",
      ),
    );
    expect(delivered).toEqual(["invalid", "write k 2 (at 2 s) lost in u"]);
  },
);

it("finds a compare-and-set that fails in its first store and succeeds in the next", () => {
  const [delivered] = checkResults(
    "s: { program: single-node, nodes: 1, options: { cdc: view } }, view: { program: single-node, nodes: 1 }",
    `${people("{ at: 3s, client: c, cas: [k, 1, 2] }")},
  other: { calls: view, count: [d], script: [{ at: 2s, client: d, write: [k, 1] }] }`,
  );
  expect(delivered).toEqual(["invalid", "cas s/k 1 to 2 (at 3 s) lost in s"]);
});

it.each([
  ["a service", "s: { serviceTime: 1ms, calls: [first, bank] }"],
  [
    "a service behind a queue",
    "s: { program: queue, consumer: w, delivery: at-most-once }, w: { serviceTime: 1ms, calls: [first, bank] }",
  ],
])(
  "does not require a compare-and-set in a second store if %s stops after it fails in the first",
  (_, front) => {
    const verdicts = checkResults(
      `${front}, first: { program: single-node, nodes: 1 }, ${BANK}`,
      people(step(1000, 1), "{ at: 3s, client: c, cas: [k, 7, 2] }"),
    );
    expect(verdicts).toEqual(CHECKS.map(() => ["valid", "it holds for first, bank"]));
  },
);

describe("an update that a service holds behind an at-most-once queue", () => {
  const behindQueue = (services: string, faults = "") =>
    checkResults(
      `s: { program: queue, consumer: w, delivery: at-most-once }, ${services}, ${BANK}`,
      people(step(1000, 1)),
      faults,
    )[0];
  const LOST = ["invalid", "write k 1 (at 1 s) lost in bank"];
  const DROPPING = "lossy: { program: queue, consumer: bank, deliveryDelay: 2s, durable: false }";

  it("is pending while the call is retried", () => {
    const worker =
      "w: { serviceTime: 1ms, calls: bank, policy: { timeout: 1s, retry: { maxAttempts: 50, initialBackoff: 1s } } }";
    expect(behindQueue(worker, "{ at: 500ms, cut: [w, bank] }")).toEqual([
      "valid",
      "it holds for bank; 1 update not delivered yet",
    ]);
  });

  it.each([
    ["[lossy, slow]", "calls: [{ to: bank, only: reads }]"],
    ["[lossy, slow, { to: bank, only: reads }]", ""],
  ])("is lost if only reads can reach the store through the rest of %s", (calls, slowCalls) => {
    expect(
      behindQueue(
        `w: { serviceTime: 1ms, calls: ${calls}, policy: { timeout: 1h } }, ${DROPPING}, slow: { serviceTime: 1h, ${slowCalls} }`,
        "{ at: 2s, crash: lossy, for: 1s }",
      ),
    ).toEqual(LOST);
  });

  it("is lost if the request has failed before the call to the store, while a parallel call continues", () => {
    const worker =
      "w: { serviceTime: 1ms, calls: [[{ to: down, policy: { timeout: 1s } }, slow], bank], policy: { timeout: 1h } }";
    expect(behindQueue(`${worker}, down: { serviceTime: 1h }, slow: { serviceTime: 1h }`)).toEqual(LOST);
  });
});

it.each(["100ms", "1s"])(
  "finds the write that a client's retry replaces in a cache with a flush interval of %s",
  (delay) => {
    const [delivered] = checkResults(
      `s: { program: cache, calls: bank, writePolicy: write-behind, flushInterval: ${delay} }, bank: { program: single-node, nodes: 1, options: { idempotency: 1h } }`,
      `people: { calls: s, count: [c, d], script: [${step(1000, 1)}, { at: 1450ms, client: d, write: [k, 2] }] }`,
      "{ at: 990ms, cut: [s, c], for: 100ms }",
    );
    expect(delivered).toEqual(["invalid", "write k 2 (at 1.45 s) lost in bank"]);
  },
);

it("finds an old write that overwrites the replacement of a newer, coalesced write", () => {
  // The cache receives the writes in the order 3, 2, 1. Write 2 is concurrent with the others and replaces write 3.
  const [delivered, , inOrder] = checkResults(
    `s: { program: queue, consumer: cache, visibilityTimeout: 5s, prefetch: 9 }, cache: { program: cache, calls: bank, writePolicy: write-behind, flushInterval: 2s }, ${BANK}`,
    `people: { calls: s, count: [c, d], policy: { preset: failover, timeout: 9s, deadline: 9s }, script: [${step(1000, 1)}, { at: 900ms, client: d, write: [k, 2] }, ${step(1200, 3)}] }`,
    "{ at: 990ms, cut: [s, cache], for: 100ms }, { at: 800ms, slow-link: [d, s], add: 1s, for: 200ms }",
  );
  expect([delivered![0], inOrder]).toEqual([
    "valid",
    ["invalid", "write k 1 (at 1 s) took effect after a later one in bank"],
  ]);
});

it("follows replacements through two caches if the second one also has its own clients", () => {
  const [delivered] = checkResults(
    `s: { program: cache, calls: second, writePolicy: write-behind, flushInterval: 500ms }, second: { program: cache, calls: bank, writePolicy: write-behind, flushInterval: 5s }, ${BANK}`,
    `${people(step(1000, 1), step(1100, 2), step(2000, 3))},
  other: { calls: second, count: [d], script: [{ at: 500ms, client: d, write: [j, 1] }] }`,
  );
  expect(delivered).toEqual(["valid", "it holds for bank"]);
});

it("finds a write that an older one replaces through a concurrent one", () => {
  // The cache receives the writes in the order 3, 2, 1, and flushes only the last. Write 2 is concurrent with the others.
  const [delivered] = checkResults(
    `s: { program: queue, consumer: cache, visibilityTimeout: 5s, prefetch: 9 }, cache: { program: cache, calls: bank, writePolicy: write-behind, flushInterval: 9s }, ${BANK}`,
    `people: { calls: s, count: [c, d], policy: { preset: failover, timeout: 9s, deadline: 9s }, script: [${step(1000, 1)}, { at: 900ms, client: d, write: [k, 2] }, ${step(1200, 3)}] }`,
    "{ at: 990ms, cut: [s, cache], for: 100ms }, { at: 800ms, slow-link: [d, s], add: 1s, for: 200ms }",
  );
  expect(delivered).toEqual(["invalid", "write k 3 (at 1.2 s) lost in bank"]);
});

it("treats a replaced write as pending while the cache still retries its flush", () => {
  const [delivered] = checkResults(
    `s: { program: cache, calls: bank, writePolicy: write-behind, flushInterval: 100ms, policy: { timeout: 1s, retry: { maxAttempts: 50, initialBackoff: 1s } } }, ${BANK}`,
    `people: { calls: s, count: [c, d], policy: { preset: failover, timeout: 2s, deadline: 9s }, script: [${step(1000, 1)}, { at: 2s, client: d, write: [k, 2] }] }`,
    "{ at: 990ms, cut: [s, c], for: 100ms }, { at: 1500ms, cut: [s, bank] }",
  );
  expect(delivered).toEqual(["valid", "it holds for bank; 1 update not delivered yet"]);
});

it.each([
  ["redis", "invalid"],
  ["single-node", "valid"],
  ["raft", "valid"],
])("finds a client's retry in %s only if the store executes it", (program, verdict) => {
  const [, once] = checkResults(
    `s: { program: ${program}, nodes: 1 }`,
    people(step(1000, 1)),
    "{ at: 990ms, cut: [s, c], for: 100ms }",
  );
  expect(once![0]).toBe(verdict);
});

describe("a request that arrives after a later one from the restarted caller", () => {
  const FAULTS =
    "{ at: 990ms, slow-link: [api, db], add: 2s, for: 30ms }, { at: 1050ms, crash: api, for: 100ms }";
  const verdicts = (queue: string, store: string) =>
    checkResults(
      `s: { program: queue, consumer: api, visibilityTimeout: 300ms${queue} }, api: { serviceTime: 1ms, calls: db, policy: { timeout: 100ms } }, db: { ${store} }`,
      people(step(1000, 1), step(2500, 2)),
      FAULTS,
    ).map(([verdict]) => verdict);

  it.each(["program: single-node, nodes: 1", "program: chain, nodes: 4"])(
    "has no effect in { %s }",
    (store) => {
      expect(verdicts("", store)).toEqual(["valid", "valid", "valid"]);
      expect(verdicts(", delivery: at-most-once", store)[0]).toBe("invalid");
    },
  );

  it("counts in `lost-updates` if no other copy arrives", () => {
    const run = createRun(
      open(`lightcone: 2
title: T
services: { s: { program: queue, consumer: api, delivery: at-most-once, visibilityTimeout: 300ms }, api: { serviceTime: 1ms, calls: bank }, ${BANK} }
clients: { ${people(step(1000, 1), step(2500, 2, "other"))} }
faults: [${FAULTS.replace("db", "bank")}]
metrics: [lost-updates]
run: { until: 20s }`),
    );
    run.advance();
    expect(evaluate(run).metrics).toEqual({ "lost-updates": 1 });
  });

  // The later request arrives at 2.5 s, and the stale one at 3 s.
  it.each([
    ["has been applied", ""],
    ["is waiting for the disk", ", { at: 2s, disk-stall: db, for: 1500ms }"],
    ["was applied before a restart of the store", ", { at: 2700ms, crash: db, for: 100ms }"],
  ])("does not consume its idempotency key if the later one %s", (_, fault) => {
    const [delivered] = checkResults(
      `s: { program: queue, consumer: api, visibilityTimeout: 5s, prefetch: 9 }, api: { serviceTime: 1ms, calls: db }, db: { program: single-node, nodes: 1, options: { idempotency: 1h } }`,
      people(step(1000, 1), step(2500, 2)),
      FAULTS + fault,
    );
    expect(delivered).toEqual(["valid", "it holds for db"]);
  });

  it("takes effect in redis", () => {
    expect(verdicts("", "program: redis, nodes: 1")).toEqual(["valid", "invalid", "valid"]);
  });
});

it("does not count a failed compare-and-set as lost while a queue will redeliver it", () => {
  const [delivered] = checkResults(
    `s: { program: single-node, nodes: 1, options: { cdc: q } }, q: { program: queue, consumer: bank, redeliveryDelay: 1h }, ${BANK}`,
    `${people(step(1000, 1), "{ at: 3s, client: c, cas: [k, 1, 2] }")},
  other: { calls: bank, count: [d], script: [{ at: 2s, client: d, write: [k, 9] }] }`,
  );
  expect(delivered![0]).toBe("valid");
});

it("treats a message as pending while a heartbeat response that causes its redelivery is in flight", () => {
  const lostBy = (until: string) =>
    resultOf(
      open(`lightcone: 2
title: T
services: { s: { program: stream, partitions: 1, consumerGroups: { g: { consumer: api, commit: before } } }, api: { serviceTime: 5ms, calls: bank }, ${BANK} }
clients: { ${people(step(3200, 1))} }
faults: [{ at: 2700ms, crash: api, for: 100ms }, { at: 2900ms, slow-link: [api, s], add: 900ms, for: 200ms }, { at: 3400ms, crash: api, for: 100ms }]
metrics: [updates-undelivered]
run: { until: ${until} }`),
    ).metrics["updates-undelivered"];
  expect([lostBy("3800ms"), lostBy("30s")]).toEqual([0, 0]);
});

it("finds a compare-and-set that one branch loses while it fails in another", () => {
  const [delivered] = checkResults(
    `s: { serviceTime: 1ms, calls: [a, b] }, a: { program: queue, consumer: audit, maxDeliveries: 2 }, audit: { program: single-node, nodes: 1 },
  b: { program: queue, consumer: w, delivery: at-most-once }, w: { serviceTime: 1s, calls: bank }, ${BANK}`,
    people("{ at: 3s, client: c, cas: [k, 1, 2] }"),
    "{ at: 3500ms, crash: w, for: 1s }",
  );
  expect(delivered).toEqual(["invalid", "cas k 1 to 2 (at 3 s) lost in bank"]);
});

it.each([
  ["[audit, other, { to: bank, only: reads }]", "invalid"],
  ["[audit, other]", "invalid"],
  ["[audit, other, bank]", "valid"],
])(
  "exempts a failed compare-and-set only in the stores that the skipped calls of %s write to",
  (calls, verdict) => {
    const [delivered] = checkResults(
      `s: { serviceTime: 1ms, calls: [a, b] }, a: { program: queue, consumer: v, delivery: at-most-once }, v: { serviceTime: 1ms, calls: ${calls} },
  audit: { program: single-node, nodes: 1 }, other: { program: single-node, nodes: 1 }, ${BANK},
  b: { program: queue, consumer: w, delivery: at-most-once }, w: { serviceTime: 1s, calls: bank }`,
      people("{ at: 3s, client: c, cas: [k, 1, 2] }"),
      "{ at: 3500ms, crash: w, for: 1s }",
    );
    expect(delivered![0]).toBe(verdict);
  },
);

it.each(["single-node, nodes: 1", "multi-paxos, nodes: 3"])(
  "does not count a queued compare-and-set that fails in %s in `lost-updates`",
  (store) => {
    const { metrics } = resultOf(
      open(`lightcone: 2
title: T
services: { s: { program: queue, consumer: db, delivery: at-most-once }, db: { program: ${store} } }
clients: { ${people(step(2000, 7), "{ at: 3s, client: c, cas: [k, 1, 2] }")} }
metrics: [lost-updates]
run: { until: 10s }`),
    );
    expect(metrics).toEqual({ "lost-updates": 0 });
  },
);

it("counts one deletion that is retried three times as one duplicated update", () => {
  const run = createRun(
    open(`lightcone: 2
title: T
services: { s: { serviceTime: 1ms, calls: bank }, ${BANK} }
network: { latency: 1ms }
clients: { p: { calls: s, count: 1, thinkTime: 1s, maxOperations: 10, keys: 1, mix: { delete: 1 } } }
faults: [{ at: 3.5s, cut: [s1, p1], for: 2s }]
metrics: [updates-duplicated]
run: { until: 20s }`),
  );
  run.advance();
  expect(evaluate(run).metrics).toEqual({ "updates-duplicated": 1 });
});

it("does not count the equal deletions of an unconnected system as discarded", () => {
  const run = createRun(
    open(`lightcone: 2
title: T
services: { ${BANK}, q: { program: queue, consumer: db, maxLength: 1, overflow: drop-newest }, db: { program: single-node, nodes: 1 } }
clients:
  p: { calls: bank, rate: 100/s, keys: 1, mix: { delete: 1 }, until: 8s }
  r: { calls: q, rate: 10/s, keys: 1, mix: { delete: 1 }, until: 8s }
faults: [{ at: 2s, pause: db1, for: 3s }]
metrics: [discarded-writes, messages-dropped]
run: { until: 20s }`),
  );
  run.advance();
  const { metrics } = evaluate(run);
  expect(metrics["messages-dropped"]).toBeGreaterThan(20);
  expect(metrics["discarded-writes"]).toBe(metrics["messages-dropped"]);
});

it.each([
  ["the clients only read", "{ at: 1s, client: c, read: k }", ""],
  ["no write arrives", step(1000, 1), "{ at: 0s, cut: [c, s] }"],
])("has nothing to check if %s", (_, operation, faults) => {
  expect(checkResults(`s: { serviceTime: 1ms, calls: bank }, ${BANK}`, people(operation), faults)).toEqual(
    CHECKS.map(() => ["inapplicable", "no update was acknowledged or applied"]),
  );
});

it("explains why `discarded-writes` has no value for a store without a log", () => {
  const { metrics, whyUnknown } = resultOf(
    open(`lightcone: 2
title: T
services: { s: { program: abd, nodes: 3 } }
clients: { ${people(step(1000, 1))} }
metrics: [discarded-writes]
run: { until: 2s }`),
  );
  expect(metrics["discarded-writes"]).toBeNull();
  expect(whyUnknown?.["discarded-writes"]).toContain("`abd` exposes no log");
});
