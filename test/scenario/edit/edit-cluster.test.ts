import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import type { InputError, Result } from "../../../src/base/index.ts";
import {
  addNode,
  createRun,
  dataOf,
  parseScenario,
  removeNode,
  resetNodePositions,
  setNodePosition,
} from "../../../src/scenario/index.ts";
import { services } from "../../../src/services/index.ts";
import { valueAtPath } from "../../../src/scenario/parse/source-location.ts";
import { open } from "../open.ts";
import { sample } from "../../thorough.ts";
import { PROGRAM_NAMES } from "../program-names.ts";

const TAIL = "run: { until: 200ms }\n";
const doc = (cluster: string, rest = ""): string => `lightcone: 2\ntitle: T\n${cluster}${TAIL}${rest}`;
const counted = doc("cluster:\n  nodes: 3 # an odd number\n  program: raft\n");

function done(edited: Result<string, readonly InputError[]>): string {
  if (!edited.ok) throw new Error(JSON.stringify(edited.error));
  return edited.value;
}

/** Returns the names of the scenario's services, which the web app takes from the open run. */
function serviceNames(text: string): ReadonlySet<string> {
  const systems = Object.entries((dataOf(text)["services"] ?? {}) as Record<string, { program?: string }>);
  return new Set(systems.filter(([, { program = "service" }]) => program in services).map(([name]) => name));
}

const addNodeIn = (text: string, file: string, system?: string) =>
  addNode(text, file, serviceNames(text), system);
const removeNodeIn = (text: string, file: string, name: string) =>
  removeNode(text, file, serviceNames(text), name);
const add = (text: string): string => done(addNodeIn(text, "f.yaml"));
const remove = (text: string, name: string): string => done(removeNodeIn(text, "f.yaml", name));
const place = (text: string, name: string, x: number, y: number): string =>
  done(setNodePosition(text, "f.yaml", name, [x, y]));

describe("adding a node", () => {
  it("increments the node count", () => expect(add(counted)).toBe(counted.replace("3 #", "4 #")));
  it("appends a name if the nodes are named", () => {
    const text = doc("cluster: { program: raft, nodes: [n1, n3] }\n");
    expect(open(add(text)).replicas).toEqual(["n1", "n3", "n4"]);
  });
  it("preserves the comments in a block sequence", () => {
    const text = doc("cluster:\n  nodes:\n    - n1 # the first\n    - n2\n  program: raft\n");
    expect(add(text)).toContain("- n1 # the first\n    - n2\n    - n3\n");
  });
  it("starts from the default of three if the scenario has no node count", () => {
    expect(open(add(doc("cluster: { program: raft }\n"))).replicas).toHaveLength(4);
  });
  it("works on a JSON scenario", () => {
    const json = '{"lightcone":2,"title":"T","cluster":{"nodes":2,"program":"raft"},"run":{"until":"1s"}}';
    expect(open(add(json)).replicas).toHaveLength(3);
  });
});

describe("a scenario with CRLF line endings", () => {
  const withReturns = (text: string): string => text.replaceAll("\n", "\r\n");
  const lines = doc("cluster:\n  nodes:\n    - n1 # the first\n    - n2\n  program: raft\n");
  it.each<[string, (text: string) => string, string]>([
    ["a node more", add, lines],
    ["a node less", (text) => remove(text, "n1"), lines],
    ["a position", (text) => place(text, "n1", 0.5, 0.25), lines],
    [
      "a position in a block-style view",
      (text) => place(text, "n1", 0.5, 0.25),
      `${lines}view:\n  selected: n1\n`,
    ],
  ])("keeps them after an edit: %s", (_what, edit, text) => {
    expect(edit(withReturns(text))).toBe(withReturns(edit(text)));
  });
});

describe("removing a node", () => {
  it("decrements the count if it is the last node", () =>
    expect(remove(counted, "n3")).toBe(counted.replace("3 #", "2 #")));
  it("replaces the count with a list of names if the node is in the middle", () =>
    expect(remove(counted, "n2")).toBe(counted.replace("3 #", "[n1, n3] #")));
  it("also removes it from the view", () => {
    const text = doc(
      "cluster: { program: raft }\n",
      "view: { selected: n2, positions: { n2: [0, 1], n1: [1, 1] } }\n",
    );
    expect(open(remove(text, "n2")).document.view).toEqual({ positions: { n1: [1, 1] } });
  });
  it("fails if it is the only node or does not exist", () => {
    expect(removeNodeIn(doc("cluster: { program: raft, nodes: 1 }\n"), "f.yaml", "n1").ok).toBe(false);
    expect(removeNodeIn(counted, "f.yaml", "n9")).toMatchObject({
      error: [{ accepted: ["n1", "n2", "n3"] }],
    });
  });
  it("causes an error at any fault that names it", () => {
    const text = doc("cluster: { program: raft }\n", "faults:\n  - { at: 1ms, crash: n3 }\n");
    const parsed = parseScenario(remove(text, "n3"), "f.yaml");
    expect(parsed).toMatchObject({
      ok: false,
      error: [{ line: 6, column: 23, problem: 'unknown node "n3"' }],
    });
  });
});

