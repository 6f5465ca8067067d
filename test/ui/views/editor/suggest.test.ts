import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { SELECTOR_KEYWORDS } from "../../../../src/runtime/index.ts";
import { scenarioJsonSchema } from "../../../../src/scenario/index.ts";
import { explain } from "../../../../src/ui/views/editor/hover-help.ts";
import { SELECTORS } from "../../../../src/ui/views/editor/names.ts";
import {
  entryOnLine,
  yamlLocationAt,
  completionLocations,
} from "../../../../src/ui/views/common/yaml-location.ts";
import { suggestionsAt } from "../../../../src/ui/views/editor/completions.ts";
import { isThorough } from "../../../thorough.ts";

const schema = scenarioJsonSchema();

/** Returns the completions at the position marked with `|`. */
function offered(marked: string): readonly string[] {
  const offset = marked.indexOf("|");
  const places = completionLocations(marked.replace("|", ""), offset);
  const found = places.map((place) => suggestionsAt(schema, place)).find((some) => some.length > 0);
  return (found ?? []).map(({ text }) => text);
}

/** Returns the explanation of the item at the position marked with `|`. */
function explained(marked: string): ReturnType<typeof explain> {
  const text = marked.replace("|", "");
  const place = yamlLocationAt(text, marked.indexOf("|"));
  return place === undefined ? undefined : explain(schema, place, text);
}

const cluster = "cluster:\n  nodes: 3\n  program: raft\n";

describe("key completion", () => {
  test("offers the top-level sections in an empty scenario, required ones first", () => {
    expect(offered("|").slice(0, 3)).toEqual(["lightcone", "title", "run"]);
    expect(offered("|")).toEqual(expect.arrayContaining(["cluster", "services", "faults"]));
  });
  test("does not offer keys that are already present", () => {
    const keys = offered("lightcone: 2\ntitle: T\nne|\nrun: { until: 1s }\n");
    expect(keys).toContain("network");
    expect(keys).not.toContain("title");
    expect(keys).not.toContain("run");
  });
  test("offers the options of the selected program", () => {
    expect(offered(`${cluster}  options:\n    |\n`)).toContain("electionTimeout");
    expect(offered(`${cluster}  options: { heart| }\n`)).toContain("heartbeatInterval");
    expect(offered(`cluster: { program: ping, options: { | } }`)).not.toContain("electionTimeout");
  });
  test("offers every action for a fault without one, and then only that action's keys", () => {
    const actions = offered(`${cluster}faults:\n  - { at: 2s, | }\n`);
    expect(actions).toEqual(expect.arrayContaining(["crash", "partition", "clock-step"]));
    const more = offered(`${cluster}faults:\n  - { at: 2s, crash: n1, | }\n`);
    expect(more).toContain("for");
    expect(more).not.toContain("partition");
  });
  test("marks a key as required only if every variant requires it", () => {
    const text = `${cluster}faults:\n  - { }\n`;
    const [place] = completionLocations(text, text.length - 3);
    const needed = suggestionsAt(schema, place!).filter(({ isRequired }) => isRequired);
    expect(needed.map(({ text: key }) => key)).toEqual(["at"]);
  });
  test("works in a block-style fault", () => {
    expect(offered(`${cluster}faults:\n  - at: 2s\n    cra|\n`)).toContain("crash");
    expect(offered(`${cluster}faults:\n  - |\n`)).toContain("at");
  });
  test("offers node names as keys", () => {
    expect(offered(`${cluster}  clocks: { | }`)).toEqual(["n1", "n2", "n3"]);
  });
  test("works in a multiline flow map", () => {
    expect(offered("network: {\n  latency: 5ms,\n  |\n}\n")).toContain("loss");
  });
});

describe("value completion", () => {
  test("offers programs", () =>
    expect(offered("cluster: { program: | }")).toEqual(expect.arrayContaining(["raft", "ping"])));
  test("offers booleans", () =>
    expect(offered(`${cluster}  options: { preVote: | }`)).toEqual(["true", "false"]));
  test("offers enum values", () =>
    expect(offered(`${cluster}  options: { reads: l| }`)).toEqual(["read-index", "lease", "log", "local"]));
  test("offers distributions", () =>
    expect(offered("network:\n  latency: |\n")).toContain("lognormal(5ms, 0.4)"));
  test("offers distributions inside quotes", () =>
    expect(offered('network: { latency: "exp|" }')).toContain("exponential(5ms)"));
  test("offers node names and selectors", () => {
    const names = offered(`${cluster}workload: { clients: 2 }\nfaults:\n  - { at: 1s, crash: | }\n`);
    expect(names).toEqual(expect.arrayContaining(["n1", "n3", "c2", "leader"]));
    expect(names).not.toContain("n4");
  });
  test("offers the names from an explicit node list", () => {
    const text =
      "cluster: { program: raft, nodes: [amy, bob] }\nfaults:\n  - { at: 1s, partition: [[amy, |], [bob]] }\n";
    expect(offered(text)).toEqual(expect.arrayContaining(["amy", "bob", "rest"]));
  });
  test("offers checks, metrics and parameter paths", () => {
    expect(offered(`${cluster}checks: [linearizable, |]`)).toContain("raft/election-safety");
    expect(offered(`${cluster}checks:\n  - |\n`)).toContain("raft/*");
    expect(offered(`${cluster}metrics: [|]`)).toContain("elections");
    expect(offered(`${cluster}params: { p: { path: net| } }`)).toContain("network.loss");
  });
  test("offers replicas for an option that names one", () =>
    expect(offered(`${cluster}  options: { initialLeader: | }`)).toEqual(["n1", "n2", "n3"]));
  test("offers nothing in a comment", () => expect(offered(`${cluster}# pro|`)).toEqual([]));
});

