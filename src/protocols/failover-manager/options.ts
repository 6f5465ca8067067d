import * as z from "zod";
import { findPreset, unknownHosts, type Versioned } from "../../rpc/index.ts";
import {
  bytes,
  duration,
  identifier,
  positiveDuration,
  wholeNumber,
  type Callee,
  type Ineffective,
  type OptionProblem,
  type OptionWarning,
  type SystemCall,
} from "../../runtime/index.ts";
import { managementCall, supports } from "../management.ts";

/** The options of an agent, with its preset applied. Durations are in microseconds, and sizes in bytes. */
export interface ManagerOptions {
  readonly preset?: string | undefined;
  readonly manages: string;
  readonly coordinator?: string | undefined;
  readonly coordinatorHosts?: readonly string[] | undefined;
  readonly failureDetector: "lease" | "heartbeat";
  readonly loopInterval: number;
  readonly connectTimeout: number;
  readonly ttl: number;
  readonly retryTimeout: number;
  readonly selfDemotion: boolean;
  readonly failsafe: boolean;
  readonly attempts: number;
  readonly attemptInterval: number;
  readonly priority: number;
  readonly syncPriority: number;
  readonly maxFailures?: number | undefined;
  readonly maxLag: number;
  readonly writeSize: number;
  readonly quorum: number | "majority";
  readonly waitForDetach: boolean;
  readonly synchronous: boolean | "strict";
  readonly replicationTimeout: number;
  readonly verifySwitchover: boolean;
  readonly restart: boolean;
  readonly startupTime: number;
  readonly startTimeout: number;
  readonly watchdog?: number | undefined;
  readonly maintenance: boolean;
  /** The options that the preset has changed from their written values. */
  readonly adjusted: readonly (keyof Timing)[];
}

type Timing = Pick<ManagerOptions, "ttl" | "loopInterval" | "retryTimeout">;

interface Preset extends Versioned {
  readonly hasCoordinator: boolean;
  readonly defaults: Partial<typeof DEFAULTS>;
  readonly adjust?: (timing: Timing) => Timing;
}

const SECOND_US = 1_000_000;

/** The defaults of the options in which presets differ. */
const DEFAULTS = {
  loopInterval: 10 * SECOND_US,
  maxLag: Infinity,
  restart: false,
  verifySwitchover: false,
  quorum: 1 as ManagerOptions["quorum"],
};

const PRESETS: Readonly<Record<string, Preset>> = {
  patroni: {
    versions: ["4.0.7"],
    hasCoordinator: true,
    defaults: { maxLag: 1024 * 1024, restart: true },
    adjust: adjustLikePatroni,
  },
  repmgr: {
    versions: ["5.3.3"],
    hasCoordinator: false,
    defaults: { loopInterval: 2 * SECOND_US, verifySwitchover: true, quorum: "majority" },
  },
};

/** Applies Patroni's minimums, and its rule that `loop_wait` + 2 × `retry_timeout` must not exceed `ttl`. */
function adjustLikePatroni(written: Timing): Timing {
  const ttl = Math.max(written.ttl, 20 * SECOND_US);
  const retryTimeout = Math.max(written.retryTimeout, 3 * SECOND_US);
  const room = ttl - 2 * retryTimeout;
  return {
    ttl,
    loopInterval: Math.max(SECOND_US, Math.min(written.loopInterval, room)),
    retryTimeout: room < SECOND_US ? Math.floor((ttl / SECOND_US - 1) / 2) * SECOND_US : retryTimeout,
  };
}

