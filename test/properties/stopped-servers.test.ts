import { expect, it } from "vitest";
import { createRun } from "../../src/scenario/index.ts";
import { components, parse, servicesOf } from "./components.ts";
import { evaluate } from "../scenario/open.ts";

const cases = components
  .filter(({ servesClients }) => servesClients)
  .flatMap((component) => ["crash", "pause"].map((fault) => ({ name: component.name, component, fault })));

it.each(cases)("$name completes no request during a $fault", ({ component, fault }) => {
  const [before, during] = ["from 500ms to 1s", "from 1100ms to 2s"];
  const run = createRun(
    parse({
      lightcone: 2,
      title: "A stopped server",
      services: servicesOf([component]),
      // The client waits through the outage, so requests that began during it complete after it.
      clients: {
        app: {
          calls: "s0",
          rate: "50/s",
          mix: { write: 1 },
          policy: { preset: "failover", timeout: "5s", deadline: "5s" },
        },
      },
      faults: [{ at: "1s", [fault]: "s0", for: "1100ms" }],
      checks: [],
      metrics: [`goodput ${before}`, `goodput ${during}`, `requests-served of s0 ${during}`],
      run: { until: "4s" },
    }),
  );
  run.advance();
  const [healthy, goodput, served] = Object.values(evaluate(run).metrics);
  expect(healthy).toBeGreaterThan(0);
  expect([goodput, served ?? 0]).toEqual([0, 0]);
});
