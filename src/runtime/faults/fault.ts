import { formatDuration } from "../../base/index.ts";
import { TRANSACTION, transactionText, valueText, type Value } from "../../history/index.ts";
import type { Distribution } from "../../kernel/index.ts";

/**
 * A selection of nodes: names, or words that are resolved when the fault begins. `leader` is the node that is up,
 * leads (as leader, primary or head) in the highest term; `follower` the first replica that is up, has a role and does not lead;
 * `random` a replica that is up and not otherwise selected, drawn from the stream `fault`; `all` every replica; `rest` (in groups)
 * every replica that no other group names.
 */
export type Selector = readonly string[];

export const SELECTOR_WORDS: readonly string[] = ["leader", "follower", "followers", "random", "all", "rest"];

/** One injected thing. With `forUs` it is undone by itself after that long. */
export type Fault =
  | { readonly do: "crash"; readonly nodes: Selector; readonly forUs?: number }
  | { readonly do: "restart"; readonly nodes: Selector }
  | { readonly do: "pause"; readonly nodes: Selector; readonly forUs?: number }
  | { readonly do: "resume"; readonly nodes: Selector }
  | { readonly do: "isolate"; readonly nodes: Selector; readonly forUs?: number }
  | { readonly do: "partition"; readonly groups: PartitionShape; readonly forUs?: number }
  | { readonly do: "cut"; readonly from: Selector; readonly to: Selector; readonly forUs?: number }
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
      readonly forUs?: number;
    }
  | { readonly do: "clock-step"; readonly nodes: Selector; readonly byUs: number }
  | { readonly do: "clock-drift"; readonly nodes: Selector; readonly ppm: number; readonly forUs?: number }
  | { readonly do: "disk-stall"; readonly nodes: Selector; readonly forUs: number }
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
      /** Operations per µs that these clients begin together. */
      readonly perUs: number;
      /** Time in which the load changes, in a straight line. */
      readonly rampUs: number;
      readonly forUs?: number;
    }
  /** New settings for programs that can change while they run, by name. */
  | {
      readonly do: "reconfigure";
      readonly nodes: Selector;
      readonly settings: Readonly<Record<string, unknown>>;
    }
  | ({ readonly do: "operation"; readonly nodes: Selector } & Operation)
  /** All that is drawn from here on comes from another seed. */
  | { readonly do: "reseed"; readonly seed: string }
  | MessageFault
  | StepFault;

/** An operation of a client on a store, as a history has it. */
export interface Operation {
  readonly f: string;
  readonly key: string;
  readonly value: Value;
  /**
   * The number of operations that all clients invoked before this one. It stays the same across retries and in every system that the operation
   * reaches, so it also serves as the idempotency key. Undefined before a client starts the operation, and for health checks.
   */
  readonly operationId?: number | undefined;
}

/** A value, with the operation that wrote it. */
export type WrittenValue = Pick<Operation, "value" | "operationId">;

/** Drops or delays what was sent over a link at exactly `sentUs` and is in flight when the fault begins. */
export type MessageFault = (
  | { readonly do: "drop-message" }
  | { readonly do: "delay-message"; readonly byUs: number }
) & {
  readonly from: Selector;
  readonly to: Selector;
  readonly sentUs: number;
  /** Only messages of this kind. */
  readonly type?: string;
  /** Only this one of those that were sent at that moment, in the order of sending, from 1. */
  readonly nth?: number;
};

/** Has what waits happen at once: a message under way arrives, an armed timer fires, the oldest sync of a disk completes. */
export type StepFault =
  | {
      readonly do: "deliver";
      readonly from: Selector;
      readonly to: Selector;
      /** Only a message of this kind. */
      readonly type?: string;
      /** Its place among those, the oldest being 1, which it is unless given. */
      readonly nth?: number;
      /** It stays under way as well, and may arrive again. */
      readonly isCopy?: boolean;
    }
  | { readonly do: "fire-timer"; readonly nodes: Selector; readonly timer: string; readonly key: number }
  | { readonly do: "sync"; readonly nodes: Selector };

/**
 * Groups that cannot reach each other; or a named shape: `bridge`, two halves that only one node can still reach,
 * both ways; `majority-ring`, every node sees a majority, no two the same one.
 */
export type PartitionShape = readonly Selector[] | "bridge" | "majority-ring";

/** A fault and its time, µs after the start. */
export interface PlannedFault {
  readonly atUs: number;
  readonly fault: Fault;
  /** Given for the faults of a series that only the end of the run cuts short. It is endless if no longer run reaches its end. */
  readonly series?: { readonly everyUs: number; readonly isEndless: boolean };
}

/** The fault in a few words, as the timeline shows it: `crash n3`, `partition n1 n2 | n3 n4 n5`. */
export function describeFault(fault: Fault): string {
  const span = "forUs" in fault && fault.forUs !== undefined ? ` for ${formatDuration(fault.forUs)}` : "";
  return `${describeAction(fault)}${span}`;
}

