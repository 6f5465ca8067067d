import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { join } from "node:path";
import { Redis } from "ioredis";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { withCancellation } from "../../../src/cli/cancellation.ts";
import { connectRedisExecutor } from "../../../src/cli/redis/executor.ts";
import { VersionMismatchMonitor } from "../../../src/cli/redis/connect.ts";
import { planSweep, runJobs, scenarioJobs, type SweepSource } from "../../../src/experiments/index.ts";
import { ENGINE } from "../../../src/scenario/index.ts";
import { findRedis, programs } from "../../setup/programs.ts";
import { needs } from "../../setup/skips.ts";
import { small } from "../scenarios.ts";
import { createCliSandbox } from "../command.ts";
import { RedisServer } from "./redis-server.ts";

const QUEUE = `lightcone: 2
title: A queue
services: { api: { concurrency: 1, serviceTime: 10ms } }
clients: { users: { calls: api, rate: 50/s, policy: {} } }
run: { until: 5s }
`;

const DIRTY_READS = `lightcone: 2
title: Dirty reads
cluster: { nodes: 1, program: transactional, options: { isolation: read-committed, operationTime: 10ms, bug: dirty-read } }
workload: { kind: transactions, style: rw-register, clients: 2, rate: 20/s }
run: { until: 1s }
checks: [read-committed]
`;

const { run, start, write, mkdir, path, files } = createCliSandbox();
const started: ChildProcess[] = [];
let server: RedisServer;

function begin(...words: string[]): ChildProcess {
  const process = start(...words);
  started.push(process);
  return process;
}

const openExecutor = (source: SweepSource) =>
  withCancellation((cancellation) => connectRedisExecutor(scenarioJobs(source), server.url, cancellation));
const list = (state: "active" | "wait"): string => `bull:${ENGINE}:${state}`;
const tasks = (state: "active" | "wait"): Promise<number> =>
  server.withClient((redis) => redis.llen(list(state)));

