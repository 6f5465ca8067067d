import { beforeAll, describe, expect, it } from "vitest";
import { createRun, parseScenario } from "../../src/scenario/index.ts";
import { createSession, type Progress, type RunInfo, type SessionApi } from "../../src/session/index.ts";

const text = `lightcone: 2
title: A run that only counts
services:
  shop: { replicas: 2, concurrency: 4, serviceTime: exponential(10ms), calls: store }
  store: { program: raft, nodes: 3 }
clients:
  people: { calls: shop, count: 5, rate: 200/s, from: 1s }
faults:
  - { at: 3s, crash: store.leader, for: 1s }
run: { until: 6s, record: metrics }
metrics: [operations-ok, latency mean]
`;

async function finish(session: SessionApi): Promise<Progress[]> {
  const all: Progress[] = [];
  do all.push(await session.advance(50));
  while (!all.at(-1)!.done);
  return all;
}

describe("a session with record: metrics", () => {
  const session = createSession(() => performance.now(), { interval: 500 });
  let info: RunInfo;
  let all: Progress[];
  const scenario = parseScenario(text, "counted.yaml");
  if (!scenario.ok) throw new Error(JSON.stringify(scenario.error));
  const run = createRun(scenario.value);

  beforeAll(async () => {
    const opened = await session.open({ file: "counted.yaml", text });
    if (!opened.ok) throw new Error(JSON.stringify(opened.error));
    info = opened.value;
    all = await finish(session);
    run.advance();
  });

  it("has one record per 100 ms and the same fingerprint as a direct run", async () => {
    expect(info.isCounted).toBe(true);
    const times = all.flatMap(({ columns }) => [...columns.timeUs]);
    expect(times).toEqual(Array.from({ length: 60 }, (_, index) => (index + 1) * 100_000));
    expect(all.flatMap(({ history }) => history)).toEqual([]);
    expect(all.at(-1)!.fingerprint).toBe(run.cluster.fingerprint());
    expect(
      Object.fromEntries((await session.evaluate()).metrics.map(([name, value]) => [name, value])),
    ).toEqual(run.result().metrics);
  });

  it("seeks to any record and reports its events", async () => {
    const atCrash = await session.frame({ event: 30, hash: true });
    expect(atCrash.timeUs).toBe(3_100_000);
    expect(atCrash.nodes.filter(({ status }) => status === "down")).toHaveLength(1);
    const later = await session.frame({ event: 45, hash: true });
    const again = await session.frame({ event: 30, hash: true });
    expect(again.stateHash).toBe(atCrash.stateHash);
    expect(later.stateHash).not.toBe(atCrash.stateHash);
    const faults = all.flatMap(({ notes }) => notes).filter(({ kind }) => kind.startsWith("fault"));
    expect(faults.map(({ event }) => event)).toEqual([29, 39]);
    expect((await session.event(29))!.notes.join()).toMatch(/crash/);
  });

  it("branches where the fault schedule changes and keeps the earlier records", async () => {
    const edited = await session.edit({ do: "inject", atUs: 4_500_000, yaml: "{ load: people, to: 20/s }" });
    if (!edited.ok) throw new Error(JSON.stringify(edited.error));
    expect(edited.value.keepRecords).toBeGreaterThan(30);
    const rest = await finish(session);
    const parsed = parseScenario(edited.value.text, "counted.yaml");
    if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
    const whole = createRun(parsed.value);
    whole.advance();
    expect(rest.at(-1)!.fingerprint).toBe(whole.cluster.fingerprint());
    const { branch } = edited.value;
    expect((await session.divergence(0, branch))!.timeUs).toBeGreaterThan(4_400_000);
  });
});
