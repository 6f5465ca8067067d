import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { listYamlFiles } from "../../../../scripts/vite/gallery.ts";
import type { InputError, Result } from "../../../../src/base/index.ts";
import { dataOf, editData, parseScenario } from "../../../../src/scenario/index.ts";
import {
  addComponent,
  addEndpoint,
  connect,
  disconnect,
  removeComponent,
  renameComponent,
  withRecords,
} from "../../../../src/ui/views/build/wiring.ts";
import { createSession } from "../../../../src/session/index.ts";
import { finish } from "../../../session/small-run.ts";
import { sample } from "../../../thorough.ts";
import { TEMPLATES } from "../../../../src/ui/views/build/templates.ts";
import { componentsOf, type Change, type Data, type Kind } from "../../../../src/ui/views/build/systems.ts";

const START = TEMPLATES.find(({ name }) => name === "single-service")!.text;

/** Applies edits to the text and returns the result. Throws if an edit produces an invalid scenario. */
function after(text: string, ...moves: readonly Change[]): string {
  return moves.reduce((now, move) => {
    const data = move(dataOf(now));
    if (typeof data === "string") throw new Error(data);
    const next = valueOf(editData(now, "f.yaml", () => data));
    valueOf(parseScenario(next, "f.yaml"));
    return next;
  }, text);
}

function valueOf<T>(result: Result<T, readonly InputError[]>): T {
  if (!result.ok) throw new Error(result.error.map(({ problem }) => problem).join("; "));
  return result.value;
}

const add =
  (kind: Kind, selected?: string) =>
  (data: Data): Data =>
    addComponent(data, kind, selected).data;

/** Formats the calls between components, such as `people>orders orders>store`. */
const wires = (text: string): string =>
  componentsOf(dataOf(text))
    .flatMap(({ name, calls }) => calls.map((to) => `${name}>${to}`))
    .join(" ");

describe("a new component is connected immediately", () => {
  it.each<[Kind, string]>([
    ["clients", "people>orders robots>orders"],
    ["load-balancer", "people>gateway gateway>orders"],
    ["service", "people>orders orders>stock"],
    ["cache", "people>cache cache>orders"],
    ["queue", "people>orders orders>jobs jobs>workers"],
    ["stream", "people>orders orders>events events>workers"],
    ["store", "people>orders orders>store"],
  ])("%s", (kind, expected) => expect(wires(after(START, add(kind)))).toBe(expected));

  it("in any order", () => {
    const kinds: readonly Kind[] = ["store", "queue", "load-balancer", "cache", "service", "clients"];
    const text = after(START, ...kinds.map((kind) => add(kind)), ...kinds.map((kind) => add(kind)));
    expect(componentsOf(dataOf(text))).toHaveLength(16);
  });

  it("in front of a store if it is a cache", () => {
    expect(wires(after(START, add("store"), add("cache")))).toBe("people>orders orders>cache cache>store");
  });

  it("to the selected component", () => {
    const text = after(START, add("service"), add("store", "orders"));
    expect(wires(text)).toBe("people>orders orders>stock orders>store");
  });

  it("and changes only its own lines and its caller's", () => {
    const text = after(START, add("store"));
    const old = START.split("\n");
    expect(text.split("\n").filter((line) => !old.includes(line))).toEqual([
      "    calls: store",
      "  store: { program: raft, nodes: 5 }",
    ]);
  });
});

describe("connections", () => {
  const text = after(START, add("service"), add("store", "orders"));
  it("can be added and removed", () => {
    const more = after(text, (data) => connect(data, "stock", "store"));
    expect(wires(more)).toBe("people>orders orders>stock orders>store stock>store");
    expect(wires(after(more, (data) => disconnect(data, "orders", "store")))).toBe(
      "people>orders orders>stock stock>store",
    );
  });
  it("of a client group lead to only one system", () => {
    const around = after(START, add("load-balancer"), (data) => connect(data, "people", "orders"));
    expect(wires(around)).toBe("people>orders gateway>orders");
  });
  it("cannot be removed if that leaves a store without callers", () => {
    expect(() => after(text, (data) => disconnect(data, "orders", "store"))).toThrow(
      "is unused; it must be called by a client or by another system",
    );
  });
  it("are rejected with an explanation if they form a cycle", () => {
    expect(() => after(text, (data) => connect(data, "stock", "orders"))).toThrow(
      "no request in this cycle would ever get a response",
    );
  });
});

