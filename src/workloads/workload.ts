import type { RateCurve } from "../base/index.ts";
import type { RpcClientOptions } from "../rpc/index.ts";
import type { Distribution, Operation } from "../runtime/index.ts";
import type { Value } from "../history/index.ts";

/** A client workload, in the engine's units. */
export interface Workload {
  readonly clients: number;
  readonly arrivals: Arrivals;
  readonly generator: OperationGenerator;
  /** Operations are generated in [`fromUs`, `untilUs`) on the monotonic clock. */
  readonly fromUs: number;
  readonly untilUs: number;
  readonly steps: readonly Step[];
  /** Whether clients use the discovery protocol. */
  readonly hasDirectory?: boolean;
  /** Whether servers accept `Cancel` messages from clients. */
  readonly canCancel?: boolean;
}

/**
 * The arrival process of a client's operations.
 *
 * - `closed`: the next operation starts a think time after the previous one completes.
 * - `open`: operations start independently of earlier ones, so several may be in flight.
 * - `none`: only scripted operations.
 */
export type Arrivals =
  | { readonly kind: "closed"; readonly thinkTime: Distribution }
  | {
      readonly kind: "open";
      readonly gap: Distribution;
      /**
       * Set if the rate varies over time or exceeds `MAX_ROUNDED_RATE`. The client then takes its rate from
       * `LoadShape.rate`.
       *
       * In that case, `gap` is normalized to a mean of 1 s and is not a delay itself. The next arrival occurs when the
       * integral of the rate has grown by the sampled amount (time rescaling).
       */
      readonly followsCurve?: true;
    }
  | { readonly kind: "none" };

/**
 * Above this rate, in operations per client per microsecond, rounding Poisson interarrival times to whole microseconds
 * would change the rate by more than 0.05%.
 */
export const MAX_ROUNDED_RATE = 0.1;

/**
 * The operation generator of a workload kind. An operation without a single key, such as a transaction, has the empty
 * string as its key.
 */
export interface OperationGenerator {
  /**
   * Generates the next operation. It must consume the same random numbers regardless of earlier responses, so that all
   * variants of a scenario get the same load. Only the operation's value may depend on earlier results.
   */
  draw(random: () => number, memory: ClientMemory): DrawnOperation;
  /** Returns the value that an `Update` writes. Set if the workload generates updates. */
  readonly freshValue?: (memory: ClientMemory) => Value;
  /** Whether the operation has no side effects, so that a missing response counts as a definite failure. */
  isReadOnly(operation: Operation): boolean;
  /** Returns the key's value after a successful operation, as far as the client knows. */
  resultOf(operation: Operation, answer: Value): Value;
}

/** A generated operation. A read may be the first step of an `Update`. */
export interface DrawnOperation extends Operation {
  readonly isUpdate?: true;
}

/** The client state that an operation generator can use. */
export interface ClientMemory {
  /** The index among all clients. */
  readonly index: number;
  readonly clients: number;
  /** The number of unique values generated. */
  written: number;
  /** The last value seen for each key. */
  readonly seen: ReadonlyMap<string, Value>;
}

/** Returns an integer greater than `above` that is unique across all clients. */
export function freshNumber(memory: ClientMemory, above: number): number {
  return above + 1 + memory.index + memory.clients * memory.written++;
}

/** A scripted operation. */
export interface Step extends Operation {
  /** The time since the start on the monotonic clock, in microseconds. */
  readonly atUs: number;
  readonly client: number;
}

/** The settings of one client, which a scenario can override individually. */
export interface ClientOptions extends RpcClientOptions {
  /** The maximum number of generated operations. */
  readonly limit: number;
  /** The availability objective, as a fraction of operations. Used only by metrics. */
  readonly slo?: number;
  /** The request rate of the client's whole group before the run, per microsecond. Used only by metrics. */
  readonly priorRate?: number;
  /** With constant arrivals: the fraction of an interarrival time before the first operation, in (0, 1]. Default: 1. */
  readonly phase?: number;
  /** The shape of the client's load. Undefined if the client only follows a script. */
  readonly load?: LoadShape;
}

/** A closed loop, or an open loop whose rate may follow a curve. */
export interface LoadShape {
  readonly isClosedLoop: boolean;
  /** The time at which the client starts sending, in microseconds. */
  readonly fromUs: number;
  /** The time at which the client stops sending, in microseconds, or undefined if it never stops. */
  readonly untilUs: number | undefined;
  /** This client's portion of the open-loop rate. */
  readonly rate?: RateCurve;
  /** The operation weights, or undefined if the workload has a fixed sequence. */
  readonly mix: Readonly<Record<string, number>> | undefined;
}
