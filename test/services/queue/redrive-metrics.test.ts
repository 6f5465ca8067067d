import { expect, it } from "vitest";
import { open, resultOf } from "../../scenario/open.ts";

/** Runs a scenario whose only message is dead-lettered at 3 s, redriven at 10 s, and due again at 12 s. */
function metricsWith(fault: string) {
  return resultOf(
    open(`lightcone: 2
title: T
services: { q: { program: queue, consumer: w, visibilityTimeout: 1s, maxDeliveries: 1, deliveryDelay: 2s }, w: { serviceTime: 10ms } }
clients: { p: { calls: q, rate: 1/s, arrivals: constant, maxOperations: 1, mix: { write: 100 } } }
faults: [{ at: 0s, pause: w, for: 7s }, { at: 10s, admin: q, command: redrive }, ${fault}]
metrics: [messages-redelivered, requests-retried of w, dead-letters from 15s, messages-lost]
run: { until: 20s }`),
  ).metrics;
}

it.each(["", "{ at: 11500ms, crash: q, for: 1s }"])(
  "counts a redriven dead letter as a redelivery %s",
  (fault) => {
    expect(metricsWith(fault)).toEqual({
      "messages-redelivered": 1,
      "requests-retried of w": 1,
      "dead-letters from 15s": 0,
      "messages-lost": 0,
    });
  },
);

it("does not count a message as lost if a crash undoes its redrive", () => {
  expect(metricsWith("{ at: 10500ms, crash: q, for: 1s }")).toEqual({
    "messages-redelivered": 0,
    "requests-retried of w": 0,
    "dead-letters from 15s": 1,
    "messages-lost": 0,
  });
});
