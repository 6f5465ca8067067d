import { formatDuration, formatPercent } from "../../base/index.ts";
import {
  TRANSACTION,
  formatTransactionSteps,
  isReadOnlyTransaction,
  microOperationsOf,
  toCanonicalJson,
  toKeyString,
  type Value,
} from "../../history/index.ts";
import type { ConnectionFilter } from "../network/network.ts";
import type { Records } from "../program/program-entry.ts";
import type { Distribution } from "../../kernel/index.ts";

/**
 * Selects nodes by name, or by keywords that are resolved when the fault starts:
 *
 * - `leader`: the running leader, primary or head with the highest term.
 * - `follower`: the first running replica that has a role and is not the leader.
 * - `random`: a running replica that is not otherwise selected, sampled from the `fault` stream.
 * - `all`: every replica.
 * - `rest` (in partition groups): every replica that no other group names.
 */
export type Selector = readonly string[];

export const SELECTOR_KEYWORDS: readonly string[] = [
  "leader",
  "follower",
  "followers",
  "random",
  "all",
  "rest",
];

/** An injected fault. If `forUs` is set, the fault is reverted after that duration. */
export type Fault =
  | { readonly do: "crash"; readonly nodes: Selector; readonly forUs?: number }
  | { readonly do: "restart"; readonly nodes: Selector }
  | { readonly do: "pause"; readonly nodes: Selector; readonly forUs?: number }
  | { readonly do: "resume"; readonly nodes: Selector }
  | { readonly do: "isolate"; readonly nodes: Selector; readonly forUs?: number }
  | { readonly do: "partition"; readonly groups: PartitionShape; readonly forUs?: number }
  | {
      readonly do: "cut";
      readonly from: Selector;
      readonly to: Selector;
      readonly connections?: ConnectionFilter;
      readonly forUs?: number;
    }
  | { readonly do: "heal"; readonly what: "all" | "partitions" | "links" }
  | {
      readonly do: "slow-link";
      readonly from: Selector;
      readonly to: Selector;
      readonly factor: number;
      readonly addUs: number;
      readonly forUs?: number;
    }
  | {
      readonly do: "packet-loss" | "duplicate" | "reorder";
      readonly from: Selector;
      readonly to: Selector;
      readonly probability: number;
      /** For `packet-loss` only. */
      readonly connections?: ConnectionFilter;
      readonly forUs?: number;
    }
  | { readonly do: "clock-step"; readonly nodes: Selector; readonly byUs: number }
  | { readonly do: "clock-drift"; readonly nodes: Selector; readonly ppm: number; readonly forUs?: number }
  | { readonly do: "disk-stall"; readonly nodes: Selector; readonly forUs?: number }
  | {
      readonly do: "disk-slow";
      readonly nodes: Selector;
      readonly factor: number;
      readonly addUs: number;
      readonly forUs?: number;
    }
  | { readonly do: "disk-lose-writes"; readonly nodes: Selector; readonly forUs?: number }
  | {
      readonly do: "slow-node";
      readonly nodes: Selector;
      readonly costUs: number;
      readonly factor: number;
      readonly forUs?: number;
    }
  | { readonly do: "admin"; readonly nodes: Selector; readonly request: string; readonly target: Selector }
  | {
      readonly do: "load";
      readonly nodes: Selector;
      /** The new total request rate of the clients that `nodes` selects, in operations per microsecond. */
      readonly perUs: number;
      /** The duration of the linear ramp to the new rate. */
      readonly rampUs: number;
      readonly forUs?: number;
    }
  /** New settings, by name, for programs that can be reconfigured while running. */
  | {
      readonly do: "reconfigure";
      readonly nodes: Selector;
      readonly settings: Readonly<Record<string, unknown>>;
      /** Set if the nodes restart. `settings` can then be any of their parsed options, which `label` describes. */
      readonly restart?: { readonly label: string };
      /** The selector as written, if `nodes` lists only those of its nodes that a rule can reach. */
      readonly written?: Selector;
    }
  | ({ readonly do: "operation"; readonly nodes: Selector } & Operation)
  /** Switches all later random numbers to a different seed. */
  | { readonly do: "reseed"; readonly seed: string }
  | ControllerAction
  /** `nodes` selects the router of a sharded system, and `change` has the fault's other keys. */
  | { readonly do: "reshard"; readonly nodes: Selector; readonly change: { readonly to: number } }
  | MessageFault
  | StepFault;

/** A change to a replica set. `nodes` selects the controller of the service `system`. */
export type ControllerAction = { readonly nodes: Selector; readonly system: string } & (
  | { readonly do: "scale"; readonly replicas: number }
  | { readonly do: "deploy"; readonly version: string; readonly strategy: object }
);

