import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { scenarioJsonSchema } from "../../../../src/scenario/index.ts";
import type { Setting } from "../../../../src/ui/views/inspector/parameters/parameter-field.tsx";
import { settingGroups } from "../../../../src/ui/views/inspector/parameters/parameter-groups.ts";

const data: unknown = parse(
  "cluster: { nodes: 5, program: raft, options: { heartbeatInterval: 50ms } }\nnetwork: { latency: 8ms }\nworkload: { rate: 20/s }\nrun: { until: 10s }",
);

function settings(now = data, shown: readonly string[] = []): ReadonlyMap<string, Setting> {
  const groups = settingGroups(scenarioJsonSchema(), now, data, new Set(shown));
  return new Map(groups.flatMap((group) => group.settings).map((setting) => [setting.path, setting]));
}

describe("the scenario settings form", () => {
  test("starts the range of a count at its minimum", () =>
    expect(settings().get("cluster.nodes")).toMatchObject({ value: "5", range: ["1", "20"] }));
  test("gives a quantity a range of two or three decades around its value", () => {
    expect(settings().get("network.latency")).toMatchObject({ value: "8ms", range: ["0.1ms", "100ms"] });
    expect(settings().get("workload.rate")).toMatchObject({ value: "20/s", range: ["1/s", "1000/s"] });
  });
  test("shows the default of an omitted setting", () =>
    expect(settings().get("network.loss")).toMatchObject({ value: "0", range: ["0", "0.5"] }));
  test("shows no service time for a service whose endpoints do all its work", () => {
    const shop: unknown = parse("services: { shop: { endpoints: { page: { serviceTime: 5ms } } } }");
    expect(settings(shop).get("services.shop.serviceTime")).toMatchObject({ value: "0ms" });
  });
  test("shows enums and booleans as choices", () => {
    expect(settings().get("cluster.options.reads")?.choices).toEqual(["read-index", "lease", "log", "local"]);
    expect(settings().get("cluster.options.preVote")?.choices).toEqual(["false", "true"]);
    expect(settings().get("cluster.options.initialLeader")?.choices).toEqual(["n1", "n2", "n3", "n4", "n5"]);
  });
  test("shows only the options of the scenario's program", () => {
    const ping: unknown = parse("cluster: { program: ping }");
    expect([...settings(ping).keys()].some((path) => path.endsWith("electionTimeout"))).toBe(false);
    expect([...settings(ping).keys()].some((path) => path.startsWith("workload."))).toBe(false);
  });
  test("shows separate settings for each system and client group", () => {
    const systems: unknown = parse(
      "services: { store: { program: raft, nodes: 2 }, spare: { program: ping } }\nclients: { people: { calls: store, rate: 5/s } }",
    );
    const found = settings(systems);
    expect(found.get("services.store.nodes")).toMatchObject({ value: "2" });
    expect(found.get("services.store.options.initialLeader")?.choices).toEqual(["store1", "store2"]);
    expect(found.get("clients.people.rate")).toMatchObject({ value: "5/s" });
    expect([...found.keys()].some((path) => /^(cluster|workload)|calls/.test(path))).toBe(false);
  });
  test("omits lists and maps", () => {
    const named: unknown = parse("cluster: { program: raft, nodes: [a, b] }");
    expect(settings(named).has("cluster.nodes")).toBe(false);
    expect(settings().has("network.links")).toBe(false);
  });
  test("omits settings that are already shown as parameters", () =>
    expect(settings(data, ["network.loss"]).has("network.loss")).toBe(false));
  test("records the original value of a changed setting", () => {
    const changed: unknown = parse("cluster: { nodes: 7, program: raft }\nrun: { until: 10s }");
    expect(settings(changed).get("cluster.nodes")).toMatchObject({ value: "7", initialValue: "5" });
  });
});
