import { expect, test } from "vitest";
import { createSession } from "../../src/session/index.ts";
import { collectBranchData } from "./small-run.ts";

/**
 * A service with concurrency 1 and a service time of 100 ms, behind a load balancer. Three clients call it concurrently
 * with a timeout of 150 ms.
 */
const text = `lightcone: 2
title: Attempts
services:
  gate: { program: load-balancer, calls: shop }
  shop: { concurrency: 1, serviceTime: 100ms, maxInFlight: 2 }
clients:
  people: { calls: gate, count: 3, policy: { timeout: 150ms, retry: { maxAttempts: 2, initialBackoff: 20ms } }, script: [
    { at: 100ms, client: people1, read: x },
    { at: 101ms, client: people2, read: x },
    { at: 102ms, client: people3, read: x } ] }
network: { latency: 1ms }
run: { until: 2s }
`;

test("lists an operation's attempts with the node behind the load balancer, including late responses", async () => {
  const session = createSession(() => performance.now());
  const opened = await session.open({ file: "attempts.yaml", text });
  if (!opened.ok) throw new Error(opened.error[0]!.problem);
  const { history } = await collectBranchData(session, opened.value);
  const descriptions = history
    .filter(({ type }) => type === "invoke")
    .map(async ({ event, process, node }) => {
      const end = history.find((entry) => entry.process === process && entry.type !== "invoke")!;
      const attempts = await session.attempts({ event, process, node, untilUs: end.timeUs });
      return attempts.map(
        ({ number, to, result, sentUs, respondedUs = Infinity }) =>
          `${number} ${to} ${result} after ${Math.round((respondedUs - sentUs) / 1000)} ms`,
      );
    });
  expect(await Promise.all(descriptions)).toEqual([
    ["1 shop1 ok after 104 ms"],
    ["1 shop1 ok after 203 ms", "2 shop1 ok after 140 ms"],
    ["1 shop1 rejected after 4 ms", "2 shop1 rejected after 4 ms"],
  ]);
});