describe("a node position", () => {
  it("is appended as the last line if the scenario has no view", () =>
    expect(place(counted, "n1", 0.25, 0.50049)).toBe(`${counted}view: { positions: { n1: [0.25, 0.5] } }\n`));
  it("is merged into an existing view", () => {
    const text = doc("cluster: { program: raft }\n", "view: { selected: n2 } # look here\nseed: 4\n");
    const twice = place(place(text, "n1", 0.1, 2), "n3", 1, 0);
    expect(open(twice).document.view).toEqual({ selected: "n2", positions: { n1: [0.1, 1], n3: [1, 0] } });
    expect(twice).toContain("# look here\nseed: 4\n");
    expect(done(resetNodePositions(twice, "f.yaml"))).toContain(
      "view: { selected: n2 } # look here\nseed: 4\n",
    );
  });
  it("is rejected for an unknown node", () =>
    expect(parseScenario(place(counted, "n7", 0, 0), "f.yaml")).toMatchObject({
      ok: false,
      error: [{ problem: 'unknown node "n7"' }],
    }));
  it("does not affect the run", () => {
    const print = (text: string): string => {
      const run = createRun(open(text), {});
      run.advance({});
      return run.result().fingerprint;
    };
    expect(print(place(counted, "n1", 0.9, 0.9))).toBe(print(counted));
    expect(print(add(counted))).not.toBe(print(counted));
  });
});

it("every gallery scenario stays valid after a node is added or positioned", () => {
  const files = readdirSync("scenarios", { recursive: true, encoding: "utf8" }).filter((one) =>
    one.endsWith(".yaml"),
  );
  for (const file of sample(files)) {
    const text = readFileSync(`scenarios/${file}`, "utf8");
    const { replicas, document } = open(text);
    const first = replicas[0]!;
    const { positions } = open(place(text, first, 0.5, 0.5)).document.view!;
    expect(positions).toEqual({ ...document.view?.positions, [first]: [0.5, 0.5] });
    const isStream = Object.values(document.services ?? {})[0]?.program === "stream";
    const [name] = Object.keys(document.services ?? {});
    const shards = Object.values<{ program: string; shardOf?: string }>(document.services ?? {}).filter(
      ({ shardOf }) => shardOf === name,
    );
    const writtenReplicas = (yaml: string): number =>
      Number(valueAtPath(open(yaml).written, ["services", name!, "replicas"]) ?? 1);
    const more = (): number => open(add(text)).replicas.length;
    if (isStream) expect(more).toThrow("a stream must have exactly one node");
    else if (text.includes(`manages: ${name}`)) expect(more).toThrow("needs its own agent");
    // A replica set also reserves nodes for scaling and rollouts.
    else if (replicas.includes(`${name}-controller1`))
      expect(writtenReplicas(add(text))).toBe(writtenReplicas(text) + 1);
    else expect.soft(more(), file).toBe(replicas.length + Math.max(1, shards.length));
  }
});

describe("one of several systems", () => {
  const systems = (store: string): string =>
    doc(
      `services:\n  store: { program: raft, ${store} }\n  spare: { program: raft, nodes: 1 }\nclients:\n  people: { calls: store, rate: 1/s }\n  robots: { calls: spare, rate: 1/s }\n`,
    );
  const addTo = (text: string, system: string): string => done(addNodeIn(text, "f.yaml", system));
  it("can gain a node", () => {
    expect(addTo(systems("nodes: 3"), "store")).toBe(systems("nodes: 4"));
    expect(addTo(systems("nodes: [a, b]"), "store")).toBe(systems("nodes: [a, b, store3]"));
    expect(open(addTo(systems("nodes: 3"), "spare")).replicas).toHaveLength(5);
  });
  it("can lose a node", () => {
    expect(remove(systems("nodes: 3"), "store3")).toBe(systems("nodes: 2"));
    expect(open(remove(systems("nodes: 3"), "store1")).replicas).toEqual(["store2", "store3", "spare1"]);
    expect(removeNodeIn(systems("nodes: 3"), "f.yaml", "spare1")).toMatchObject({ ok: false });
  });
  it("must exist in the scenario", () =>
    expect(addNodeIn(systems("nodes: 3"), "f.yaml", "stor")).toMatchObject({
      error: [{ problem: 'there is no system "stor"', accepted: ["store", "spare"] }],
    }));
});

it("adds a replica to a registry", () => {
  const text = doc(
    "services:\n  s: { program: registry, records: { t: t } }\n  t: {}\nclients:\n  people: { calls: t, discovery: s, rate: 1/s }\n",
  );
  expect(open(done(addNodeIn(text, "f.yaml", "s"))).replicas).toEqual(["s1", "s2", "t1"]);
});

it("adds a replica to a push server and to its subscribers", () => {
  const text = doc(
    "services:\n  s: { program: push-server }\n  t: { program: subscribers, calls: s, count: 9 }\n",
  );
  expect(open(done(addNodeIn(text, "f.yaml", "s"))).replicas).toEqual(["s1", "s2", "t1"]);
  expect(open(done(addNodeIn(text, "f.yaml", "t"))).replicas).toEqual(["s1", "t1", "t2"]);
});

const flat = PROGRAM_NAMES.filter(
  (name) => name in services && !["stream", "registry", "push-server", "subscribers"].includes(name),
);

it.each(flat)("adds a replica to a %s", (program) => {
  const text = doc(
    `services:\n  s: { program: ${program}${program === "service" ? "" : `, ${program === "queue" ? "consumer" : "calls"}: t`} }\n  t: { concurrency: 2 }\nclients:\n  people: { calls: s, rate: 1/s }\n  others: { calls: t, rate: 1/s }\n`,
  );
  expect(open(done(addNodeIn(text, "f.yaml", "s"))).replicas).toEqual(["s1", "s2", "t1"]);
  expect(open(done(addNodeIn(text, "f.yaml", "t"))).replicas).toEqual(["s1", "t1", "t2"]);
});
