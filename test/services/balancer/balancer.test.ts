import { describe, expect, it } from "vitest";
import { valuesOf } from "../../../src/base/index.ts";
import { runOf } from "../answers-of.ts";

const people =
  "people: { calls: front, nodes: 30, think: 0, timeout: 50s, deadline: 50s, mix: { read: 100 } }";

/** Shares of requests that three nodes got, of which the third works ten times as long. */
function shares(settings: string, clients = people, until = "60s"): number[] {
  const services = `front: { program: balancer, calls: s${settings} }
s: { replicas: 3, slots: 100, work: 100ms, nodeOptions: { s3: { work: 1s } } }`;
  return sharesOf(runOf(services, clients, "", until));
}

function sharesOf(run: ReturnType<typeof runOf>): number[] {
  const arrived = run.cluster.nodes
    .filter(({ program }) => program.name === "service")
    .map(({ state }) => (state as { arrived: number }).arrived);
  const sum = arrived.reduce((all, one) => all + one, 0);
  return arrived.map((one) => Math.round((one / sum) * 1000) / 10);
}

describe("the node that gets a request", () => {
  // HAProxy 2.6.12 with the same clients and servers sent 5.4% to the slow one by least connections, a third in turn.
  it("has the fewest connections: one that is ten times slower gets a twentieth", () => {
    expect(shares(", rule: least-connections")[2]).toBeCloseTo(4.8, 0);
    expect(shares(", rule: round-robin")).toEqual([33.3, 33.3, 33.3]);
  });

  it("is the less busy of two drawn ones, which may be the same for HAProxy: there it sent 13% to the slow one", () => {
    const [one, , slow] = shares(", rule: two-choices");
    expect(slow).toBeCloseTo(5, 0);
    expect(one).toBeGreaterThan(40);
    const drawn = shares(", like: haproxy, rule: two-choices")[2]!;
    expect(Math.abs(drawn - 13)).toBeLessThan(2);
    expect(shares(", like: haproxy, rule: two-choices, draws: 3")[2]).toBeLessThan(drawn - 3);
  });

  it("has its weight's share, never several times in a row without need", () => {
    const [one, other, third] = shares(", weights: { s1: 2, s3: 0 }");
    expect([one, other, third]).toEqual([66.7, 33.3, 0]);
  });

  it("follows from the key", () => {
    const keyed = people.replace("mix:", "keys: 1, mix:");
    for (const rule of ["hash", "consistent-hash"])
      expect(shares(`, rule: ${rule}`, keyed, "5s").filter((share) => share > 0)).toEqual([100]);
  });
});

const steady = "people: { calls: front, rate: 100/s, timeout: 20s, deadline: 30s, mix: { read: 100 } }";
const down = "faults: [{ at: 10s, crash: s2, for: 20s }]";

function healthNotes(settings: string): (readonly [number, string])[] {
  const run = runOf(
    `front: { program: balancer, calls: s${settings} }\ns: { replicas: 3, slots: 100, work: 10ms }`,
    steady,
    down,
  );
  const { notes } = run.cluster;
  return notes.chunks
    .flat()
    .flatMap(({ kind, timeUs, text }) => (kind === "health" ? [[timeUs / 1e6, text] as const] : []));
}

describe("a node that does not answer", () => {
  it("is taken out after three failed checks, and comes back after two", () => {
    // Checks at 10, 12 and 14 s fail two seconds later each; those at 30 and 32 s pass.
    expect(healthNotes(", checks: { every: 2s, timeout: 1s, down: 3, up: 2 }")).toEqual([
      [15, "s2 is out"],
      [32.01, "s2 is back"],
    ]);
  });

  it("is ejected when clients' requests fail, and tried again after a while", () => {
    const [[first, text] = [], [again] = []] = healthNotes(", timeout: 1s, retries: 2, ejects: { for: 10s }");
    expect(text).toBe("s2 is ejected");
    expect(first).toBeCloseTo(11, 0);
    expect(again! - first!).toBeCloseTo(10, 5);
  });

  it("costs nobody an answer where requests go to another node", () => {
    const services =
      "front: { program: balancer, calls: s, timeout: 1s, retries: 2, ejects: {} }\ns: { replicas: 3, slots: 9, work: 10ms }";
    const { operations } = runOf(services, steady, down).result();
    expect([operations.fail, operations.info]).toEqual([0, 0]);
  });
});

it("tells the node when a caller no longer waits, so that its slot is free for the next", () => {
  const served = (cancels: boolean): number => {
    const services = `front: { program: balancer, calls: s }
s: { slots: 1, work: 100ms, cancels: true }`;
    const clients = `people: { calls: front, rate: 20/s, mix: { read: 100 }, policy: { timeout: 1s, cancels: ${cancels} } }`;
    const { cluster } = runOf(services, clients);
    return valuesOf(cluster.history).filter(({ type }) => type === "ok").length;
  };
  expect(served(false)).toBeLessThan(60);
  expect(served(true)).toBeGreaterThan(200);
});

it("does not call certain what a node that was asked before may have done", () => {
  // The first node takes the write and never answers; the second one has no room.
  const run = runOf(
    "front: { program: balancer, calls: s, timeout: 1s, retries: 1 }\ns: { replicas: 2, work: 5s, room: 1 }",
    `writer: { calls: front, nodes: [w], policy: {}, script: [{ at: 2s, client: w, write: [x, 1] }] }
reader: { calls: s, nodes: [r], policy: {}, target: s2, script: [{ at: 1s, client: r, read: x }] }`,
  );
  const { ok, fail, info } = run.result().operations;
  expect([ok, fail, info]).toEqual([1, 0, 1]);
});
