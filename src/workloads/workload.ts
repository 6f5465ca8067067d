import type { RateCurve } from "../base/index.ts";
import type { CallerOptions } from "../rpc/index.ts";
import type { Distribution, Operation } from "../runtime/index.ts";
import type { Value } from "../history/index.ts";

/** Workload of a run's clients, in the engine's units. */
export interface Workload {
  readonly clients: number;
  readonly arrivals: Arrivals;
  readonly choices: Choices;
  /** Drawn operations begin no earlier than this and before `untilUs`, on the monotonic clock. */
  readonly fromUs: number;
  readonly untilUs: number;
  readonly steps: readonly Step[];
  /** Clients have a directory, and speak its protocol. */
  readonly hasDirectory?: boolean;
  /** Servers take `Cancel`, which clients may send then. */
  readonly canCancel?: boolean;
}

/**
 * When a client begins its next operation: `closed`, a while after the one before was answered; `open`, whatever
 * became of the ones before, so that several may be under way; `none`, only what the script says.
 */
export type Arrivals =
  | { readonly kind: "closed"; readonly thinkTime: Distribution }
  | {
      readonly kind: "open";
      readonly gap: Distribution;
      /** Given if the rate varies or exceeds `MAX_ROUNDED_RATE`: the client follows `LoadShape.rate`, and `gap` has a mean of 1 s and is drawn for the number of operations due. */
      readonly followsCurve?: true;
    }
  | { readonly kind: "none" };

/** Above this rate per client and µs, rounding each Poisson gap to whole µs would change the rate by more than 0.05%. */
export const MAX_ROUNDED_RATE = 0.1;

/**
 * Operations as they are drawn: one object for each kind of workload. An operation without one key of its own, such as a
 * transaction, has the key "".
 */
export interface Choices {
  /**
   * The next drawn operation. Law: it takes as many draws whatever the store did before, so that variants share
   * their load; only values may follow from what was seen.
   */
  draw(random: () => number, memory: ClientMemory): DrawnOperation;
  /** The value that an `Update` writes; given where some drawn reads begin one. */
  readonly freshValue?: (memory: ClientMemory) => Value;
  /** It changes nothing: without an answer it certainly did not happen. */
  isReadOnly(operation: Operation): boolean;
  /** Value of the key after an operation that was answered `ok`, as far as its client knows. */
  resultOf(operation: Operation, answer: Value): Value;
}

/** A drawn operation; a read may be the beginning of an `Update`. */
export interface DrawnOperation extends Operation {
  readonly isUpdate?: true;
}

/** Sources of a client's choices. */
export interface ClientMemory {
  /** Its place among the clients. */
  readonly index: number;
  readonly clients: number;
  /** Fresh values made so far. */
  written: number;
  /** The value last seen under each key. */
  readonly seen: ReadonlyMap<string, Value>;
}

/** A whole number over `above` that no client makes twice. */
export function freshNumber(memory: ClientMemory, above: number): number {
  return above + 1 + memory.index + memory.clients * memory.written++;
}

/** An operation that the scenario spells out. */
export interface Step extends Operation {
  /** On the monotonic clock since the start, µs. */
  readonly atUs: number;
  readonly client: number;
}

/** Behaviour of one client: the settings that a scenario can override for it. */
export interface ClientOptions extends CallerOptions {
  /** Drawn operations at most. */
  readonly limit: number;
  /** The share of its operations that must be answered; only metrics look at it. */
  readonly slo?: number;
  /** The request rate of its whole group before the run, per µs. Only metrics read it. */
  readonly priorRate?: number;
  /** With constant arrivals: the fraction of a gap that precedes its first operation, in (0, 1]. Default: 1. */
  readonly phase?: number;
  /** How its load behaves. Only the recovery analysis reads it; undefined for a client that only follows a script. */
  readonly load?: LoadShape;
}

/** A closed loop, or an open loop whose rate may follow a curve. */
export interface LoadShape {
  readonly isClosedLoop: boolean;
  /** When the client starts sending, µs. */
  readonly fromUs: number;
  /** When the client stops sending, µs; undefined if it does not. */
  readonly untilUs: number | undefined;
  /** This client's share of the rate of an open loop. */
  readonly rate?: RateCurve;
  /** The weights of its operations; undefined if the workload has its own sequence. */
  readonly mix: Readonly<Record<string, number>> | undefined;
}
