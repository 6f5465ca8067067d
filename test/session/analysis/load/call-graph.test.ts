import { expect, test } from "vitest";
import { abridgeGroups } from "../../../../src/ui/views/services/data/shown-groups.ts";
import { callGraphOf } from "../../../../src/session/analysis/load/call-graph.ts";
import { infoOf } from "../run-info.ts";
import { loadInfo } from "./load-info.ts";

test("puts a system in the layer of its longest call path", () => {
  const graph = callGraphOf(
    loadInfo([
      { name: "shop", kind: "service", nodes: 2, calls: ["store", "stock"] },
      { name: "stock", kind: "service", calls: ["store"] },
      { name: "store", kind: "store", nodes: 3 },
      { name: "people", kind: "clients", calls: ["shop"] },
    ]),
  );
  expect(graph.map(({ name, kind, layer }) => `${name} ${kind} ${layer}`)).toEqual([
    "shop service 1",
    "stock service 2",
    "store store 3",
    "people clients 0",
  ]);
  expect(graph[0]!.nodes).toEqual([0, 1]);
});

test("assigns layers to services that call each other in a cycle", () => {
  const graph = callGraphOf(
    loadInfo([
      { name: "a", kind: "service", calls: ["b"] },
      { name: "b", kind: "service", calls: ["a"] },
      { name: "people", kind: "clients", calls: ["a"] },
    ]),
  );
  expect(graph.map(({ name, layer }) => `${name} ${layer}`)).toEqual(["a 1", "b 2", "people 0"]);
});

test("connects clients to a single ungrouped service", () => {
  const nodes = [
    { name: "n1", kind: "replica", program: "service", displayKind: "service" },
    { name: "c1", kind: "client", program: "client", displayKind: "clients" },
  ] as const;
  const graph = callGraphOf(infoOf([], { nodes, measures: [{ node: 0, name: "active" }] }));
  expect(graph.map(({ name, calls }) => [name, calls])).toEqual([
    ["service", []],
    ["clients", ["service"]],
  ]);
});

test("connects the callers of a load balancer to the system behind it", () => {
  const info = loadInfo([
    { name: "gate", kind: "load-balancer", calls: ["shop"] },
    { name: "shop", kind: "service" },
    { name: "people", kind: "clients", calls: ["gate"] },
  ]);
  const [gate, shop, people] = callGraphOf(info);
  expect([gate!.kind, gate!.calls]).toEqual(["load-balancer", []]);
  expect([people!.calls, Array.from(people!.through)]).toEqual([["shop"], [["shop", "gate"]]]);
  expect(shop!.layer).toBe(1);
});

test("truncates 5,000 pairs to 30 complete pairs that include the selected group", () => {
  const ids = Array.from({ length: 5_000 }, (_, id) => id);
  const graph = callGraphOf(
    loadInfo([
      ...ids.map((id) => ({ name: `s${id}`, kind: "service" as const })),
      ...ids.map((id) => ({ name: `c${id}`, kind: "clients" as const, calls: [`s${id}`] })),
    ]),
  );
  const shown = [...ids.slice(0, 29), 4_000];
  expect(abridgeGroups(graph, "s4000").map(({ name }) => name)).toEqual([
    ...shown.map((id) => `s${id}`),
    ...shown.map((id) => `c${id}`),
  ]);
});
