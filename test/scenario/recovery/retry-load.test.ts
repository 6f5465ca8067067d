import { expect, it } from "vitest";
import { formatRecovery } from "../../../src/metrics/index.ts";
import { createRun } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";

/** Returns the verdict for a service that is sent 40 new requests per second and becomes too slow to answer any in time. */
function verdictWith(retries: string): string {
  const run = createRun(
    open(`lightcone: 1
title: T
services: { s: { work: 5ms, slots: 1 } }
clients: { p: { calls: s, rate: 40/s, policy: { timeout: 100ms${retries} } } }
faults: [{ at: 5s, change: s, to: { work: 200ms } }]
checks: []
run: { until: 25s }`),
    { analyzesRecovery: true },
  );
  run.advance();
  const { title, reason } = formatRecovery(run.result().recovery!);
  return `${title}: ${reason}`;
}

it.each([1, 3])("gives the load of a degraded service if each request is retried %i times", (most) => {
  const clause =
    /^No recovery.*; "s" was sent (\S+) requests per second from 15 s to 25 s, of which (\S+) were retries$/;
  const [requests, retries] = clause
    .exec(verdictWith(`, retry: { attempts: ${most + 1} }`))!
    .slice(1)
    .map(Number);
  expect(retries! / requests!).toBeCloseTo(most / (most + 1), 1);
  // Three standard deviations of a Poisson count of 400 in 10 s.
  expect(Math.abs(requests! - retries! - 40)).toBeLessThan(6);
});

it.each(["", ", retry: { attempts: 4 }, budget: { tokens: 10, retry: 10 }"])(
  "omits retries that are a small part of the load: %s",
  (retries) => {
    const verdict = verdictWith(retries);
    expect(verdict).toMatch(/^No recovery/);
    expect(verdict).not.toContain("retries");
  },
);
