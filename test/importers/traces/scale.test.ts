import { expect, it } from "vitest";
import { call, importedSpans, toOtlp, traces, tryImport, type Span } from "./recording.ts";

const COUNT = 10_000;
const nameOf = (index: number): string =>
  Array.from(String(index), (digit) => "abcdefghij"[Number(digit)]).join("");
const many = (create: (index: number) => Span): Span[] =>
  Array.from({ length: COUNT }, (_, index) => create(index));

it("imports a request with 10,000 calls to one service", async () => {
  const children = many((at) => call("web", { service: "db", from: 3 * at + 1, to: 3 * at + 2 }));
  const { at } = await importedSpans([{ service: "web", from: 0, to: 3 * COUNT, children }]);
  expect(at("services.web.endpoints.get")).toEqual({ call: "db", repeat: COUNT });
});

it("merges 10,000 endpoints", async () => {
  const { at } = await importedSpans(
    traces(COUNT, 100, (from, index) => ({ service: "web", name: nameOf(index), from, to: from + 1 })),
  );
  expect(Object.keys(at("services.web.endpoints") as object).length).toBeLessThan(100);
});

it("imports a recursion of depth 10,000", async () => {
  const spans = many((at) => ({
    service: at % 2 === 0 ? "a" : "b",
    id: `n${at}`,
    ...(at > 0 && { parent: `n${at - 1}` }),
    from: at,
    to: 3 * COUNT - at,
  }));
  const { notes } = await importedSpans([{ ...spans[0]!, children: spans.slice(1) }]);
  expect(notes).toContain("9,992 calls below recursion depth 8");
});

it("rejects 10,000 services, which no scenario can hold", async () => {
  const children = many((at) => call("web", { service: nameOf(at), from: 3 * at + 1, to: 3 * at + 2 }));
  const result = await tryImport([toOtlp([{ service: "web", from: 0, to: 3 * COUNT, children }])]);
  expect(!result.ok && result.error[0]!.problem).toMatch(/10,001 services/);
});

it("imports a request that calls 500 services", async () => {
  const children = many((at) => call("web", { service: nameOf(at), from: 3 * at + 1, to: 3 * at + 2 })).slice(
    0,
    500,
  );
  const { at } = await importedSpans([{ service: "web", from: 0, to: 1_500, children }]);
  expect(at("services.web.endpoints.get")).toHaveLength(500);
});
