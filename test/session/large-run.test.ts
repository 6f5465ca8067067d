import { isDeepStrictEqual } from "node:util";
import { expect, it } from "vitest";
import { Cluster } from "../../src/runtime/index.ts";
import { compile, parseScenario } from "../../src/scenario/index.ts";
import { createSession, type SessionApi } from "../../src/session/index.ts";
import { Timeline } from "../../src/session/timeline.ts";
import { applyValidEdit, collectBranchData } from "./small-run.ts";

/** About 17,000 events and 400 samples, with messages that wait for a CPU and for a pause to end. */
const text = `lightcone: 2
title: Orders
concept: overload
services:
  orders: { replicas: 2, concurrency: 4, serviceTime: exponential(20ms), calls: store }
  store: { program: single-node, cpuPerEvent: 2ms }
clients:
  people: { calls: orders, count: 3, rate: 65/s, keys: 3, target: random }
network: { latency: "lognormal(1ms, 0.3)" }
faults:
  - { at: 5s, pause: store, for: 300ms }
run: { until: 40s }
metrics: [operations-ok, latency p99]
`;
const LARGE_RUN_EVENTS = 2_000;

it("has the same trace as a run that keeps every event, also in a branch", () => {
  const parsed = parseScenario(text, "orders.yaml");
  if (!parsed.ok) throw new Error(parsed.error[0]!.problem);
  const spec = compile(parsed.value, "1");
  const whole = Cluster.create(spec, "1", "full");
  whole.run(Infinity);
  const expected = whole.kernel.trace;
  // No checkpoint is at the start of a chunk, so the branch starts inside a packed one.
  const main = Timeline.start(spec, "1", { interval: 1_001, largeRunEvents: LARGE_RUN_EVENTS });
  while (!main.advance(1_000));
  main.pack();
  const branch = main.branch(spec, "1", 15_000_000);
  while (!branch.advance(1_000));
  expect(main.trace.sizeBytes()).toBeLessThan(expected.sizeBytes() / 2);
  expect(expected.columns(0, 4_096).waitUs.some(Boolean)).toBe(true);
  for (const { trace } of [main, branch]) {
    expect(isDeepStrictEqual(trace.columns(0), expected.columns(0))).toBe(true);
    const events = Array.from({ length: expected.length }, (_, event) => event).reverse();
    expect(events.filter((at) => !isDeepStrictEqual(trace.payload(at), expected.payload(at)))).toEqual([]);
  }
});

/** Runs the scenario and a branch of it, and returns the answers to the web app's queries. */
async function answersOf(session: SessionApi): Promise<unknown[]> {
  const opened = await session.open({ file: "orders.yaml", text });
  if (!opened.ok) throw new Error(opened.error[0]!.problem);
  const main = await collectBranchData(session, opened.value);
  const answers: unknown[] = [
    main,
    await session.evaluate(),
    await session.evaluate(),
    await session.samples(0),
  ];
  await session.evaluate();
  for (const event of [15_000, 3, 8_900, 8_899, 4_096, 4_095])
    answers.push(await session.frame({ event, hash: true }), await session.event(event));
  const { event, process, node, key } = main.history.find(
    (one) => one.type === "invoke" && one.timeUs > 5e6,
  )!;
  answers.push(await session.attempts({ event, process, node, untilUs: 6e6 }));
  answers.push(await session.follow({ event, key: key! }));
  const edited = await applyValidEdit(session, {
    do: "inject",
    atUs: 30e6,
    yaml: "{ pause: store, for: 100ms }",
  });
  answers.push(await collectBranchData(session, edited, main), await session.evaluate());
  answers.push(await session.divergence(0, edited.branch), await session.samples(0));
  return answers;
}

it("answers every query as a run that keeps every event does", async () => {
  let nowMs = 0;
  const [packed, whole] = [LARGE_RUN_EVENTS, Infinity].map((largeRunEvents) =>
    // The long interval makes some seeks take an extra checkpoint near their target.
    createSession(() => nowMs++, { largeRunEvents, interval: largeRunEvents === Infinity ? 500 : 9_001 }),
  );
  const [found, expected] = [await answersOf(packed!), await answersOf(whole!)];
  expect(found.flatMap((answer, at) => (isDeepStrictEqual(answer, expected[at]) ? [] : at))).toEqual([]);
});
