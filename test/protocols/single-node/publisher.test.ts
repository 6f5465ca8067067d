import { describe, expect, it } from "vitest";
import { valuesOf } from "../../../src/base/index.ts";
import { toCanonicalJson } from "../../../src/history/index.ts";
import type { Run } from "../../../src/scenario/index.ts";
import { collectResponses, runOf } from "../../services/harness.ts";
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
