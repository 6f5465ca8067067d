import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { SELECTOR_KEYWORDS } from "../../../../src/runtime/index.ts";
import { scenarioJsonSchema } from "../../../../src/scenario/index.ts";
import { explain } from "../../../../src/ui/views/editor/explain.ts";
import { SELECTORS } from "../../../../src/ui/views/editor/names.ts";
import {
  entryOnLine,
  yamlLocationAt,
  completionLocations,
} from "../../../../src/ui/views/editor/yaml-location.ts";
import { suggestionsAt } from "../../../../src/ui/views/editor/suggest.ts";
import { isThorough } from "../../../thorough.ts";

const schema = scenarioJsonSchema();

/** What is offered where `|` stands. */
function offered(marked: string): readonly string[] {
  const offset = marked.indexOf("|");
  const places = completionLocations(marked.replace("|", ""), offset);
  const found = places.map((place) => suggestionsAt(schema, place)).find((some) => some.length > 0);
  return (found ?? []).map(({ text }) => text);
}

/** The explanation of what stands at `|`. */
function explained(marked: string): ReturnType<typeof explain> {
  const text = marked.replace("|", "");
  const place = yamlLocationAt(text, marked.indexOf("|"));
  return place === undefined ? undefined : explain(schema, place, text);
}

const cluster = "cluster:\n  nodes: 3\n  program: raft\n";

describe("keys", () => {
  test("an empty document offers the sections, those that are needed first", () => {
    expect(offered("|").slice(0, 3)).toEqual(["lightcone", "title", "run"]);
    expect(offered("|")).toEqual(expect.arrayContaining(["cluster", "services", "faults"]));
  });
  test("what is there already is not offered again", () => {
    const keys = offered("lightcone: 2\ntitle: T\nne|\nrun: { until: 1s }\n");
    expect(keys).toContain("network");
    expect(keys).not.toContain("title");
    expect(keys).not.toContain("run");
  });
  test("an option of the program that the document names", () => {
    expect(offered(`${cluster}  options:\n    |\n`)).toContain("electionTimeout");
    expect(offered(`${cluster}  options: { heart| }\n`)).toContain("heartbeatInterval");
    expect(offered(`cluster: { program: ping, options: { | } }`)).not.toContain("electionTimeout");
  });
  test("a fault without an action offers every action, one that has it what belongs to it", () => {
    const actions = offered(`${cluster}faults:\n  - { at: 2s, | }\n`);
    expect(actions).toEqual(expect.arrayContaining(["crash", "partition", "clock-step"]));
    const more = offered(`${cluster}faults:\n  - { at: 2s, crash: n1, | }\n`);
    expect(more).toContain("for");
    expect(more).not.toContain("partition");
  });
  test("needed is what every form needs", () => {
    const text = `${cluster}faults:\n  - { }\n`;
    const [place] = completionLocations(text, text.length - 3);
    const needed = suggestionsAt(schema, place!).filter(({ isNeeded }) => isNeeded);
    expect(needed.map(({ text: key }) => key)).toEqual(["at"]);
  });
  test("a fault in lines of its own", () => {
    expect(offered(`${cluster}faults:\n  - at: 2s\n    cra|\n`)).toContain("crash");
    expect(offered(`${cluster}faults:\n  - |\n`)).toContain("at");
  });
  test("nodes as keys", () => {
    expect(offered(`${cluster}  clocks: { | }`)).toEqual(["n1", "n2", "n3"]);
  });
  test("a map of several lines in braces", () => {
    expect(offered("network: {\n  latency: 5ms,\n  |\n}\n")).toContain("loss");
  });
});

