import { describe, expect, it } from "vitest";
import { valuesOf } from "../../../src/base/index.ts";
import { toCanonicalJson } from "../../../src/history/index.ts";
import { parseScenario, untriggeredSettings, type Run } from "../../../src/scenario/index.ts";
import { collectResponses, runOf, script } from "../../services/harness.ts";
import { requestsAt } from "../../services/received-requests.ts";
import { problemsOf } from "../../services/validation-errors.ts";

/** Returns a client group that writes 1, 2, 3 and so on, every 10 ms starting at 1 s. */
function writes(count: number): string {
  const steps = Array.from(
    { length: count },
    (_, at) => `{ at: ${1000 + at * 10}ms, client: c, write: [k, ${at + 1}] }`,
  );
  return `people: { calls: db, count: [c], policy: { preset: failover, timeout: 50s, deadline: 50s }, script: [${steps.join(", ")}] }`;
}

function appliedWrites(run: Run, system: string): string {
  const node = run.cluster.nodes.find(({ spec }) => spec.group === system)!;
  return node.program.store!.log!(node.state)!
    .map((command) => toCanonicalJson(command!.value))
    .join("");
}

const db = (options: string): string => `db: { nodes: 1, program: single-node, options: { ${options} } }`;
const view = (options = ""): string => `view: { nodes: 1, program: single-node, options: { ${options} } }`;

describe("change data capture", () => {
  it("publishes each change in order, immediately or at the poll interval", () => {
    expect(appliedWrites(runOf(`${db("cdc: view")}\n${view()}`, writes(5)), "view")).toBe("12345");
    const later = `${db("cdc: { to: view, pollInterval: 2s }")}\n${view()}`;
    expect(appliedWrites(runOf(later, writes(5), "", "1900ms"), "view")).toBe("");
    expect(appliedWrites(runOf(later, writes(5)), "view")).toBe("12345");
  });

  it("delivers each change at least once if the source or the destination crashes", () => {
    for (const node of ["db", "view"]) {
      const run = runOf(
        `${db("cdc: view")}\n${view()}`,
        writes(5),
        `faults: [{ at: 1025ms, crash: ${node}, for: 1s }]`,
      );
      const published = appliedWrites(run, "view");
      expect(Array.from(new Set(published)).join(""), node).toBe(appliedWrites(run, "db"));
    }
  });
});

describe("the edge of an outbox", () => {
  const outbox = (cdc: string, more = ""): string =>
    `s: { program: single-node, nodes: 1, options: { cdc: ${cdc}, ${more} } }`;
  const WORKER = "w: { endpoints: { a: { serviceTime: 1ms }, b: { serviceTime: 1ms } } }";
  const TWO_WRITES = script(["write: [x, 1]", "write: [y, 2]"]);
  const keysAt = (run: Run): string[] => requestsAt("w", run).map(({ key }) => key);

  it("waits for a slow consumer as long as its policy allows", () => {
    const run = runOf(
      `${outbox("{ to: w, policy: { timeout: 5s } }")}\nw: { serviceTime: 1500ms }`,
      TWO_WRITES,
    );
    expect(keysAt(run)).toEqual(["x", "y"]);
    expect(untriggeredSettings(run.scenario, run.cluster, []).map(({ setting }) => setting)).toEqual([
      "services.s.options.cdc.policy.timeout",
    ]);
  });

  it("keeps a change that its policy refuses, and does not count the later call as a retry", () => {
    const cdc = "{ to: w, pollInterval: 20s, policy: { rateLimit: 12/min } }";
    const changes = script(Array.from({ length: 14 }, (_, at) => `write: [k${at}, 1]`));
    const run = runOf(`${outbox(cdc)}\nw: { serviceTime: 1ms }`, changes);
    const requests = requestsAt("w", run);
    expect(requests.map(({ key }) => key)).toEqual(Array.from({ length: 14 }, (_, at) => `k${at}`));
    expect(requests.slice(11).map(({ atMs }) => Math.round(atMs / 1000))).toEqual([20, 25, 30]);
    expect(requests.filter(({ isResent }) => isResent)).toEqual([]);
  });

  it("accepts a response while the store replays its log", () => {
    const services = `${outbox("{ to: w, policy: {} }", "replayTime: 5s")}\nw: { serviceTime: 2s }`;
    const run = runOf(services, TWO_WRITES, "faults: [{ at: 2500ms, crash: s, for: 1s }]");
    expect(keysAt(run)).toEqual(["x", "x", "y"]);
  });

  it.each([
    ["w.b", WORKER, "write: [x, 1]", "b"],
    ["{ to: w.a }", WORKER, "write: [x, 1]", "a"],
    ["w", WORKER, "call: b", "b"],
    ["w.write", "w: { serviceTime: 1ms }", "write: [x, 1]", undefined],
  ])("with `cdc: %s` calls the right endpoint", (cdc, worker, operation, expected) => {
    const run = runOf(`${outbox(cdc)}\n${worker}`, script([operation]));
    expect(requestsAt("w", run).map(({ endpoint }) => endpoint)).toEqual([expected]);
  });

  it.each([
    ["w.c", 'unknown endpoint "c" of "w"'],
    ["w.read", "cannot be a `read` endpoint"],
  ])("rejects `cdc: %s`", (cdc, problem) => {
    expect(problemsOf(`${outbox(cdc)}\n${WORKER}`)).toContainEqual(expect.stringContaining(problem));
  });

  it("lets the consumer read the store, but not write to it", () => {
    expect(problemsOf(`${outbox("w.a")}\nw: { endpoints: { a: s.write } }`)).toContainEqual(
      expect.stringContaining("the recursion is unbounded"),
    );
    const run = runOf(`${outbox("w.a")}\nw: { endpoints: { a: s.read } }`, TWO_WRITES);
    expect(requestsAt("s", run).map(({ f }) => f)).toEqual(["write", "read", "write", "read"]);
  });

  it("does not pass on a fencing token", () => {
    const run = runOf(
      `s: { locks: { l: { store: leases, ttl: 5s, fencing: true } }, endpoints: { go: { call: db.write, lock: l } } }
leases: { program: single-node, nodes: 1 }
${db("cdc: view")}
${view()}`,
      script(["call: go"]),
    );
    expect(["db", "view"].map((name) => requestsAt(name, run)[0]!.fence !== undefined)).toEqual([
      true,
      false,
    ]);
  });

  it.each(["", ", { at: 5s, crash: db, for: 100ms }"])(
    "publishes neither fenced reads nor writes with a stale token%s",
    (crash) => {
      const client = (name: string, target: string, at: string): string =>
        `${name}: { calls: api, target: ${target}, count: [${name}1], policy: {}, script: [{ at: ${at}, client: ${name}1, call: go }] }`;
      const run = runOf(
        `api: { replicas: 2, locks: { l: { store: locks, ttl: 2s, fencing: true } }, endpoints: { go: { lock: l, steps: { update: db, steps: { serviceTime: 200ms } } } } }
locks: { nodes: 1, program: single-node }
view: { nodes: 1, program: single-node }
${db("cdc: view")}`,
        `${client("a", "api1", "1s")}\n${client("b", "api2", "2s")}`,
        `faults: [{ at: 1100ms, pause: api1, for: 5s }${crash}]`,
      );
      expect(requestsAt("db", run).map(({ f }) => f)).toEqual([
        "fenced-read",
        "fenced-read",
        "write",
        "write",
      ]);
      expect(requestsAt("view", run).map(({ f }) => f)).toEqual(["write"]);
    },
  );

  it("is among the places that the hint for a misplaced `policy` lists", () => {
    const text =
      "lightcone: 2\ntitle: t\ncluster: { program: raft, options: { policy: {} } }\nrun: { until: 1s }";
    const parsed = JSON.stringify(parseScenario(text, "test.yaml")).replaceAll("\\", "");
    expect(parsed).toContain('program: single-node (in "cdc")');
    expect(parsed).toContain('program: stream (in "consumerGroups.NAME")');
  });
});

