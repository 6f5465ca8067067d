import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { findMitigations, runMitigation, type SweepSource } from "../../src/experiments/index.ts";

function lesson(name: string, set: SweepSource["set"] = []): SweepSource {
  const file = `scenarios/overload/${name}.yaml`;
  return { file, text: readFileSync(file, "utf8"), set };
}

test("a lesson without mitigations uses those of the next lesson if it has the same services", () => {
  const overloaded = lesson("metastable-failure", [["load", "140/s"]]);
  const found = findMitigations(overloaded, lesson("retry-storm-mitigations"));
  expect(found).toMatchObject({ isFromNextLesson: true, load: 140 });
  expect(found!.list).toHaveLength(10);
  expect(found!.list).toMatchObject(found!.list.map(() => ({ atUs: 14_000_000, isFromStart: false })));
  expect(findMitigations(overloaded, lesson("aggressive-timeouts"))).toBeUndefined();
  expect(findMitigations(overloaded)).toBeUndefined();
});

test("a mitigation run reports its recovery time, retries and errors", () => {
  const text = `
lightcone: 2
title: A small shop
services:
  shop: { concurrency: 2, serviceTime: 20ms, maxInFlight: 60 }
clients:
  people: { calls: shop, rate: 80/s, policy: { timeout: 300ms, retry: { maxAttempts: 3 } } }
faults:
  - { at: 3s, crash: shop1, for: 1s }
run: { until: 14s }
claims:
  - { description: Clients do not retry., with: { clients.people.policy.retry.maxAttempts: 1 }, expect: metric(recovered) == 1 }
  - { description: It has fewer requests., with: { clients.people.rate: 20/s }, expect: metric(recovered) == 1 }
`;
  const found = findMitigations({ file: "shop.yaml", text, set: [] })!;
  expect(found.list).toMatchObject([
    { description: "Clients do not retry.", atUs: 3_000_000, isFromStart: true },
  ]);
  const [mitigation] = found.list;
  const helped = runMitigation(found.source, mitigation!, "1");
  const alone = runMitigation(found.source, { ...mitigation!, set: [] }, "1");
  expect(alone.recovery?.kind).toBe("not-recovered");
  expect(alone.retries).toBeGreaterThan(alone.operations);
  // The fault starts at 3 s and ends at 4 s.
  expect(helped.recovery).toMatchObject({ kind: "recovered", faultEndUs: 4_000_000 });
  expect(helped.recovery).toHaveProperty(
    "recoveryTimeUs",
    expect.toSatisfy((us: number) => us < 2_000_000),
  );
  expect(helped.retries).toBe(0);
  expect(helped.errors).toBeLessThan(alone.errors / 2);
  const { ok, binUs } = helped.successes;
  const successes = ok.slice(3_000_000 / binUs).reduce((sum, one) => sum + one, 0);
  // The remainder is in flight at the end.
  expect(helped.operations - helped.errors - successes).toBeOneOf([0, 1, 2, 3]);
});
