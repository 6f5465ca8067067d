import { describe, expect, it } from "vitest";
import { valueText } from "../../../src/history/index.ts";
import type { Run } from "../../../src/scenario/index.ts";
import { answersOf, runOf } from "../../services/answers-of.ts";
import { problemsOf } from "../../services/problems-of.ts";

/** A write every 10 ms from 1 s on, with the values 1, 2, 3, … */
function writes(count: number): string {
  const steps = Array.from(
    { length: count },
    (_, at) => `{ at: ${1000 + at * 10}ms, client: c, write: [k, ${at + 1}] }`,
  );
  return `people: { calls: db, nodes: [c], timeout: 50s, deadline: 50s, script: [${steps.join(", ")}] }`;
}

function carriedOut(run: Run, system: string): string {
  const node = run.cluster.nodes.find(({ spec }) => spec.group === system)!;
  return node.program.commands!(node.state)!
    .map((command) => valueText(command!.value))
    .join("");
}

const db = (options: string): string => `db: { nodes: 1, program: single-node, options: { ${options} } }`;
const view = (options = ""): string => `view: { nodes: 1, program: single-node, options: { ${options} } }`;

describe("a store that hands its changes on", () => {
  it("tells another system of each, in order, at once or at intervals", () => {
    expect(carriedOut(runOf(`${db("publishes: view")}\n${view()}`, writes(5)), "view")).toBe("12345");
    const later = `${db("publishes: { to: view, every: 2s }")}\n${view()}`;
    expect(carriedOut(runOf(later, writes(5), "", "1900ms"), "view")).toBe("");
    expect(carriedOut(runOf(later, writes(5)), "view")).toBe("12345");
  });

  it("loses none when either of the two dies, and may repeat one", () => {
    for (const node of ["db", "view"]) {
      const run = runOf(
        `${db("publishes: view")}\n${view()}`,
        writes(5),
        `faults: [{ at: 1025ms, crash: ${node}, for: 1s }]`,
      );
      const told = carriedOut(run, "view");
      expect(Array.from(new Set(told)).join(""), node).toBe(carriedOut(run, "db"));
    }
  });
});

describe("idempotency keys", () => {
  const again = `${writes(1)}
others: { calls: db, nodes: [d], script: [{ at: 3s, client: d, write: [k, 1] }, { at: 9s, client: d, write: [k, 1] }] }`;

  it("let a write take effect once within their time", () => {
    expect(carriedOut(runOf(db(""), again), "db")).toBe("111");
    expect(carriedOut(runOf(db("idempotency: 5s"), again), "db")).toBe("11");
    expect(carriedOut(runOf(db("idempotency: 1min"), again), "db")).toBe("1");
  });

  it("let every deletion take effect", () => {
    const steps = ["write: [k, 1]", "delete: k", "write: [k, 2]", "delete: k"].map(
      (what, at) => `{ at: ${at + 1}s, client: c, ${what} }`,
    );
    const run = runOf(
      db("idempotency: 1min"),
      `people: { calls: db, nodes: [c], script: [${steps.join(", ")}] }`,
    );
    expect(carriedOut(run, "db")).toBe("1null2null");
  });

  it("are still known after a restart, and every request is answered", () => {
    const crash = "faults: [{ at: 5s, crash: db, for: 1s }]";
    expect(carriedOut(runOf(db("idempotency: 1min"), again, crash), "db")).toBe("1");
    expect(answersOf(db("idempotency: 1min"), again, crash)).toHaveLength(3);
  });
});

it("a restart takes as long as the log is to carry out, from the newest snapshot on", () => {
  const read =
    "late: { calls: db, nodes: [r], timeout: 100ms, deadline: 50s, script: [{ at: 10s, client: r, read: k }] }";
  const answeredAt = (options: string, more = ""): number => {
    const crash = `faults: [{ at: 9s, crash: db, for: 1s }${more}]`;
    return answersOf(db(options), `${writes(50)}\n${read}`, crash).at(-1)![1];
  };
  expect(answeredAt("")).toBeLessThan(10_100);
  expect(answeredAt("replay: 100ms")).toBeGreaterThanOrEqual(15_000);
  expect(answeredAt("replay: 100ms, snapshots: 45")).toBeLessThan(10_900);
  const paused = answeredAt("replay: 100ms", ", { at: 11s, pause: db, for: 2s }");
  expect(paused).toBe(answeredAt("replay: 100ms") + 2_000);
});

it("snapshots that no restart needs are refused", () => {
  expect(problemsOf("s: { program: single-node, nodes: 1, options: { snapshots: 9 } }")[0]).toContain(
    "no effect without `replay`",
  );
});