function describeAction(fault: Fault): string {
  switch (fault.do) {
    case "partition":
      return `partition ${typeof fault.groups === "string" ? fault.groups : fault.groups.map(words).join(" | ")}`;
    case "cut":
      return `cut ${words(fault.from)} to ${words(fault.to)}`;
    case "heal":
      return `heal ${fault.what}`;
    case "reseed":
      return `reseed ${fault.seed}`;
    case "slow-link":
      return `slow-link ${words(fault.from)} to ${words(fault.to)}${slowness(fault.factor, fault.addUs)}`;
    case "packet-loss":
    case "duplicate":
    case "reorder":
      return `${fault.do} ${words(fault.from)} to ${words(fault.to)} ${rounded(fault.probability * 100, 10)}%`;
    case "clock-step":
      return `clock-step ${words(fault.nodes)} ${fault.byUs < 0 ? "" : "+"}${formatDuration(fault.byUs)}`;
    case "clock-drift":
      return `clock-drift ${words(fault.nodes)} ${driftWords(fault.ppm)}`;
    case "disk-slow":
      return `disk-slow ${words(fault.nodes)}${slowness(fault.factor, fault.addUs)}`;
    case "slow-node":
      return `slow-link-node ${words(fault.nodes)}${slowness(fault.factor, fault.costUs)}`;
    case "admin":
      return `admin ${words(fault.nodes)} ${fault.request}${fault.target.length > 0 ? ` (${words(fault.target)})` : ""}`;
    case "reconfigure":
      return `reconfigure ${words(fault.nodes)}: ${Object.entries(fault.settings).map(describeSetting).join(", ")}`;
    case "load": {
      const over = fault.rampUs === 0 ? "" : ` over ${formatDuration(fault.rampUs)}`;
      return `load ${words(fault.nodes)} to ${rounded(fault.perUs * 1e6, 1000)}/s${over}`;
    }
    case "operation":
      return `operation ${words(fault.nodes)} ${describeOperation(fault)}`;
    case "drop-message":
      return `drop-message ${messageWords(fault)}`;
    case "delay-message":
      return `delay-message ${messageWords(fault)} by ${formatDuration(fault.byUs)}`;
    case "deliver": {
      const type = fault.type === undefined ? "" : `${fault.type} `;
      const nth = fault.nth === undefined ? "" : ` no. ${fault.nth}`;
      return `deliver ${type}${words(fault.from)} to ${words(fault.to)}${nth}`;
    }
    case "fire-timer":
      return `fire-timer ${words(fault.nodes)} ${fault.timer}${fault.key === 0 ? "" : ` ${fault.key}`}`;
    default:
      return `${fault.do} ${words(fault.nodes)}`;
  }
}

/** `slots 8`, `work 40ms`, `limit 100/s`. A policy is too long for a label, and so are the parameters of most distributions. */
function describeSetting([name, value]: readonly [string, unknown]): string {
  if (typeof value === "number" || typeof value === "string") return `${name} ${value}`;
  const setting = value as Distribution | { readonly kind?: undefined; calls?: number; perUs?: number };
  if (setting.kind === "constant") return `${name} ${formatDuration(setting.us)}`;
  if (setting.kind === "exponential") return `${name} exponential(${formatDuration(setting.meanUs)})`;
  if (setting.kind === "uniform")
    return `${name} ${formatDuration(setting.lowUs)}..${formatDuration(setting.highUs)}`;
  if (setting.kind !== undefined) return `${name} ${setting.kind}(…)`;
  const { calls, perUs } = setting;
  return perUs === undefined ? name : `${name} ${calls!}/${perUs === 1e6 ? "s" : formatDuration(perUs)}`;
}

/** `read x`, `write x 7`, `delete x`, `cas x 7 to 9`, `insert x "a" at 0`, `r x, append y 7`. */
export function describeOperation({ f, key, value }: Operation): string {
  if (f === "read") return `read ${key}`;
  if (f === TRANSACTION) return transactionText(value, false);
  if (f === "cas") return `cas ${key} ${(value as readonly Value[]).map(valueText).join(" to ")}`;
  if (f === "write" && value === null) return `delete ${key}`;
  if (f === "insert" || f === "delete") return `${f} ${key} ${placedText(value)}`;
  return `${f} ${key} ${valueText(value)}`;
}

/** Position, and what is inserted there or how much deleted. */
function placedText(value: Value): string {
  const [position, what] = value as readonly Value[];
  return `${valueText(what!)} at ${valueText(position!)}`;
}

/** `AppendEntries n1 to n2 sent at 2.097331s`, and which of several. */
function messageWords({ from, to, sentUs, type, nth }: MessageFault): string {
  const kind = type === undefined ? "" : `${type} `;
  const place = nth === undefined ? "" : ` no. ${nth}`;
  return `${kind}${words(from)} to ${words(to)} sent at ${formatDuration(sentUs)}${place}`;
}

/** `10% fast`, `200 ppm slow`: a clock, against true time. */
function driftWords(ppm: number): string {
  const much = Math.abs(ppm);
  const amount = much < 1_000 ? `${much} ppm` : `${much / 10_000}%`;
  return ppm === 0 ? "none" : `${amount} ${ppm < 0 ? "slow" : "fast"}`;
}

/** Rounds to a multiple of 1 / `scale`, but keeps at least two significant digits. */
function rounded(value: number, scale: number): number {
  return value * scale < 10 ? Number(value.toPrecision(2)) : Math.round(value * scale) / scale;
}

function slowness(factor: number, addUs: number): string {
  return (factor === 1 ? "" : ` ×${factor}`) + (addUs === 0 ? "" : ` +${formatDuration(addUs)}`);
}

function words(selector: Selector): string {
  return selector.join(" ");
}
