import { expect, test } from "vitest";
import { planLoadSearch } from "../../src/experiments/index.ts";

const shop = (clients: string, more = ""): string => `
lightcone: 2
title: A shop
services:
  shop: { replicas: 2, concurrency: 3, maxInFlight: 60 }
clients:
  people: { calls: shop, ${clients} }
run: { until: 20s }
${more}`;

const crash = "faults: [{ at: 3s, crash: shop1, for: 1s }]";

const planSearch = (text: string, range?: string): ReturnType<typeof planLoadSearch> =>
  planLoadSearch({ file: "shop.yaml", text, set: [] }, range);

test("takes the range from the load parameter and holds the rest of the scenario fixed", () => {
  const params = "params: { load: { path: clients.people.rate, range: [600/min, 90/s] } }";
  const read = planSearch(shop("rate: 60/s", `${crash}\n${params}`));
  expect(read.ok && read.value).toMatchObject({
    vary: ["load", { low: 10, high: 90, unit: "/s" }],
    load: 60,
    constants: [
      ["fault", "crash shop1 for 1 s"],
      ["shop", "2 × 3 slots, maxInFlight 60"],
    ],
    faultFreeSettings: [["faults[0].disabled", "true"]],
  });
});

test("defaults to a range around the scenario's load if there is no parameter", () => {
  const text = shop("rate: 60/s", crash);
  const usual = planSearch(text);
  expect(usual.ok && usual.value.vary).toEqual(["clients.people.rate", { low: 15, high: 120, unit: "/s" }]);
  const given = planSearch(text, "50/s..300/s");
  expect(given.ok && given.value.vary[1]).toEqual({ low: 50, high: 300, unit: "/s" });
});

test("ignores the scenario's metrics if they conflict with other settings", () => {
  const text = shop("rate: 60/s", `${crash}\nmetrics: [goodput from 15s]`);
  const set = [["run.until", "9s"]] as const;
  const read = planLoadSearch({ file: "shop.yaml", text, set });
  expect(read.ok && read.value.untilUs).toBe(9_000_000);
});

test.each([
  ["closed-loop clients", shop("thinkTime: 1s", crash), "have no rate"],
  ["a load that changes", shop("rate: [[0s, 10/s], [9s, 50/s]]", crash), "no single value"],
  ["a run without a fault", shop("rate: 60/s"), "no fault to recover from"],
  [
    "a fault that is muted",
    shop("rate: 60/s", crash.replace("{ ", "{ disabled: true, ")),
    "no fault to recover",
  ],
  ["a document with an error", shop("rate: fast", crash), "shop.yaml:"],
])("explains why the search does not apply to %s", (_, text, why) => {
  const read = planSearch(text);
  expect(read.ok ? "a question" : read.error).toContain(why);
});