describe("idempotency keys", () => {
  const client =
    "people: { calls: api, count: [c], policy: { preset: failover, timeout: 4s, deadline: 50s }, script: [{ at: 1s, client: c, write: [k, 1] }] }";
  const services = (options: string): string => `api: { serviceTime: 1ms, calls: db }\n${db(options)}`;
  // The client sends its write at 1 s, 5 s and 9 s.
  const cut = "{ at: 500ms, cut: [api, c], for: 8s }";

  it.each([
    ["", "111"],
    ["idempotency: 5s", "11"],
    ["idempotency: 1min", "1"],
  ])("deduplicate the retries of a write until they expire: { %s }", (options, expected) => {
    expect(appliedWrites(runOf(services(options), client, `faults: [${cut}]`), "db")).toBe(expected);
  });

  it("survive a restart, and the duplicate is acknowledged", () => {
    const faults = `faults: [${cut}, { at: 3s, crash: db, for: 1s }]`;
    const run = runOf(services("idempotency: 1min"), client, faults);
    expect(appliedWrites(run, "db")).toBe("1");
    expect(valuesOf(run.cluster.history).map(({ type }) => type)).toEqual(["invoke", "ok"]);
  });
});

it("a restart takes as long as replaying the log from the latest snapshot", () => {
  const read =
    "late: { calls: db, count: [r], policy: { preset: failover, timeout: 100ms, deadline: 50s }, script: [{ at: 10s, client: r, read: k }] }";
  const answeredAt = (options: string, more = ""): number => {
    const crash = `faults: [{ at: 9s, crash: db, for: 1s }${more}]`;
    return collectResponses(db(options), `${writes(50)}\n${read}`, crash).at(-1)![1];
  };
  expect(answeredAt("")).toBeLessThan(10_100);
  expect(answeredAt("replayTime: 100ms")).toBeGreaterThanOrEqual(15_000);
  expect(answeredAt("replayTime: 100ms, snapshotEvery: 45")).toBeLessThan(10_900);
  const paused = answeredAt("replayTime: 100ms", ", { at: 11s, pause: db, for: 2s }");
  expect(paused).toBe(answeredAt("replayTime: 100ms") + 2_000);
});

it("rejects snapshotEvery without replayTime", () => {
  expect(problemsOf("s: { program: single-node, nodes: 1, options: { snapshotEvery: 9 } }")[0]).toContain(
    "no effect without `replayTime`",
  );
});