/** A client operation on a store, as it appears in a history. */
export interface Operation {
  readonly f: string;
  readonly key: string;
  readonly value: Value;
  /**
   * A unique ID for the operation: the number of operations that all clients invoked before it. It stays the same
   * across retries and in every system that the operation reaches, so it also serves as the default idempotency key.
   *
   * The ID is assigned when a client invokes the operation, so it is undefined for one that is only planned, such as in
   * an `operation` fault. Health checks have no ID either.
   */
  readonly operationId?: number | undefined;
  /** The endpoint to call. Components without endpoints forward this field, and stores ignore it. */
  readonly endpoint?: string | undefined;
  /**
   * Replaces `operationId` as the idempotency key. An endpoint can make several calls for one operation, so it gives
   * each call a separate key.
   */
  readonly idempotencyKey?: number | undefined;
  /** For a compensation, the idempotency key of the call that it undoes. */
  readonly compensates?: number | undefined;
  /** The number of items in a batched call. Default: 1. */
  readonly batchSize?: number | undefined;
  /** The epoch of the shard router that sent the operation. A store rejects it after a migration command of a later epoch. */
  readonly epoch?: number | undefined;
  /**
   * The fencing token of a lease that the caller holds. A store rejects the operation if it has seen a higher token.
   */
  readonly fence?: Fence | undefined;
  /** For a transaction, the runs of its reads that are range scans. */
  readonly scans?: readonly Scan[] | undefined;
}

/** The `length` reads of a transaction from step `first` on, as one range scan. The history has only the reads. */
export interface Scan {
  readonly first: number;
  readonly length: number;
  /** The number of rows that one statement returns. Default: all. */
  readonly pageSize?: number | undefined;
  /** Default: `keyset`. */
  readonly pagination?: "keyset" | "offset" | undefined;
  /** Default: `index`. */
  readonly plan?: "index" | "full-scan" | undefined;
}

/** Returns whether an operation has no side effects: a read, or a transaction that only reads. */
export function isReadOnly({ f, value }: Operation): boolean {
  return f === "read" || (f === TRANSACTION && isReadOnlyTransaction(value));
}

/** Returns the key by which routers and feature flags place an operation. For a transaction, that is its first key. */
export function routingKeyOf({ f, key, value }: Operation): string {
  const first = f === TRANSACTION ? microOperationsOf(value)?.[0] : undefined;
  return first === undefined ? key : toKeyString(first[1]);
}

/** The operation that reads a key under a fencing token. */
export const FENCED_READ = "fenced-read";

/** Returns the name under which an operation is reported. A fenced read is reported as a read. */
export function operationName(f: string): string {
  return f === FENCED_READ ? "read" : f;
}

/** A store keeps the highest fencing token of a lock under this prefix and the lock's name. */
export const FENCE_KEY_PREFIX = "fence:";

export interface Fence {
  readonly lock: string;
  readonly token: number;
}

/** A value, with the operation that wrote it. */
export type WrittenValue = Pick<Operation, "value" | "operationId">;

/**
 * A fault that drops or delays specific messages. It selects them by sender, receiver and exact send time (`sentUs`).
 * Only messages that are still in flight when the fault starts are affected.
 */
export type MessageFault = (
  | { readonly do: "drop-message" }
  | { readonly do: "delay-message"; readonly byUs: number }
) & {
  readonly from: Selector;
  readonly to: Selector;
  readonly sentUs: number;
  /** Restricts the fault to messages of this kind. */
  readonly type?: string;
  /** Restricts the fault to the nth of the matching messages sent at `sentUs`, counted in send order from 1. */
  readonly nth?: number;
};

/**
 * Triggers a pending event immediately: an in-flight message arrives, an armed timer fires, or a disk's oldest sync
 * completes.
 */
export type StepFault =
  | {
      readonly do: "deliver";
      readonly from: Selector;
      readonly to: Selector;
      /**
       * Restricts the `deliver` fault to messages of this kind, such as `AppendEntries`. Other messages stay in flight.
       */
      readonly type?: string;
      /** The position among the matching messages, starting at 1 for the oldest. Default: 1. */
      readonly nth?: number;
      /** Whether a copy is delivered, so that the message stays in flight and may arrive again. */
      readonly isCopy?: boolean;
    }
  | { readonly do: "fire-timer"; readonly nodes: Selector; readonly timer: string; readonly key: number }
  | { readonly do: "sync"; readonly nodes: Selector };

/**
 * Groups of nodes that cannot reach each other, or a named shape:
 *
 * - `bridge`: two halves, and one node that can still communicate with both.
 * - `majority-ring`: every node reaches a majority, and no two nodes reach the same one.
 */
export type PartitionShape = readonly Selector[] | "bridge" | "majority-ring";