describe("a component", () => {
  const faults = "faults:\n  - { at: 5s, pause: orders1, for: 1s }\n  - { at: 9s, heal: all }\n";
  it("reconnects its callers to its dependencies and removes its faults when deleted", () => {
    const text = after(START + faults, add("service"), (data) => removeComponent(data, "orders"));
    expect(wires(text)).toBe("people>stock");
    expect(dataOf(text)["faults"]).toEqual([{ at: "9s", heal: "all" }]);
  });
  it("cannot be deleted if its callers would have no target, or renamed to a name in use", () => {
    expect(() => after(START, (data) => removeComponent(data, "orders"))).toThrow(
      "people would have no system to call",
    );
    expect(() => after(START, add("store"), (data) => renameComponent(data, "orders", "store"))).toThrow(
      'the name "store" is already in use',
    );
  });
  it("is renamed in every reference", () => {
    const text = after(START + faults, add("load-balancer"), (data) =>
      renameComponent(data, "orders", "shop"),
    );
    expect(wires(text)).toBe("people>gateway gateway>shop");
    expect(text).toContain("pause: shop1");
    expect(text).not.toContain("orders");
  });
});

it("puts a new cache behind the load balancer", () =>
  expect(wires(after(START, add("load-balancer"), add("service"), add("cache")))).toBe(
    "people>gateway orders>cache gateway>orders cache>stock",
  ));

it("gives a stream one consumer group per connection", () => {
  const text = after(START, add("stream"), add("service", "orders"), (data) =>
    connect(data, "events", "stock"),
  );
  expect(wires(text)).toContain("events>workers events>stock");
  expect(wires(after(text, (data) => renameComponent(data, "workers", "mail")))).toContain(
    "events>mail events>stock",
  );
  expect(wires(after(text, (data) => removeComponent(data, "workers")))).toBe(
    "people>orders orders>events orders>stock events>stock",
  );
});

describe("a new endpoint", () => {
  const endpoint = (service: string, name: string) => (data: Data) => addEndpoint(data, service, name);

  it("takes over the calls of its service, and leaves the clients with the first endpoint", () => {
    const text = after(
      START,
      add("load-balancer"),
      add("store"),
      add("queue"),
      endpoint("orders", "buy"),
      endpoint("orders", "browse"),
    );
    expect(dataOf(text)).toMatchObject({
      clients: { people: { calls: "gateway", mix: { buy: 1 } } },
      services: {
        orders: { endpoints: { buy: ["store.read", { call: "jobs" }], browse: [{ serviceTime: "0ms" }] } },
      },
    });
  });

  it.each<Kind>(["clients", "load-balancer", "service", "cache", "queue", "stream", "store"])(
    "does not prevent adding %s",
    (kind) => {
      const text = after(START, endpoint("orders", "buy"), endpoint("orders", "browse"));
      expect(componentsOf(dataOf(after(text, add(kind)))).length).toBeGreaterThan(2);
    },
  );

  it("reads a store behind a forwarding service", () =>
    expect(after(START, add("service"), add("store"), endpoint("orders", "buy"))).toContain(
      "buy: [stock.read]",
    ));

  it("is named by the services that call it", () =>
    expect(after(START, add("service"), endpoint("stock", "count"), endpoint("stock", "reserve"))).toContain(
      "calls: stock.count",
    ));
});

describe("side effects", () => {
  it("do not include more replicas behind a new load balancer", () =>
    expect(after(START, add("load-balancer"))).not.toContain("replicas"));

  it.each(["{}", "{ serviceTime: 7ms }"])(
    "do not include latency from a first endpoint of %s",
    async (api) => {
      const text = `lightcone: 2
title: T
services: { api: ${api} }
clients: { users: { calls: api, rate: 10/s, arrivals: constant } }
network: { latency: 1ms }
metrics: [latency mean]
run: { until: 5s }`;
      const [before, edited] = await Promise.all(
        [text, after(text, (data) => addEndpoint(data, "api", "buy"))].map(async (one) => {
          const session = createSession(() => 0);
          await session.open({ text: one, file: "f.yaml" });
          await finish(session);
          return (await session.evaluate()).metrics.find(([name]) => name === "latency mean")![1];
        }),
      );
      expect(edited).toBe(before);
    },
  );

  it.each<[string, Change, string[]]>([
    [
      "a first endpoint",
      (data, warn) => addEndpoint(data, "orders", "buy", warn),
      [
        "people now requests only buy, which counts as a write unless all its calls are reads.",
        "orders calls store.read and no longer writes to store.",
        "The call to jobs is no longer limited to writes.",
      ],
    ],
    [
      "a new stream",
      (data, warn) => addComponent(data, "stream", "orders", warn).data,
      ["orders calls events only for writes.", "A new service, consumers, consumes events."],
    ],
    [
      "a replaced call",
      (data, warn) => connect(data, "people", "store", warn),
      ["people no longer calls orders."],
    ],
    [
      "a removal",
      (data, warn) => removeComponent(data, "jobs", warn),
      ["orders now calls workers.", "Also removed 1 fault that referred to jobs."],
    ],
    ["a new service", (data, warn) => addComponent(data, "service", "orders", warn).data, []],
  ])("of %s are reported", (_, change, expected) => {
    const effects: string[] = [];
    const data = dataOf(after(START, add("store"), add("queue")));
    change({ ...data, faults: [{ pause: "jobs" }, { pause: "store" }] }, (text) => effects.push(text));
    expect(effects).toEqual(expected);
  });
});

