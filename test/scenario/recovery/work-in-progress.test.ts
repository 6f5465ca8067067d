import { expect, it } from "vitest";
import { verdictOf } from "./verdict.ts";

const QUEUE = "program: queue, consumer: s, prefetch: 100";
const STREAM = "program: stream, partitions: 4, consumerGroups: { g: { consumer: s, maxPollRecords: 50 } }";
const CACHE = "program: cache, calls: s, writePolicy: write-behind, flushInterval: 100ms";
const SLOWER = "{ at: 5s, reconfigure: s, to: { serviceTime: 500ms } }";

function verdict(holder: string, faults: string, slots = 100, seconds = 25): string {
  return verdictOf(
    `q: { ${holder} }, s: { concurrency: ${slots}, serviceTime: 5ms, replicas: 2 }`,
    "p: { calls: q, rate: 50/s, keys: 100, mix: { write: 1 } }",
    faults,
    seconds,
  );
}

// By Little's law, 50/s × 500 ms = 25 messages are in progress. The total concurrency is 200.
it.each([QUEUE, STREAM, CACHE])("keeps up with more messages in progress: %s", (holder) => {
  expect(verdict(holder, SLOWER)).toMatch(/^Keeping up/);
});

it.each([QUEUE, CACHE])("keeps up over a link that stays slow: %s", (holder) => {
  expect(verdict(holder, "{ at: 5s, slow-link: [q, s], add: 300ms }")).toMatch(/^Keeping up/);
});

// The outbox publishes one change at a time, so 50/s is a utilization of about 60% at 10 ms, and 160% at 30 ms.
it.each([
  ["10ms", /^Keeping up/],
  ["30ms", /^No recovery.*backlog of "q" grew/],
])("evaluates an outbox whose consumer takes %s", (work, expected) => {
  const outbox = "program: single-node, nodes: 1, options: { cdc: s }";
  expect(verdict(outbox, `{ at: 5s, reconfigure: s, to: { serviceTime: ${work} } }`)).toMatch(expected);
});

it.each([
  ["a restart", "{ at: 5s, crash: s1, for: 1s }", /^Recovered after (29|30)\b/],
  ["a partition", "{ at: 5s, cut: [q, s], for: 1s }", /^Recovered after (29|30)\b/],
  ["a lasting crash", "{ at: 5s, crash: s1 }", /^Caught up after 3[0-4]\b/],
])("waits for the 30 s visibility timeout of messages lost in %s", (_, fault, expected) => {
  expect(verdict(QUEUE, fault, 100, 80)).toMatch(expected);
});

it("waits for the visibility timeout of a single message", () => {
  const single = (seconds: number): string =>
    verdictOf(
      "q: { program: queue, consumer: s, prefetch: 1, visibilityTimeout: 10s }, s: { serviceTime: 5ms, replicas: 2 }",
      "p: { calls: q, rate: 20/s, mix: { write: 1 } }",
      "{ at: 5s, crash: s1, for: 1s }",
      seconds,
    );
  expect(single(12)).toMatch(/^Recovery inconclusive: a message in "q" has been pending for [67]/);
  // The message is delivered just after 5 s and again 10 s later, which is 9 s after the restart.
  expect(single(30)).toMatch(/^Recovered after 9\.\d s/);
});

it.each([
  ["stay at a paused consumer", QUEUE, `${SLOWER}, { at: 5s, pause: s1 }`, 100],
  ["never finish", QUEUE, "{ at: 5s, reconfigure: s, to: { serviceTime: 1h } }", 100],
  ["pile up in the queue of a consumer", "program: queue, consumer: s, prefetch: 1000", SLOWER, 10],
])("does not recover if messages %s", (_, holder, faults, slots) => {
  expect(verdict(holder, faults, slots)).toMatch(/^(No recovery|Recovery inconclusive)/);
});

// The slow consumer's partition receives 1 message per second, and the consumer completes 0.5.
it("detects the lag of one partition even if the total backlog masks it", () => {
  expect(
    verdictOf(
      "q: { program: stream, partitions: 20, consumerGroups: { g: { consumer: s } } }, s: { replicas: 20, serviceTime: 500ms }",
      "p: { calls: q, rate: 20/s, keys: 5000, mix: { write: 1 } }",
      "{ at: 10s, slow-node: s1, factor: 4 }",
      30,
    ),
  ).toMatch(/^No recovery within 20 s: a message in "q" has been pending/);
});

it("does not recover if the consumers stay down after the load has ended", () => {
  expect(
    verdictOf(
      "q: { program: stream, partitions: 4, consumerGroups: { g: { consumer: s } } }, s: { replicas: 2, serviceTime: 10ms }",
      "p: { calls: q, rate: 100/s, until: 20s, mix: { write: 1 }, keys: 500 }",
      "{ at: 10s, crash: s }",
      60,
    ),
  ).toMatch(
    /^No recovery within 50 s: "s" is down or paused; a message in "q" has been pending for 5[0-5] s/,
  );
});

it.each(["visibilityTimeout: 10s, prefetch: 1000", "visibilityTimeout: 20s, prefetch: 5"])(
  "waits for the visibility timeouts of a crashed consumer with either delivery guarantee: %s",
  (settings) => {
    const [before, after] = ["at-most-once", "at-least-once"].map((when) =>
      verdictOf(
        `q: { program: queue, consumer: w, delivery: ${when}, ${settings} }, w: { serviceTime: 5ms, replicas: 2 }`,
        "p: { calls: q, rate: 20/s, mix: { write: 1 } }",
        "{ at: 10s, crash: w1 }",
        60,
      ),
    );
    // The last delivery to w1 is sent within the first visibility timeout, or when the prefetch limit is reached.
    expect(before).toMatch(/^Caught up after (19\.[5-9]|20\.[0-9]) s/);
    expect(before).toBe(after);
  },
);
