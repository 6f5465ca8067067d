import { expect, it } from "vitest";
import { runOf } from "../services/harness.ts";
import { requestsAt } from "../services/received-requests.ts";

it.each([
  ["a pause", "", "faults: [{ at: 500ms, pause: s, for: 4s }]"],
  ["the CPU", "cpuPerEvent: 1500ms", ""],
])("counts a request's wait for %s toward its propagated deadline", (_, settings, faults) => {
  // The links have no latency, so the deadlines that reach `w` are exactly those of the client: 20 s after 1 s and 2 s.
  const run = runOf(
    `s: { serviceTime: 0, concurrency: 2, calls: w, policy: {}, ${settings} }\nw: { serviceTime: 0 }`,
    `p: { calls: s, count: [a, b], policy: { timeout: 20s, propagateDeadline: true },
  script: [{ at: 1s, client: a, read: x }, { at: 2s, client: b, read: y }] }`,
    faults,
  );
  const requests = requestsAt("w", run);
  expect(requests[0]!.atMs).toBeGreaterThanOrEqual(2500);
  expect(requests.map(({ atMs, deadlineUs }) => atMs + deadlineUs! / 1000)).toEqual([21_000, 22_000]);
});