/** Schema of the `failover-manager` options in a scenario. */
export const managerOptions = z
  .strictObject({
    preset: z
      .string()
      .optional()
      .describe(
        "Product whose defaults to use: `patroni` or `repmgr`, optionally with a version, such as `patroni@4.0`. All other keys override the preset.",
      ),
    manages: z
      .string()
      .min(1)
      .default("store")
      .describe("Store to manage, by its key under `services`. The nth agent manages its nth node."),
    coordinator: z
      .string()
      .min(1)
      .optional()
      .describe(
        "Store that holds the leader lease, such as a `raft` cluster. Without it, each standby's agent checks the primary directly.",
      ),
    coordinatorHosts: z
      .array(identifier)
      .min(1)
      .optional()
      .describe(
        "Nodes of `coordinator` that an agent sends its requests to. It still follows a redirect to another node. Set it per agent in `nodeOptions`. Default: all nodes.",
      ),
    failureDetector: z
      .enum(["lease", "heartbeat"])
      .default("lease")
      .describe(
        "How an outage of the coordinator affects the primary. A `lease` is extended when the coordinator restarts or elects a leader, as in etcd. With `heartbeat`, it is not, and a primary that has not renewed it for `ttl` counts as failed and yields to any eligible standby.",
      ),
    loopInterval: positiveDuration
      .optional()
      .describe(
        "Time between renewals of the lease, or between checks of the primary. Corresponds to `loop_wait` in Patroni and `monitor_interval_secs` in repmgr. Default: 10s, or 2s with `preset: repmgr`.",
      ),
    connectTimeout: positiveDuration
      .prefault("2s")
      .describe("Time that an agent waits for a silent agent, or for a check of a silent primary."),
    ttl: positiveDuration.prefault("30s").describe("Time after its last renewal at which the lease expires."),
    retryTimeout: positiveDuration
      .prefault("10s")
      .describe("Time for which an agent retries a request to the coordinator."),
    selfDemotion: z
      .boolean()
      .default(true)
      .describe("Whether an agent demotes its primary when it cannot reach the coordinator."),
    failsafe: z
      .boolean()
      .default(false)
      .describe(
        "Whether a primary that cannot reach the coordinator keeps its role while all other agents respond.",
      ),
    attempts: wholeNumber(1)
      .default(6)
      .describe(
        "Without a coordinator, number of failed attempts to reconnect to the primary before an election. Corresponds to `reconnect_attempts` in repmgr.",
      ),
    attemptInterval: positiveDuration
      .prefault("10s")
      .describe("Time between those attempts. Corresponds to `reconnect_interval` in repmgr."),
    priority: wholeNumber(0)
      .default(1)
      .describe(
        "Among standbys with equally long logs, the one with the highest priority is promoted. With 0, only an operator's `failover` promotes it. Set it per node or region in `nodeOptions`.",
      ),
    syncPriority: wholeNumber(0)
      .default(1)
      .describe(
        "The available standby with the highest value becomes the synchronous standby. With 0, it never does. Corresponds to the tags `sync_priority` and `nosync` in Patroni. Set it per node or region in `nodeOptions`.",
      ),
    maxFailures: wholeNumber(1)
      .optional()
      .describe(
        "Number of failures of its database after which an agent does not promote it, until the command `clear-failures`. Corresponds to `migration-threshold` in Pacemaker. Default: unlimited.",
      ),
    maxLag: bytes
      .optional()
      .describe(
        "Maximum amount by which a standby may lag behind the primary's last published position and still be promoted. Corresponds to `maximum_lag_on_failover` in Patroni. Default: unlimited, or 1MiB with `preset: patroni`.",
      ),
    writeSize: bytes.prefault("200B").describe("Size of one write in the log, for comparison with `maxLag`."),
    quorum: z
      .union([wholeNumber(1), z.literal("majority")])
      .optional()
      .describe(
        "Number of nodes, including the candidate, that must report their position in an election. With `majority`, the candidate must reach more than half of the standbys. Default: 1, or `majority` with `preset: repmgr`.",
      ),
    waitForDetach: z
      .boolean()
      .default(true)
      .describe(
        "Whether a standby's position counts in an election only once it has stopped replicating the old primary (see `detachDelay` of `primary-backup`).",
      ),
    synchronous: z
      .union([z.boolean(), z.literal("strict")])
      .default(false)
      .describe(
        "Whether commits wait for one standby, which is then the only one that may be promoted. If no standby is available, commits continue without one, or wait with `strict`.",
      ),
    replicationTimeout: positiveDuration
      .prefault("60s")
      .describe(
        "Time after which a silent replication link counts as closed. Corresponds to `wal_sender_timeout` in PostgreSQL.",
      ),
    verifySwitchover: z
      .boolean()
      .optional()
      .describe(
        "Whether a switchover is aborted unless the successor has the whole log. Default: false, or true with `preset: repmgr`.",
      ),
    restart: z
      .boolean()
      .optional()
      .describe(
        "Whether an agent restarts its database after a crash. Default: false, or true with `preset: patroni`.",
      ),
    startupTime: duration
      .prefault("3s")
      .describe("Time that an agent, or a database that it restarts, takes to start after a crash."),
    startTimeout: duration
      .prefault("5min")
      .describe(
        "Time for which an agent keeps the lease while its database is down. Corresponds to `primary_start_timeout` in Patroni.",
      ),
    watchdog: positiveDuration
      .optional()
      .describe(
        "Time limit for a test write to the database's disk in each loop. A database that exceeds it is demoted, and is not promoted until the write completes. Default: no test.",
      ),
    maintenance: z
      .boolean()
      .default(false)
      .describe(
        "Whether the agents leave the databases alone: no automatic failover, demotion or restart. Operator commands still work. Corresponds to `patronictl pause`, and can be reconfigured during a run.",
      ),
  })
  .transform((own): ManagerOptions => {
    const preset = presetOf(own.preset);
    const defaults = { ...DEFAULTS, ...preset?.defaults };
    const written = {
      ...own,
      loopInterval: own.loopInterval ?? defaults.loopInterval,
      maxLag: own.maxLag ?? defaults.maxLag,
      quorum: own.quorum ?? defaults.quorum,
      restart: own.restart ?? defaults.restart,
      verifySwitchover: own.verifySwitchover ?? defaults.verifySwitchover,
    };
    const timing = preset?.adjust?.(written) ?? written;
    const keys = ["ttl", "loopInterval", "retryTimeout"] as const;
    return { ...written, ...timing, adjusted: keys.filter((key) => timing[key] !== written[key]) };
  });

