import * as z from "zod";
import { callPolicy, MOST_SYSTEMS, type CallPolicy } from "../../rpc/index.ts";
import { probability } from "../../runtime/index.ts";

/** A call to a downstream system. */
export interface CallTo {
  /** The system's key under `services`. */
  readonly to: string;
  /** The call's own policy. Default: the service's `policy`. */
  readonly policy?: CallPolicy | undefined;
  /** The fraction of requests that make the call. Default: all. */
  readonly probability?: number | undefined;
  /** Restricts the call to reads or to writes. Default: both. */
  readonly only?: "reads" | "writes" | undefined;
  /** The index among all calls of the service. */
  readonly index: number;
  /** The path within `calls` in the scenario, for error messages. */
  readonly at: readonly (string | number)[];
}

/** Calls made in parallel. The next step starts when all have completed. */
export type CallStep = readonly CallTo[];

const system = z.string().min(1);
const one = z.union([
  system.transform((to) => ({
    to,
    isShort: true,
    policy: undefined,
    probability: undefined,
    only: undefined,
  })),
  z
    .strictObject({
      to: system.describe("System to call, by its key under `services`."),
      probability: probability.optional().describe("Probability that a request makes this call, such as `10%`. Default: 100%."),
      only: z
        .enum(["reads", "writes"])
        .optional()
        .describe(
          "Kind of request that makes this call: `reads` or `writes`. Default: both.",
        ),
      policy: callPolicy
        .optional()
        .describe(
          "Policy that replaces the service's `policy` for this call, with its own circuit breaker, retry budget, rate limit and bulkhead.",
        ),
    })
    .transform((call) => ({ ...call, isShort: false })),
]);
type One = z.output<typeof one>;

/**
 * The schema of `calls`: `store`, `[cache, store]` or `[[users, stock], store]`. Any name can be replaced by an object
 * such as `{ to: store, probability: 10% }`.
 */
export const callList = z
  .union([one, z.array(z.union([one, z.array(one).min(1)]))])
  .transform((written): readonly CallStep[] => {
    let index = 0;
    const placed = ({ to, probability, only, policy, isShort }: One, ...at: number[]): CallTo => ({
      to,
      ...(policy === undefined ? {} : { policy }),
      ...(probability === undefined ? {} : { probability }),
      ...(only === undefined ? {} : { only }),
      index: index++,
      at: isShort ? at : [...at, "to"],
    });
    if (!Array.isArray(written)) return [[placed(written)]];
    return written.map((step, place) =>
      Array.isArray(step) ? step.map((call, side) => placed(call, place, side)) : [placed(step, place)],
    );
  })
  .refine((steps) => steps.flat().length <= MOST_SYSTEMS, `a service makes at most ${MOST_SYSTEMS} calls`);