it("puts a new cache in front of a store, not a stream", () => {
  const data = {
    clients: { users: { calls: "api" } },
    services: { api: { calls: ["log", "db"] }, log: { program: "stream" }, db: { program: "quorum" } },
  };
  expect(addComponent(data, "cache").data).toMatchObject({
    services: { api: { calls: ["log", "cache"] }, cache: { calls: "db" } },
  });
});

describe("a scenario with endpoints", () => {
  const text = `lightcone: 2
title: Endpoints
services:
  shop:
    locks: { cart: { store: db } }
    endpoints:
      page: [stock.count, { lock: cart, update: db, fallback: { call: stock.count, key: stock } }]
  stock: { endpoints: { count: { serviceTime: 1ms } } }
  db: { program: single-node, nodes: 1 }
clients:
  people: { calls: shop.page, rate: 1/s }
run: { until: 1s }
`;
  const rename = (name: string, next: string) => (data: Data) => renameComponent(data, name, next);

  it("shows a connection for each system that its steps call", () =>
    expect(wires(text)).toBe("people>shop shop>db shop>stock"));

  it("keeps its steps when systems are renamed", () => {
    const renamed = after(text, rename("stock", "depot"), rename("db", "ledger"), rename("shop", "site"));
    const expected = text
      .replaceAll(/(?<!key: )stock/g, "depot")
      .replaceAll("db", "ledger")
      .replaceAll("shop", "site");
    expect(dataOf(renamed)).toEqual(dataOf(expected));
  });

  it("keeps the endpoint of a call when a load balancer is inserted", () =>
    expect(after(text, add("load-balancer", "shop"))).toContain("calls: gateway.page"));

  it("refuses to remove a system that a step calls", () =>
    expect(removeComponent(dataOf(text), "db")).toContain("shop calls db"));
});

it("does not take a component for a node of another one", () => {
  const data = {
    clients: { users: { calls: "api" } },
    services: { api: { calls: "api2" }, api2: {} },
    faults: [{ pause: "api1" }, { pause: "api2" }],
  };
  expect(removeComponent(data, "api")).toMatchObject({ faults: [{ pause: "api2" }] });
  expect(renameComponent(data, "api", "web")).toMatchObject({
    faults: [{ pause: "web1" }, { pause: "api2" }],
  });
});

it("renames every component of the gallery's scenarios, and back", () => {
  const problems = sample(listYamlFiles("scenarios")).flatMap((file) => {
    const text = readFileSync(file, "utf8");
    return componentsOf(dataOf(text)).flatMap(({ name }) => {
      try {
        const renamed = dataOf(after(text, (data) => renameComponent(data, name, "renamed")));
        expect(renameComponent(renamed, "renamed", name)).toEqual(dataOf(text));
        return [];
      } catch (error) {
        return [`${file}, ${name}: ${String(error)}`];
      }
    });
  });
  expect(problems).toEqual([]);
});

it("keeps a registry's records valid when components are added, renamed and removed", () => {
  const text = after(
    START,
    add("registry"),
    (data) => withRecords(add("load-balancer")(data)),
    (data) => renameComponent(data, "gateway", "front"),
    (data) => renameComponent(data, "dns", "names"),
  );
  expect(dataOf(text)).toMatchObject({ services: { names: { records: { front: "front" } } } });
  expect(after(text, (data) => removeComponent(data, "names"))).not.toMatch(/discovery|registry/);
});