/** A fault and its start time, in microseconds since the start of the run. */
export interface PlannedFault {
  readonly atUs: number;
  readonly fault: Fault;
  /**
   * Set if the fault belongs to a repeating series that would continue after the end of the run. `isEndless` means that
   * the series has no `until`. Random failures have no `everyUs`.
   */
  readonly series?: { readonly everyUs?: number; readonly isEndless: boolean };
  /** Set for a random failure in a replica set. It occurs only if the named node has a replica and is not down already. */
  readonly requiresReplicaOn?: string;
  /** The name that the scenario gives to the fault. */
  readonly label?: string;
}

/** Returns a short label for the timeline, such as `crash n3` or `partition n1 n2 | n3 n4 n5`. */
export function describeFault(fault: Fault): string {
  const span = "forUs" in fault && fault.forUs !== undefined ? ` for ${formatDuration(fault.forUs)}` : "";
  const filter = "connections" in fault ? ` (${fault.connections} connections)` : "";
  return `${describeAction(fault)}${filter}${span}`;
}

function describeAction(fault: Fault): string {
  switch (fault.do) {
    case "partition":
      return `partition ${typeof fault.groups === "string" ? fault.groups : fault.groups.map(formatSelector).join(" | ")}`;
    case "cut":
      return `cut ${formatSelector(fault.from)} to ${formatSelector(fault.to)}`;
    case "heal":
      return `heal ${fault.what}`;
    case "scale":
      return `scale ${fault.system} to ${fault.replicas}`;
    case "deploy":
      return `deploy ${fault.system} ${fault.version}`;
    case "reshard":
      return `reshard ${formatSelector(fault.nodes)} to ${fault.change.to}`;
    case "reseed":
      return `reseed ${fault.seed}`;
    case "slow-link":
      return `slow-link ${formatSelector(fault.from)} to ${formatSelector(fault.to)}${formatSlowdown(fault.factor, fault.addUs)}`;
    case "packet-loss":
    case "duplicate":
    case "reorder":
      return `${fault.do} ${formatSelector(fault.from)} to ${formatSelector(fault.to)} ${roundToScale(fault.probability * 100, 10)}%`;
    case "clock-step":
      return `clock-step ${formatSelector(fault.nodes)} ${fault.byUs < 0 ? "" : "+"}${formatDuration(fault.byUs)}`;
    case "clock-drift":
      return `clock-drift ${formatSelector(fault.nodes)} ${formatDrift(fault.ppm)}`;
    case "disk-slow":
      return `disk-slow ${formatSelector(fault.nodes)}${formatSlowdown(fault.factor, fault.addUs)}`;
    case "slow-node":
      return `slow-node ${formatSelector(fault.nodes)}${formatSlowdown(fault.factor, fault.costUs)}`;
    case "admin":
      return `admin ${formatSelector(fault.nodes)} ${fault.request}${fault.target.length > 0 ? ` (${formatSelector(fault.target)})` : ""}`;
    case "reconfigure":
      if (fault.restart) return `restart ${formatSelector(fault.nodes)} with ${fault.restart.label}`;
      return `reconfigure ${formatSelector(fault.nodes)}: ${Object.entries(fault.settings).map(describeSetting).join(", ")}`;
    case "load": {
      const over = fault.rampUs === 0 ? "" : ` over ${formatDuration(fault.rampUs)}`;
      return `load ${formatSelector(fault.nodes)} to ${roundToScale(fault.perUs * 1e6, 1000)}/s${over}`;
    }
    case "operation":
      return `operation ${formatSelector(fault.nodes)} ${describeOperation(fault)}`;
    case "drop-message":
      return `drop-message ${formatTargetMessage(fault)}`;
    case "delay-message":
      return `delay-message ${formatTargetMessage(fault)} by ${formatDuration(fault.byUs)}`;
    case "deliver": {
      const type = fault.type === undefined ? "" : `${fault.type} `;
      const nth = fault.nth === undefined ? "" : ` no. ${fault.nth}`;
      return `deliver ${type}${formatSelector(fault.from)} to ${formatSelector(fault.to)}${nth}`;
    }
    case "fire-timer":
      return `fire-timer ${formatSelector(fault.nodes)} ${fault.timer}${fault.key === 0 ? "" : ` ${fault.key}`}`;
    default:
      return `${fault.do} ${formatSelector(fault.nodes)}`;
  }
}

/**
 * Formats a setting, such as `concurrency 8`, `serviceTime 40ms` or `rateLimit 100/s`. Omits policies and the
 * parameters of most distributions, which are too long for a label.
 */
