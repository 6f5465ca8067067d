import { expect, test } from "vitest";
import { createSession, type RunInfo, type SessionApi } from "../../../src/session/index.ts";
import { RunData } from "../../../src/ui/run/run-data.ts";
import { chartOf } from "../../../src/ui/services/chart-of.ts";
import { loadStory } from "../../../src/ui/services/load-story.ts";
import { loadOf, type RunLoad } from "../../../src/ui/services/run-load.ts";

interface Run {
  readonly session: SessionApi;
  readonly info: RunInfo;
  readonly data: RunData;
  readonly load: RunLoad;
}

/** Clients start 100 requests per second, and make up to 3 attempts that time out after 1 s each. */
async function run(fault: string, services = "s: { slots: 4, work: 1ms }"): Promise<Run> {
  const text = `lightcone: 1
title: Outage
services: { ${services} }
clients:
  p: { calls: s, nodes: 1, rate: 100/s, arrivals: constant, policy: { timeout: 1s, retry: { attempts: 3, wait: 0s } } }
network: { latency: 1ms }
faults: [${fault}]
run: { until: 10s }`;
  const session = createSession(() => performance.now());
  const opened = await session.open({ file: "outage.yaml", text });
  if (!opened.ok) throw new Error(opened.error[0]!.problem);
  const info = opened.value;
  const data = new RunData(info);
  for (let done = false; !done;) {
    const progress = await session.advance(50);
    data.append(progress);
    done = progress.done;
  }
  data.samples?.append(await session.samples(0));
  return { session, info, data, load: loadOf(info, data) };
}

function valuesAt({ load }: Run, timeUs: number): ReadonlyMap<string, readonly string[]> {
  const service = load.groups.find(({ name }) => name === "s")!;
  return chartOf(load, service, 10e6, false).valuesAt(load.rowAt(timeUs));
}

const PAUSE = "{ at: 4s, pause: s1, for: 4s }";

test.each([PAUSE, "{ at: 4s, crash: s1, for: 4s }", "{ at: 4s, partition: [[s1], [p1]], for: 4s }"])(
  "counts the offered load and dates the first retry during %s",
  async (fault) => {
    const outage = await run(fault);
    const { load, data } = outage;
    // From 4 s to 7 s: 300 first attempts, 200 second ones and 100 third ones.
    const values = valuesAt(outage, 7e6);
    expect(values.get("asked")).toEqual(["200", "100 of them new"]);
    expect(values.get("attempts")![1]).toBe("2.0 sent per new");
    const retry = loadStory(load, data, "s", load.rowAt(9e6)).find(
      ({ text }) => text === "callers ask again",
    );
    // The first retry follows the fault by one timeout, and is in the next sample.
    expect([5e6, 5.1e6]).toContain(retry?.timeUs);
  },
);

test("shows no spike when a node resumes, and the requests that wait for it", async () => {
  const { load, data, session } = await run(PAUSE);
  expect(load.service("s", load.rowAt(8.1e6), 100_000).offered).toBeLessThanOrEqual(300);
  const { nodes } = await session.frame({ event: data.columns.lastAt(7.002e6) });
  const waiting = nodes[0]!.rows.find(([label]) => label === "waiting")![1];
  // Each of the three streams of attempts may have one more at the edge.
  expect(Math.abs(Number.parseInt(waiting) - 600)).toBeLessThanOrEqual(3);
});

test("shows the fraction of completed requests that the percentiles cover", async () => {
  const outage = await run("{ at: 1s, crash: s1, for: 4s }");
  // Requests that start from 1 s to 3 s fail from 4 s to 6 s. Those from 3 s to 7 s succeed from 5 s to 7 s.
  expect(valuesAt(outage, 7e6).get("latency")![1]).toMatch(/^6[67]% of ended$/);
});

test("applies consistency models only to a system that stores data", async () => {
  expect((await run("")).info.historyModel).toBeUndefined();
  const stored = await run("", "s: { work: 1ms, calls: db }, db: { program: single-node, nodes: 1 }");
  expect(stored.info.historyModel).toBeDefined();
});

test("shows the configured load before the first sample", async () => {
  const { load } = await run("");
  expect(load.clients("p", load.rowAt(0)).load).toBe(100);
});

const CONSTANT_WORK = "s: { slots: 4, work: 25ms }";

test.each(["pause", "crash"])("estimates capacity from running time only after a %s", async (fault) => {
  const { load } = await run(`{ at: 4050ms, ${fault}: s1, for: 2s }`, CONSTANT_WORK);
  // 4 slots / 25 ms = 160 per second. Requests in progress at the edges of the window shift the estimate by up to a tenth.
  for (let timeUs = 6.2e6; timeUs < 10e6; timeUs += 100_000)
    expect(Math.abs(load.service("s", load.rowAt(timeUs)).capacity! / 160 - 1)).toBeLessThan(0.1);
});

test("counts held requests as inside, and their wait as time inside", async () => {
  const { data, session } = await run(PAUSE, "s: { slots: 4, work: 1ms }");
  const valueAt = async (timeUs: number, name: string): Promise<number> => {
    const { nodes } = await session.frame({ event: data.columns.lastAt(timeUs) });
    return Number.parseFloat(nodes[0]!.rows.find(([label]) => label === name)![1]);
  };
  expect(await valueAt(7.002e6, "inside")).toBe(
    (await valueAt(7.002e6, "waiting")) + (await valueAt(7.002e6, "slots in use")),
  );
  // Of about 1,700 requests, the slowest 17 arrived in the first 170 ms of the 4 s pause. Histogram buckets add an error.
  expect(Math.abs((await valueAt(9.9e6, "p99 time inside")) - 3_830)).toBeLessThan(100);
});
