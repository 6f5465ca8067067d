import { expect, test } from "vitest";
import { abridgeGroups } from "../../../../src/ui/views/topology/graph/shown-groups.ts";
import { callGraphOf } from "../../../../src/session/analysis/load/call-graph.ts";
import { infoOf } from "../run-info.ts";
import { loadInfo } from "./load-info.ts";

test("lists the kind, nodes and calls of each group", () => {
  const graph = callGraphOf(
    loadInfo([
      { name: "shop", kind: "service", nodes: 2, calls: ["store", "stock"] },
      { name: "stock", kind: "service", calls: ["store"] },
      { name: "store", kind: "store", nodes: 3 },
      { name: "people", kind: "clients", calls: ["shop"] },
    ]),
  );
  expect(graph.map(({ name, kind, calls }) => [name, kind, ...calls].join(" "))).toEqual([
    "shop service store stock",
    "stock service store",
    "store store",
    "people clients shop",
  ]);
  expect(graph[0]!.nodes).toEqual([0, 1]);
});

test("lists services that call each other in a cycle", () => {
  const graph = callGraphOf(
    loadInfo([
      { name: "a", kind: "service", calls: ["b"] },
      { name: "b", kind: "service", calls: ["a"] },
      { name: "people", kind: "clients", calls: ["a"] },
    ]),
  );
  expect(graph.map(({ name, calls }) => `${name} ${calls.join()}`)).toEqual(["a b", "b a", "people a"]);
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
  const [gate, , people] = callGraphOf(info);
  expect([gate!.kind, gate!.calls]).toEqual(["load-balancer", []]);
  expect([people!.calls, Array.from(people!.through)]).toEqual([["shop"], [["shop", "gate"]]]);
});

test("truncates 5,000 pairs to 100 complete pairs that include the selected group", () => {
  const ids = Array.from({ length: 5_000 }, (_, id) => id);
  const graph = callGraphOf(
    loadInfo([
      ...ids.map((id) => ({ name: `s${id}`, kind: "service" as const })),
      ...ids.map((id) => ({ name: `c${id}`, kind: "clients" as const, calls: [`s${id}`] })),
    ]),
  );
  const shown = [...ids.slice(0, 99), 4_000];
  expect(abridgeGroups(graph, "s4000").map(({ name }) => name)).toEqual([
    ...shown.map((id) => `s${id}`),
    ...shown.map((id) => `c${id}`),
  ]);
});