function presetOf(name: string | undefined): Preset | undefined {
  const found = name === undefined ? undefined : findPreset(PRESETS, name);
  return found === undefined || "problem" in found ? undefined : found;
}

export function managerProblems(
  { preset, coordinator, manages, quorum, synchronous, failsafe, failureDetector }: ManagerOptions,
  agents: readonly string[],
): OptionProblem[] {
  const found = preset === undefined ? undefined : findPreset(PRESETS, preset);
  if (found !== undefined && "problem" in found)
    return [{ option: "preset", ...found, names: found.accepted }];
  const problems: OptionProblem[] = [];
  const withCoordinator = ["coordinator: a system with program: raft or single-node"];
  if (found?.hasCoordinator === true && coordinator === undefined)
    problems.push({
      option: "preset",
      problem: `${preset} keeps its lease in a store such as etcd, so it requires \`coordinator\``,
      found: preset!,
      accepted: withCoordinator,
    });
  else if (synchronous !== false && coordinator === undefined)
    problems.push({
      option: "synchronous",
      problem: "`synchronous` requires a `coordinator`, which records the synchronous standby",
      found: String(synchronous),
      accepted: [...withCoordinator, "a store with mode: semi-sync"],
    });
  if (coordinator !== undefined && (found?.hasCoordinator === false || coordinator === manages))
    problems.push({
      option: "coordinator",
      problem:
        coordinator === manages
          ? "the managed store cannot hold its own lease"
          : `${preset} has no coordinator`,
      found: coordinator,
      accepted: [],
    });
  if (failsafe && failureDetector === "heartbeat")
    problems.push({
      option: "failsafe",
      problem: "`failsafe` extends the lease, so it requires `failureDetector: lease`",
      found: "true",
      accepted: ["false"],
    });
  if (quorum === "majority" && coordinator !== undefined)
    problems.push({
      option: "quorum",
      problem: "`quorum: majority` applies only without a `coordinator`",
      found: quorum,
      accepted: [`1 to ${agents.length}`],
    });
  if (quorum !== "majority" && quorum > agents.length)
    problems.push({
      option: "quorum",
      problem: `\`quorum\` must not exceed the number of agents (${agents.length})`,
      found: String(quorum),
      accepted: [`1 to ${agents.length}`],
    });
  return problems;
}

