import { expect, it } from "vitest";
import { createCliSandbox } from "./command.ts";

const { run, write } = createCliSandbox();

const text = `lightcone: 2
title: A fleet
services: { shop: { replicas: 100, concurrency: 4, serviceTime: exponential(50ms) } }
clients: { people: { calls: shop, rate: 2000/s, arrivals: poisson } }
run: { until: 5s }
`;

it("labels a scaled run, confirms it at full size, and reruns it", async () => {
  const flags = [write("fleet.yaml", text), "--scale", "1/20", "--confirm"];
  const { code, out } = await run("run", ...flags);
  expect(out).toContain("1/20 (shop: 5 of 100) and 1/6.67 (shop: 15 of 100)");
  expect(out).toMatch(/goodput +[12],\d{3} per s +± \d+ per s +full size: [12],\d{3}/);
  expect([code, out]).toEqual([0, expect.stringContaining("Confirmed")]);
  const saved = write("scaled.json", (await run("run", ...flags, "--json")).out);
  expect(await run("rerun", saved)).toMatchObject({
    code: 0,
    err: expect.stringContaining("Reproduced") as string,
  });
});

it("reports a scaled threshold in full-size figures, without a safe value", async () => {
  const { code, out } = await run(
    "threshold",
    write("fleet.yaml", text),
    "--vary",
    "clients.people.rate=1000/s..3000/s",
    "--condition",
    "metric(request-rate) < 2000/s",
    "--precision",
    "5%",
    "--scale",
    "auto",
  );
  expect(out).toMatch(/Median threshold .* at about (19|20)\d\d\/s \(between 1\d{3}\/s and 2\d{3}\/s\)/);
  expect(out).toMatch(/Estimated error: ±[\d.]+%/);
  expect([code, out]).toEqual([0, expect.stringContaining("A safe value needs full-size runs")]);
});

it.each([
  [["overload/metastable-failure", "--scale", "auto"], "store (raft) does not scale"],
  [["overload/retry-storm", "--confirm"], "add --scale"],
  [["overload/retry-storm", "--scale", "100"], "a fraction between 0 and 1"],
  [["overload/retry-storm", "--scale", "auto", "--explain"], "cannot be used with --scale"],
])("rejects run %j", async (flags, message) => {
  const { code, err } = await run("run", ...flags);
  expect([code, err]).toEqual([3, expect.stringContaining(message)]);
});