describe("with a Redis server", needs(programs.redis, findRedis()), () => {
  beforeAll(async () => {
    write("small.yaml", small);
    write("queue.yaml", QUEUE);
    write("dirty-reads.yaml", DIRTY_READS);
    mkdir("redis");
    server = await RedisServer.start(join(path(), "redis"));
  });
  afterAll(async () => {
    for (const process of started) process.kill("SIGKILL");
    await server?.kill();
  });

  it("a canceled sweep leaves nothing in Redis, and both sides report an engine version mismatch", async () => {
    const old = ["worker:4", "sweep:1"].map(
      (role) => new Redis(server.url, { connectionName: `lightcone/0.1.0:${role}` }),
    );
    await Promise.all(old.map((redis) => redis.ping()));
    const sweep = run("sweep", "small.yaml", "--redis", server.url);
    await vi.waitFor(async () => {
      expect(vi.mocked(process.stderr).write.mock.calls.join("")).toContain("is connected yet");
      expect(await tasks("wait")).toBeGreaterThan(0);
    }, 300_000);
    process.emit("SIGINT", "SIGINT");
    const { code, err } = await sweep;
    expect(code).toBe(2);
    expect(err).toContain(
      `4 workers running lightcone/0.1.0 cannot be used: this experiment requires ${ENGINE}`,
    );
    expect(err).toContain(`no worker of ${ENGINE} is connected yet`);
    expect(await tasks("wait")).toBe(0);
    expect(await server.withClient((redis) => redis.keys("experiment-*"))).toEqual([]);
    const said = vi.spyOn(process.stderr, "write").mockReturnValue(true);
    await new VersionMismatchMonitor(old[0]!).poll();
    expect(said.mock.calls.join("")).toContain(
      `rejected an experiment from lightcone/0.1.0; this worker runs ${ENGINE}`,
    );
    said.mockRestore();
    for (const redis of old) redis.disconnect();
  });

  it("produces the same table when one of three workers is killed, one is frozen and Redis restarts", async () => {
    const question = ["sweep", "small.yaml", "--vary", "loss=0,0.1", "--seeds", "100"];
    expect(await run(...question, "--out", "alone.csv")).toMatchObject({ code: 0 });
    const workers = [1, 2, 3].map(() => begin("worker", "--redis", server.url, "--workers", "1"));
    await server.withClient((redis) =>
      vi.waitFor(
        async () => expect(String(await redis.client("LIST")).match(/:worker:1 /g)).toHaveLength(3),
        300_000,
      ),
    );
    const sweep = begin(...question, "--redis", server.url, "--out", "together.csv");
    // Each worker holds one task at a time, and takes the next as soon as it returns a result.
    await server.withClient((redis) =>
      vi.waitFor(async () => expect(await redis.llen(list("active"))).toBe(3), {
        timeout: 300_000,
        interval: 10,
      }),
    );
    workers[0]!.kill("SIGKILL");
    workers[1]!.kill("SIGSTOP");
    expect(await tasks("active")).toBeGreaterThanOrEqual(2);
    await server.kill();
    await server.restart();
    expect(await once(sweep, "exit")).toEqual([0, null]);
    const read = (name: string): string => readFileSync(join(path(), name), "utf8");
    expect(read("together.csv")).toBe(read("alone.csv"));
    expect(files()).not.toContain("together.csv.resume");
  });

  it("two concurrent sweeps get their own results from the remaining worker", async () => {
    const jobs = planSweep([], ["1", "2"]);
    const sweeps = ["0.0", "0.1"].map(async (loss) => {
      const source = { file: "small.yaml", text: small, set: [["loss", loss]] } as const;
      const executor = await openExecutor(source);
      const result = await executor.run(jobs);
      await executor.close();
      expect(result).toEqual(runJobs(source, jobs));
    });
    await Promise.all(sweeps);
    expect(await tasks("wait")).toBe(0);
    expect(await server.withClient((redis) => redis.keys("experiment-*"))).toEqual([]);
  });

  it.each([
    "run small.yaml --seeds 20",
    "compare overload/hedged-requests",
    "threshold small.yaml --vary loss=0..0.9 --condition metric(messages)>20 --max-runs 60",
    "sensitivity small.yaml --vary loss=0..0.5 --vary cluster.nodes=3,5 --trajectories 4 --samples 4",
    // The cost of the overloaded combination is Infinity, which JSON cannot represent.
    "optimize queue.yaml --vary services.api.serviceTime=5ms,50ms --constraint metric(operations)>0 --minimize metric(latency p50) --max-runs 8",
    'study queue.yaml --set study={"seeds":3,"candidates":{"a":{},"b":{"services.api.serviceTime":"50ms"}},"require":"metric(latency p50)<1s"}',
    "fuzz dirty-reads.yaml --max-runs 48 --keep-going",
    "rare-event queue.yaml --gauge queue-length --threshold 12 --splits 5 --max-runs 6",
  ])("gives the same result on one thread, on three threads and through Redis: %s", async (command) => {
    const resultOf = async (...flags: string[]): Promise<object> => {
      const { code, out, err } = await run(...command.split(/ (?![^(]*\))/), "--json", ...flags);
      expect(code, out + err).toBeLessThan(3);
      const { wallMs: _, workers: __, ...result } = JSON.parse(out) as Record<string, unknown>;
      return { code, result };
    };
    const expected = await resultOf("--workers", "1");
    expect(await resultOf("--workers", "3")).toEqual(expected);
    expect(await resultOf("--redis", server.url)).toEqual(expected);
  });

  it("fails the sweep and names the runs if a duplicate result differs from the first", async () => {
    const executor = await openExecutor({ file: "small.yaml", text: small, set: [] });
    const jobs = planSweep([["loss", ["0.1"]]], ["1"]);
    const batchResult = await executor.run(jobs);
    const other = JSON.stringify(batchResult).replace(/"events":\d+/, '"events":7');
    await server.withClient(async (redis) => {
      const [stream] = await redis.keys("experiment-*");
      await redis.xadd(stream!, "*", "task", `${stream}-1`, "result", other);
    });
    const problem = /different results for the runs starting at loss=0\.1 seed=1/;
    await expect(executor.run(jobs)).rejects.toThrow(problem);
    await expect(executor.close()).rejects.toThrow(problem);
  });
});

it("reports an unreachable Redis immediately", async () => {
  write("small.yaml", small);
  for (const words of [["sweep", "small.yaml"], ["worker"]]) {
    const { code, err } = await run(...words, "--redis", "redis://127.0.0.1:1");
    expect(code).toBe(3);
    expect(err).toContain("cannot connect to Redis at redis://127.0.0.1:1");
  }
});

describe("a Redis that accepts connections but never responds", () => {
  const stops = {
    time: () => vi.advanceTimersByTime(30_000),
    interrupted: () => process.emit("SIGINT", "SIGINT"),
    disconnected: () => vi.advanceTimersByTime(60_000),
  };

  it.each([
    ["sweep small.yaml --time-limit 30s", "time", "--time-limit"],
    ["sweep small.yaml", "interrupted", "Ctrl+C"],
    ["sweep small.yaml", "disconnected", "for 60 s"],
    ["worker", "interrupted", "Ctrl+C"],
    ["worker", "disconnected", "for 60 s"],
  ] as const)("stops %s: %s", async (command, stop, reason) => {
    write("small.yaml", small);
    const frozen = createServer((socket) => socket.once("data", stops[stop]).on("error", () => undefined));
    await once(frozen.listen(0, "127.0.0.1"), "listening");
    const url = `redis://127.0.0.1:${(frozen.address() as AddressInfo).port}`;
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    try {
      const { code, err } = await run(...command.split(" "), "--redis", url);
      expect(code).toBe(2);
      expect(err).toContain(`Redis at ${url} has not responded`);
      expect(err.split("Stopped during startup")[1]).toContain(reason);
    } finally {
      vi.useRealTimers();
      frozen.close();
    }
  });
});