export function managerWarnings(options: ManagerOptions): OptionWarning[] {
  const { adjusted, preset, coordinator, ttl, loopInterval, retryTimeout } = options;
  if (coordinator !== undefined && ttl < loopInterval + retryTimeout)
    return [
      {
        at: ["ttl"],
        warning:
          "the lease can expire before its holder notices, because `ttl` is less than `loopInterval` + `retryTimeout`",
      },
    ];
  return adjusted.map((key) => ({
    at: [key],
    warning: `${preset} changes it to ${options[key] / SECOND_US}s: it requires \`loopInterval\` + 2 × \`retryTimeout\` ≤ \`ttl\`, with minimums of 1s, 3s and 20s`,
  }));
}

export function managerCalls(options: ManagerOptions): SystemCall[] {
  const { manages, coordinator, coordinatorHosts = [] } = options;
  const calls = [
    managementCall("manages", manages, (nodes, callee) => storeProblems(options, nodes, callee)),
  ];
  if (coordinator !== undefined)
    calls.push({
      at: ["coordinator"],
      system: coordinator,
      sends: "both",
      accepts: ({ store, server }) =>
        store?.log !== undefined && server?.unsupportedOperations?.includes("cas") !== true,
      problems: (nodes) => unknownHosts("coordinatorHosts", coordinatorHosts, coordinator, nodes),
    });
  return calls;
}

function storeProblems(
  { manages, synchronous, watchdog }: ManagerOptions,
  nodes: readonly string[],
  callee: Callee,
): OptionProblem[] {
  const { program, callers } = callee;
  const problems: OptionProblem[] = [];
  const report = (option: string, problem: string, accepted: string): void =>
    void problems.push({ option, problem, found: manages, accepted: [accepted] });
  if (nodes.length !== callers)
    report(
      "manages",
      `each node of "${manages}" needs its own agent, but there are ${nodes.length} nodes and ${callers} agents`,
      "the same number of nodes in both systems",
    );
  const otherStore = "a store with program: primary-backup";
  if (synchronous !== false && !supports(callee, "synchronous"))
    report("synchronous", `the program "${program.name}" has no synchronous replication`, otherStore);
  if (watchdog !== undefined && program.disk === undefined)
    report("watchdog", `the program "${program.name}" has no disk to test`, otherStore);
  return problems;
}

export function ineffectiveOptions({ coordinator, selfDemotion, maxLag }: ManagerOptions): Ineffective {
  const noLease = coordinator === undefined && "it requires `coordinator`";
  const hasLease = coordinator !== undefined && "with a `coordinator`, the lease detects failures";
  return {
    coordinatorHosts: noLease,
    failureDetector: noLease,
    syncPriority: noLease,
    ttl: noLease,
    retryTimeout: noLease,
    selfDemotion: noLease,
    failsafe: noLease || (!selfDemotion && "it requires `selfDemotion`"),
    waitForDetach: noLease,
    startTimeout: noLease,
    attempts: hasLease,
    attemptInterval: hasLease,
    writeSize: maxLag === Infinity && "it requires `maxLag`",
  };
}