describe("explanations", () => {
  test("give a key's description, default and accepted values", () => {
    expect(explained("network: { lo|ss: 0.1 }")).toMatchObject({
      path: "network.loss",
      description: "Probability that a message is lost.",
      kind: "a probability",
      defaultValue: "0",
      accepted: ["0.05", "5%"],
      isExhaustive: false,
    });
  });
  test("list all values of an enum", () => {
    expect(explained(`${cluster}  options: { reads: le|ase }`)).toMatchObject({
      path: "cluster.options.reads",
      isExhaustive: true,
    });
  });
  test("describe a fault's action", () =>
    expect(explained(`${cluster}faults:\n  - { at: 2s, cr|ash: n1 }`)?.description).toBe(
      "Nodes to crash. They lose their volatile state and unsynced writes.",
    ));
  test("describe a check", () =>
    expect(explained(`${cluster}checks: [raft/election-sa|fety]`)?.description).toMatch(/leader/));
  test("are absent for an unknown key", () => expect(explained("netwrk|: {}")).toBeUndefined());
});

test("offers the same node selectors as the engine accepts", () => {
  expect([...Object.keys(SELECTORS), "rest"].sort()).toEqual([...SELECTOR_KEYWORDS].sort());
});

test("finds a fault from any position on its lines", () => {
  const text = "faults:\n  - { at: 1s, crash: n1 } # one\n\n  - at: 2s\n    crash: n2\nseed: 1\n";
  const at = (words: string): number => entryOnLine(text, text.indexOf(words), "faults");
  expect(["faults:", "- {", "# one", "- at", "    crash", "seed"].map(at)).toEqual([-1, 0, 0, 1, 1, -1]);
});

test("handles positions throughout a real scenario without throwing", () => {
  const text = readFileSync("scenarios/consensus/leader-partition.yaml", "utf8");
  for (let offset = 0; offset <= text.length; offset += isThorough ? 7 : 131) {
    for (const place of completionLocations(text, offset)) suggestionsAt(schema, place);
    const place = yamlLocationAt(text, offset);
    if (place !== undefined) explain(schema, place, text);
  }
  expect(offered(`${text}|`)).toContain("nemesis");
});

describe("completion with several systems", () => {
  const systems =
    "services:\n  store: { program: raft, nodes: 2 }\n  backup: { program: primary-backup, nodes: [amy, bob] }\nclients:\n  people: { calls: store, count: 2, rate: 1/s }\n";
  test("offers the systems as targets for clients", () =>
    expect(offered(`${systems}  robots: { calls: | }\n`)).toEqual(["store", "backup"]));
  test("offers endpoints, pools and the keys of a step", () => {
    const shop =
      "services:\n  stock: { endpoints: { level: { serviceTime: 1ms } } }\n  shop:\n    pools: { db: 2 }\n    endpoints:\n";
    expect(offered(`${shop}      page: [{ call: | }]\n`)).toEqual([
      "stock",
      "stock.level",
      "shop",
      "shop.page",
    ]);
    expect(offered(`${shop}      page: { parallel: [{ pool: | }] }\n`)).toEqual(["db"]);
    expect(offered(`${shop}      page: { fallback: { | } }\n`)).toContain("serviceTime");
    expect(offered(`${shop}      page: stock\nclients:\n  users: { calls: shop, mix: { | } }\n`)).toContain(
      "page",
    );
  });
  test("offers nodes, systems and their leaders as fault targets", () => {
    const names = offered(`${systems}faults:\n  - { at: 1s, crash: | }\n`);
    expect(names).toEqual(
      expect.arrayContaining(["store2", "amy", "people2", "store", "people", "store.leader", "all"]),
    );
    expect(names).not.toContain("leader");
  });
  test("offers nodes and groups as link endpoints", () =>
    expect(offered(`${systems}network: { links: [{ from: |, to: store }] }\n`)).toEqual(
      expect.arrayContaining(["store1", "backup", "people", "replicas"]),
    ));
  test("offers only a system's own nodes in its settings", () => {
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

test("offers the replicas that a service has", () => {
  const names = offered("services: { api: { replicas: 4 }, db: {} }\nfaults:\n  - { at: 1s, crash: | }\n");
  expect(names.filter((name) => /\d$/.test(name))).toEqual(["api1", "api2", "api3", "api4", "db1"]);
});