describe("values", () => {
  test("a program", () =>
    expect(offered("cluster: { program: | }")).toEqual(expect.arrayContaining(["raft", "ping"])));
  test("yes or no", () => expect(offered(`${cluster}  options: { preVote: | }`)).toEqual(["true", "false"]));
  test("one of a few words", () =>
    expect(offered(`${cluster}  options: { reads: l| }`)).toEqual(["read-index", "lease", "log", "local"]));
  test("a distribution's forms", () =>
    expect(offered("network:\n  latency: |\n")).toContain("lognormal(5ms, 0.4)"));
  test("a distribution's forms in quotes", () =>
    expect(offered('network: { latency: "exp|" }')).toContain("exponential(5ms)"));
  test("names of nodes and words that stand for them", () => {
    const names = offered(`${cluster}workload: { clients: 2 }\nfaults:\n  - { at: 1s, crash: | }\n`);
    expect(names).toEqual(expect.arrayContaining(["n1", "n3", "c2", "leader"]));
    expect(names).not.toContain("n4");
  });
  test("names of a list of nodes", () => {
    const text =
      "cluster: { program: raft, nodes: [amy, bob] }\nfaults:\n  - { at: 1s, partition: [[amy, |], [bob]] }\n";
    expect(offered(text)).toEqual(expect.arrayContaining(["amy", "bob", "rest"]));
  });
  test("checks, metrics, and paths of parameters", () => {
    expect(offered(`${cluster}checks: [linearizable, |]`)).toContain("raft/election-safety");
    expect(offered(`${cluster}checks:\n  - |\n`)).toContain("raft/*");
    expect(offered(`${cluster}metrics: [|]`)).toContain("elections");
    expect(offered(`${cluster}params: { p: { path: net| } }`)).toContain("network.loss");
  });
  test("the replica that an option speaks of", () =>
    expect(offered(`${cluster}  options: { initialLeader: | }`)).toEqual(["n1", "n2", "n3"]));
  test("nothing in a comment", () => expect(offered(`${cluster}# pro|`)).toEqual([]));
});

describe("explanations", () => {
  test("a key: what it is, its default, what is accepted", () => {
    expect(explained("network: { lo|ss: 0.1 }")).toMatchObject({
      path: "network.loss",
      says: "Probability that a message is lost.",
      kind: "a probability",
      fallback: "0",
      accepted: ["0.05", "5%"],
      isAll: false,
    });
  });
  test("a value of few", () => {
    expect(explained(`${cluster}  options: { reads: le|ase }`)).toMatchObject({
      path: "cluster.options.reads",
      isAll: true,
    });
  });
  test("a fault's action", () =>
    expect(explained(`${cluster}faults:\n  - { at: 2s, cr|ash: n1 }`)?.says).toBe(
      "Nodes to crash. They lose their volatile state and unsynced writes.",
    ));
  test("a check says what it claims", () =>
    expect(explained(`${cluster}checks: [raft/election-sa|fety]`)?.says).toMatch(/leader/));
  test("nothing of a key that the format does not know", () =>
    expect(explained("netwrk|: {}")).toBeUndefined());
});

test("the words for nodes are those that the engine knows", () => {
  expect([...Object.keys(SELECTORS), "rest"].sort()).toEqual([...SELECTOR_KEYWORDS].sort());
});

test("a fault is found from anywhere on its lines", () => {
  const text = "faults:\n  - { at: 1s, crash: n1 } # one\n\n  - at: 2s\n    crash: n2\nseed: 1\n";
  const at = (words: string): number => entryOnLine(text, text.indexOf(words), "faults");
  expect(["faults:", "- {", "# one", "- at", "    crash", "seed"].map(at)).toEqual([-1, 0, 0, 1, 1, -1]);
});

test("every place of a real scenario can be asked", () => {
  const text = readFileSync("scenarios/consensus/leader-partition.yaml", "utf8");
  for (let offset = 0; offset <= text.length; offset += isThorough ? 7 : 131) {
    for (const place of completionLocations(text, offset)) suggestionsAt(schema, place);
    const place = yamlLocationAt(text, offset);
    if (place !== undefined) explain(schema, place, text);
  }
  expect(offered(`${text}|`)).toContain("nemesis");
});

describe("several systems", () => {
  const systems =
    "services:\n  store: { program: raft, nodes: 2 }\n  backup: { program: primary-backup, nodes: [amy, bob] }\nclients:\n  people: { calls: store, count: 2, rate: 1/s }\n";
  test("clients call one of them", () =>
    expect(offered(`${systems}  robots: { calls: | }\n`)).toEqual(["store", "backup"]));
  test("a fault strikes nodes, a whole system, or its leader", () => {
    const names = offered(`${systems}faults:\n  - { at: 1s, crash: | }\n`);
    expect(names).toEqual(
      expect.arrayContaining(["store2", "amy", "people2", "store", "people", "store.leader", "all"]),
    );
    expect(names).not.toContain("leader");
  });
  test("links are between nodes and groups of them", () =>
    expect(offered(`${systems}network: { links: [{ from: |, to: store }] }\n`)).toEqual(
      expect.arrayContaining(["store1", "backup", "people", "replicas"]),
    ));
  test("a system's settings speak of its own nodes", () => {
    expect(
      offered("services:\n  store: { program: raft, nodes: 2, options: { initialLeader: | } }\n"),
    ).toEqual(["store1", "store2"]);
    expect(offered(systems.replace("nodes: 2 }", "nodes: 2, clocks: { | } }"))).toEqual([
      "store1",
      "store2",
      "people1",
      "people2",
    ]);
  });
});
