import * as fc from "fast-check";
import { expect, it } from "vitest";
import { scaledRuns } from "../../thorough.ts";
import { runManaged } from "./managed-run.ts";

const HOSTS = ["db1", "db2", "db3", "ha1", "ha2", "ha3"];

/** Returns schedules of switchovers and of faults among the named nodes. All faults end within 45 s. */
function faultsOf(names: string[]) {
  const nodes = fc.subarray(names, { minLength: 1, maxLength: 4 });
  const position = fc.integer({ min: 1, max: 3 });
  const effect = fc.oneof(
    nodes.map((crash) => ({ crash })),
    nodes.map((pause) => ({ pause })),
    nodes.map((side) => ({ partition: [side, names.filter((name) => !side.includes(name))] })),
    position.map((n) => ({ "disk-stall": `db${n}` })),
    fc.constant({ "packet-loss": "all", probability: 0.3 }),
  );
  const timed = fc
    .tuple(effect, fc.integer({ min: 1, max: 12 }))
    .map(([one, seconds]) => ({ ...one, for: `${seconds}s` }));
  const switchover = position.map((n) => ({ admin: `ha${n}`, command: "switchover" }));
  const time = fc.integer({ min: 0, max: 300 }).map((tenths) => tenths / 10);
  return fc.array(fc.tuple(time, fc.oneof({ weight: 4, arbitrary: timed }, switchover)), {
    minLength: 2,
    maxLength: 8,
  });
}

it("ends with one writable primary, and loses no write in synchronous mode", async () => {
  const options = fc.record({
    synchronous: fc.constantFrom(false, true, "strict"),
    failsafe: fc.boolean(),
    selfDemotion: fc.boolean(),
    restart: fc.boolean(),
    startTimeout: fc.constantFrom("0s", "5s"),
    watchdog: fc.constantFrom(undefined, "2s"),
  });
  const timing = {
    coordinator: "etcd",
    ttl: "6s",
    loopInterval: "1s",
    retryTimeout: "2s",
    replicationTimeout: "5s",
  };
  await fc.assert(
    fc.property(options, faultsOf([...HOSTS, "etcd1"]), fc.nat(), (own, schedule, seed) => {
      const run = runManaged({
        manager: { ...timing, ...own },
        nodes: 3,
        services: { db: { disk: { fsyncLatency: "1ms" } } },
        faults: schedule,
        until: 90,
        seed,
      });
      expect(run.cluster.violations).toEqual([]);
      expect(run.primaries).toHaveLength(1);
      expect(run.gap.to).toBeLessThan(85);
      if (own.synchronous !== false) expect(run.lost()).toEqual([]);
    }),
    { numRuns: scaledRuns(400) },
  );
});

it("ends with one writable primary under any detector, hosts, sync priorities and cleared failure limit", async () => {
  const options = fc.record({
    synchronous: fc.boolean(),
    failureDetector: fc.constantFrom("lease", "heartbeat"),
    selfDemotion: fc.boolean(),
    maxFailures: fc.constantFrom(undefined, 1, 2),
    startTimeout: fc.constantFrom("0s", "5s"),
    watchdog: fc.constantFrom(undefined, "2s"),
  });
  const members = ["etcd1", "etcd2", "etcd3"];
  const agent = fc.record({
    syncPriority: fc.nat(2),
    coordinatorHosts: fc.subarray(members, { minLength: 1 }),
  });
  const agents = fc.record({ ha1: agent, ha2: agent, ha3: agent });
  const timing = {
    coordinator: "etcd",
    ttl: "6s",
    loopInterval: "1s",
    retryTimeout: "2s",
    replicationTimeout: "5s",
  };
  const raft = { heartbeatInterval: "300ms", electionTimeout: "1s..2s", forwarding: { timeout: "7s" } };
  await fc.assert(
    fc.property(
      options,
      agents,
      faultsOf([...HOSTS, ...members]),
      fc.nat(),
      (own, nodeOptions, faults, seed) => {
        const run = runManaged({
          manager: { ...timing, ...own },
          nodes: 3,
          services: {
            db: { disk: { fsyncLatency: "1ms" } },
            ha: { nodeOptions },
            etcd: { program: "raft", nodes: 3, options: raft },
          },
          faults: [...faults, [50, { admin: "ha", command: "clear-failures" }]],
          until: 70,
          seed,
        });
        expect(run.cluster.violations).toEqual([]);
        expect(run.primaries).toHaveLength(1);
        expect(run.gap.to).toBeLessThan(65);
        if (own.synchronous) expect(run.lost()).toEqual([]);
      },
    ),
    { numRuns: scaledRuns(100) },
  );
});

it("ends with one writable primary if `synchronous` changes, and loses no write unless it is turned off", async () => {
  const mode = fc.constantFrom<boolean | string>(false, true, "strict");
  const timing = {
    coordinator: "etcd",
    ttl: "6s",
    loopInterval: "1s",
    retryTimeout: "2s",
    replicationTimeout: "5s",
  };
  const modes = fc.array(mode, { minLength: 3, maxLength: 3 });
  await fc.assert(
    fc.property(mode, modes, faultsOf([...HOSTS, "etcd1"]), fc.nat(), (synchronous, later, faults, seed) => {
      const changes = later.map(
        (to, index) => [10 * index + 5, { reconfigure: "ha", to: { synchronous: to } }] as const,
      );
      const run = runManaged({
        manager: { ...timing, synchronous },
        nodes: 3,
        services: { db: { disk: { fsyncLatency: "1ms" } } },
        faults: [...faults, ...changes],
        until: 90,
        seed,
      });
      expect(run.cluster.violations).toEqual([]);
      expect(run.primaries).toHaveLength(1);
      expect(run.gap.to).toBeLessThan(85);
      if (![synchronous, ...later].includes(false)) expect(run.lost()).toEqual([]);
    }),
    { numRuns: scaledRuns(100) },
  );
});

it("ends with a writable primary without a coordinator", async () => {
  const manager = { preset: "repmgr", attempts: 2, attemptInterval: "1s", replicationTimeout: "5s" };
  const services = { db: { disk: { fsyncLatency: "1ms" } } };
  const watchdogs = fc.constantFrom(undefined, "1s", "3s");
  await fc.assert(
    fc.property(faultsOf(HOSTS), fc.boolean(), watchdogs, fc.nat(), (faults, restart, watchdog, seed) => {
      const run = runManaged({
        manager: { ...manager, restart, watchdog },
        nodes: 3,
        services,
        faults,
        until: 90,
        seed,
      });
      expect(run.cluster.violations).toEqual([]);
      expect(run.primaries).not.toEqual([]);
      expect(run.gap.to).toBeLessThan(85);
    }),
    { numRuns: scaledRuns(400) },
  );
});