function describeSetting([name, value]: readonly [string, unknown]): string {
  if (["ttl", "negativeTtl", "queryTimeout", "connectBackoff"].includes(name))
    return `${name} ${formatDuration(value as number)}`;
  if (name === "records")
    return Object.entries(value as Records)
      .map(([key, record]) => `${key} → ${typeof record === "string" ? record : `[${record.join(", ")}]`}`)
      .join(", ");
  if (name === "routes")
    return `routes ${(value as readonly DescribedRoute[]).map(describeRoute).join("; ")}`;
  if (name === "errorRate") return `${name} ${roundToScale((value as number) * 100, 1e6)}%`;
  if (typeof value === "number" || typeof value === "string" || typeof value === "boolean")
    return `${name} ${value}`;
  if (name === "replication" && typeof value === "object")
    return Object.entries(value!).map(describeSetting).join(", ");
  if (name === "flags")
    return Object.entries(value as Record<string, number>)
      .map(([flag, share]) => `flag ${flag} ${formatPercent(share)}`)
      .join(", ");
  const setting = value as Distribution | { readonly kind?: undefined; calls?: number; perUs?: number };
  if (setting.kind === "constant") return `${name} ${formatDuration(setting.us)}`;
  if (setting.kind === "exponential") return `${name} exponential(${formatDuration(setting.meanUs)})`;
  if (setting.kind === "uniform")
    return `${name} ${formatDuration(setting.lowUs)}..${formatDuration(setting.highUs)}`;
  if (setting.kind !== undefined) return `${name} ${setting.kind}(…)`;
  const { calls, perUs } = setting;
  return perUs === undefined ? name : `${name} ${calls!}/${perUs === 1e6 ? "s" : formatDuration(perUs)}`;
}

interface DescribedRoute {
  readonly match: Readonly<Record<string, readonly string[] | undefined>>;
  readonly to: Readonly<Record<string, number>>;
  readonly mirror: Readonly<Record<string, number>>;
}

/** Formats a route, such as `order → old 90%, new 10%`. A route that matches every request starts with `*`. */
function describeRoute({ match, to, mirror }: DescribedRoute): string {
  const list = (shares: DescribedRoute["to"]): string[] =>
    Object.entries(shares).map(([name, share]) => (share === 1 ? name : `${name} ${formatPercent(share)}`));
  const matched = Object.values(match).flatMap((names) => names?.join("|") ?? []);
  const destinations = [...list(to), ...list(mirror).map((text) => `copy to ${text}`)];
  return `${matched.join(" ") || "*"} → ${destinations.join(", ")}`;
}

/**
 * Formats an operation, such as `read x`, `write x 7`, `delete x`, `cas x 7 to 9`, `insert x "a" at 0` or
 * `r x, append y 7`. A request to a named endpoint is formatted as `checkout, key x`.
 */
export function describeOperation({ f, key, value, endpoint = f }: Operation): string {
  if (endpoint !== f) return `${endpoint}, key ${key}`;
  if (f === "read") return `read ${key}`;
  if (f === TRANSACTION) return formatTransactionSteps(value, false);
  if (f === "cas") return `cas ${key} ${(value as readonly Value[]).map(toCanonicalJson).join(" to ")}`;
  if (f === "write" && value === null) return `delete ${key}`;
  if (f === "insert" || f === "delete") return `${f} ${key} ${formatEdit(value)}`;
  return `${f} ${key} ${toCanonicalJson(value)}`;
}

/**
 * Formats an edit of a text document: `"a" at 0` for inserting "a" at position 0, or `2 at 5` for deleting 2 characters
 * at position 5.
 */
function formatEdit(value: Value): string {
  const [position, what] = value as readonly Value[];
  return `${toCanonicalJson(what!)} at ${toCanonicalJson(position!)}`;
}

/**
 * Formats the message that a fault targets, such as `AppendEntries n1 to n2 sent at 2.097331s`, followed by `nth` if
 * set.
 */
function formatTargetMessage({ from, to, sentUs, type, nth }: MessageFault): string {
  const kind = type === undefined ? "" : `${type} `;
  const ordinal = nth === undefined ? "" : ` no. ${nth}`;
  return `${kind}${formatSelector(from)} to ${formatSelector(to)} sent at ${formatDuration(sentUs)}${ordinal}`;
}

/** Formats a clock drift relative to true time, such as `10% fast` or `200 ppm slow`. */
function formatDrift(ppm: number): string {
  const magnitude = Math.abs(ppm);
  const amount = magnitude < 1_000 ? `${magnitude} ppm` : `${magnitude / 10_000}%`;
  return ppm === 0 ? "none" : `${amount} ${ppm < 0 ? "slow" : "fast"}`;
}

/** Rounds to a multiple of 1 / `scale`, but keeps at least two significant digits. */
function roundToScale(value: number, scale: number): number {
  return value * scale < 10 ? Number(value.toPrecision(2)) : Math.round(value * scale) / scale;
}

function formatSlowdown(factor: number, addUs: number): string {
  return (factor === 1 ? "" : ` ×${factor}`) + (addUs === 0 ? "" : ` +${formatDuration(addUs)}`);
}

function formatSelector(selector: Selector): string {
  return selector.join(" ");
}
