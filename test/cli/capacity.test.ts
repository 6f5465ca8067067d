import { expect, it } from "vitest";
import { createCliSandbox } from "./command.ts";

const { run, write } = createCliSandbox();

const text = `lightcone: 2
title: A small shop
services: { shop: { concurrency: 2, serviceTime: 20ms } }
clients: { people: { calls: shop, rate: 60/s } }
run: { until: 12s }
`;

it("prints the estimated bottleneck with its headroom", async () => {
  const { code, out } = await run("capacity", write("shop.yaml", text), "--set", "clients.people.rate=80/s");
  expect(code).toBe(0);
  expect(out).toContain("Estimated bottleneck: shop (concurrency), at 80% utilization");
  expect(out).toMatch(/shop +concurrency +80 +20 +80% +25%/);
});

it("exits with 2 if the scenario has no load", async () => {
  const { code, out } = await run("capacity", "consensus/first-election");
  expect([code, out]).toEqual([2, expect.stringContaining("No estimate")]);
});

it("shows the simulated values beside the estimates, and reruns them", async () => {
  const flags = [
    "overload/retry-storm",
    "--simulate",
    "--until",
    "2s",
    "--set",
    "workload.arrivals=constant",
  ];
  // 350 requests per second take 2 ms each.
  expect((await run("capacity", ...flags)).out).toMatch(
    /cluster +cpuPerEvent +350 +3[45]\d +2 +70% +70% +43%/,
  );
  const saved = write("capacity.json", (await run("capacity", ...flags, "--json")).out);
  expect(await run("rerun", saved)).toMatchObject({
    code: 0,
    err: expect.stringContaining("Reproduced") as string,
  });
});

it("rejects the flags of a run without --simulate", async () => {
  const { code, err } = await run("capacity", "overload/retry-storm", "--seed", "2");
  expect([code, err]).toEqual([3, expect.stringContaining("requires --simulate")]);
});
