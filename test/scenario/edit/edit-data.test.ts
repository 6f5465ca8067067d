import { describe, expect, it } from "vitest";
import { dataOf, editData } from "../../../src/scenario/index.ts";

const text = `lightcone: 2
title: Shop # not mine
clients:
  people: # in a hurry
    rate: 200/s
    calls: orders
services:
  orders: { concurrency: 16, calls: [stock, store] }
  stock: {}
  store: { program: raft }
faults:
  - { at: 1s, crash: store1 } # the first
  - at: 2s
    heal: all
run: { until: 5s }
`;

type Data = Readonly<Record<string, unknown>>;

function edited(change: (data: Data) => Data, of = text): string {
  const result = editData(of, "shop.yaml", change);
  return result.ok ? result.value : result.error.map(({ problem }) => problem).join();
}

const setAt = (data: Data, [key, ...rest]: readonly string[], value: unknown): Data => ({
  ...data,
  [key!]: rest.length === 0 ? value : setAt((data[key!] ?? {}) as Data, rest, value),
});

describe("editing a scenario's data", () => {
  it("changes only the affected lines", () => {
    expect(edited((data) => setAt(data, ["clients", "people", "rate"], "300/s"))).toBe(
      text.replace("200/s", "300/s"),
    );
    expect(edited((data) => setAt(data, ["clients", "people", "policy"], { timeout: "1s" }))).toBe(
      text.replace("calls: orders\n", "calls: orders\n    policy: { timeout: 1s }\n"),
    );
    expect(edited((data) => setAt(data, ["services", "mail"], { concurrency: 4 }))).toBe(
      text.replace("program: raft }\n", "program: raft }\n  mail: { concurrency: 4 }\n"),
    );
  });
  it("updates lists in place", () => {
    expect(edited((data) => setAt(data, ["services", "orders", "calls"], ["stock"]))).toBe(
      text.replace("[stock, store]", "[stock]"),
    );
    expect(edited((data) => ({ ...data, faults: (data["faults"] as readonly unknown[]).slice(1) }))).toBe(
      text.replace("  - { at: 1s, crash: store1 } # the first\n", ""),
    );
    expect(
      edited((data) => ({
        ...data,
        faults: [
          { at: "1s", crash: "store2" },
          { at: "2s", heal: "all" },
        ],
      })),
    ).toBe(text.replace("store1", "store2"));
  });
  it("preserves the position and comment of a renamed key", () => {
    const renamed = edited((data) => {
      const { people } = data["clients"] as { readonly people: unknown };
      return { ...data, clients: { visitors: people } };
    });
    expect(renamed).toBe(text.replace("people:", "visitors:"));
  });
  it("fails if it would require a different layout", () => {
    const aliased = text
      .replace("stock: {}", "stock: &a { concurrency: 1 }")
      .replace("{ program: raft }", "*a");
    expect(edited((data) => setAt(data, ["services", "stock", "concurrency"], 2), aliased)).toContain(
      "edit the scenario text",
    );
  });
});

it("returns empty data for invalid YAML", () => {
  expect(dataOf("a: [")).toEqual({});
  expect(dataOf(text)["title"]).toBe("Shop");
});
