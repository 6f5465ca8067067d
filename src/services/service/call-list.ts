import * as z from "zod";
import { callPolicy, MOST_SYSTEMS, type CallPolicy } from "../../rpc/index.ts";
import { probability } from "../../runtime/index.ts";

/** A call to another system. */
export interface CallTo {
  /** Its key under `services`. */
  readonly to: string;
  /** What it does about time-outs and errors; the service's `policy` unless given. */
  readonly policy?: CallPolicy | undefined;
  /** The share of requests that need it; all unless given. */
  readonly probability?: number | undefined;
  /** Only requests that read, or only those that change something; all unless given. */
  readonly only?: "reads" | "writes" | undefined;
  /** Its place among all calls of the service. */
  readonly index: number;
  /** Its place in the list as it was written, for errors. */
  readonly at: readonly (string | number)[];
}

/** Calls that are made side by side; the next step begins when all were answered. */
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
      to: system.describe("the system that is called"),
      probability: probability.optional().describe("requests that need the call: 10%; all unless given"),
      only: z
        .enum(["reads", "writes"])
        .optional()
        .describe(
          "requests that need the call: those that read, or those that change something; all unless given",
        ),
      policy: callPolicy
        .optional()
        .describe(
          "replaces the service's `policy` for this call, with a separate breaker, budget, rate limit and bulkhead",
        ),
    })
    .transform((call) => ({ ...call, isShort: false })),
]);
type One = z.output<typeof one>;

/** `store`; `[cache, store]`; `[[users, stock], store]`; `{ to: store, share: 10%, policy: … }` in place of any name. */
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
