import { expect, it } from "vitest";
import { createCliSandbox } from "./command.ts";

const { run, write } = createCliSandbox();

const text = `lightcone: 2
title: A small shop
services:
  shop: { concurrency: 2, serviceTime: constant(20ms) }
clients:
  people: { calls: shop, rate: 60/s, policy: { timeout: 400ms, retry: { maxAttempts: 3 } } }
faults:
  - { at: 3s, pause: shop, for: 1s }
run: { until: 12s }
`;

it("prints a diagnosis, and the flags of a mitigation that ends the outage", async () => {
  const file = write("shop.yaml", text);
  expect((await run("run", file)).out).toMatch(/^Diagnosis\n {2}Retries keep shop saturated/m);
  const { code, out } = await run("mitigate", file, "--seeds", "2", "--workers", "1");
  expect(code).toBe(0);
  expect(out).toMatch(/Baseline +0 of 2\b.* Not within 8 s/);
  const [, setting] = /Load shedding: Queue timeout 200 ms at shop\n +--set (\S+)/.exec(out)!;
  expect((await run("run", file, "--set", setting!)).out).toMatch(/Recovered/);
});

it("says that a scenario without load has nothing to mitigate", async () => {
  const { code, out } = await run("mitigate", "clocks/lamport-and-vector", "--json");
  expect(code).toBe(2);
  expect(JSON.parse(out)).toMatchObject({
    headline: expect.stringContaining("nothing to mitigate"),
    mitigations: [],
  });
});
