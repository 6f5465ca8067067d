import * as z from "zod";
import {
  distribution,
  duration,
  keyedUnion,
  positiveDuration,
  probability,
  rate,
  signedDuration,
  wholeNumber,
} from "../../runtime/index.ts";
import { callPolicy, rateLimit } from "../../rpc/index.ts";
import { name, type workloads } from "../../workloads/index.ts";

/** `n1`, `leader`, `store`, `store.leader` */
const nodeWord = z
  .string()
  .regex(
    /^[A-Za-z][A-Za-z0-9_-]{0,63}(\.[a-z]+)?$/,
    "a node is its name, leader, follower, followers, random, all, a system, or a system's role such as store.leader",
  )
  .meta({ title: "a name", forms: ["n1", "leader", "store.leader"] });

/** One node's name or word (`leader`, `random`, `all`, …), or a list of them. */
const selector = z
  .union([nodeWord, z.array(nodeWord).min(1)])
  .transform((nodes) => (typeof nodes === "string" ? [nodes] : nodes))
  .describe(
    "a node, a region, a list of these, or leader, follower, followers, random, all; of several systems also a system, and its role such as store.leader",
  );

/** `200ppm`, `-0.1%` → parts per million; a clock may not stand still or run backwards. */
export const drift = z
  .unknown()
  .transform((value, context): number => {
    const match = /^([+-]?\d*\.?\d+)\s*(ppm|%)$/.exec(typeof value === "string" ? value.trim() : "");
    const ppm = match === null ? Number.NaN : Number(match[1]) * (match[2] === "%" ? 10_000 : 1);
    if (ppm > -1_000_000 && ppm <= 1_000_000_000) return ppm;
    const params = { found: JSON.stringify(value), accepted: ["200ppm", "-200ppm", "0.1%"] };
    context.addIssue({ code: "custom", message: `${JSON.stringify(value)} is not a drift`, params });
    return z.NEVER;
  })
  .meta({ type: "string", title: "a drift", forms: ["200ppm", "-200ppm", "0.1%"] })
  .describe("drift against true time");

const when = {
  at: distribution.describe("time of the fault, from the start; a distribution is drawn once from the seed"),
  every: positiveDuration.optional().describe("interval at which the fault repeats"),
  until: duration
    .optional()
    .describe("with `every`: repetitions start before this time, not at it. Default: the end of the run"),
  disabled: z.boolean().default(false).describe("true: the fault stays in the plan and has no effect"),
};
const span = duration.optional().describe("ends automatically after this duration");

const pair = z
  .union([z.tuple([selector, selector]), z.strictObject({ from: selector, to: selector })])
  .transform((ends) => (Array.isArray(ends) ? { from: ends[0], to: ends[1] } : ends));
const directed = pair.describe("the directed link, as [from, to]");
const links = z
  .union([z.literal("all").transform(() => ({ from: ["all"], to: ["all"] })), pair])
  .describe("the directed link, as [from, to]; or all, between replicas");

const factor = z.number().positive().max(1_000_000);

const nodes = z
  .union([z.tuple([name, name]), z.strictObject({ from: name, to: name })])
  .transform((ends) =>
    Array.isArray(ends) ? { from: [ends[0]], to: [ends[1]] } : { from: [ends.from], to: [ends.to] },
  );

/** A message on its way, identified by its link and the time at which it was sent. */
const message = {
  sent: duration.describe("time at which the message was sent, exact to the microsecond; before the fault"),
  type: z.string().min(1).optional().describe("only a message of this kind"),
  nth: wholeNumber(1)
    .optional()
    .describe("number among the messages that were sent at that time, from 1; all unless given"),
};

/** Operations of the workloads' clients. One that several workloads have is written as in any of them. */
export function operationOf(known: typeof workloads) {
  const inputs = new Map<string, Set<z.core.SomeType>>();
  for (const [f, { shape }] of known.flatMap(({ operations }) => Object.entries(operations)))
    inputs.set(f, (inputs.get(f) ?? new Set()).add(shape[f]));
  const forms = Array.from(inputs, ([f, [first, ...others]]) => [
    f,
    z.strictObject({ [f]: others.length === 0 ? first! : z.union([first!, ...others]) }),
  ]);
  return keyedUnion("an operation", Object.fromEntries(forms) as Readonly<Record<string, z.ZodObject>>);
}

/** Every fault a document can name, by its action. Kept in step with `Fault` in the cluster. */
const faultForms = (known: typeof workloads) => ({
  crash: z.strictObject({
    ...when,
    crash: selector.describe("nodes that lose their volatile state and unsynced writes"),
    for: span,
  }),
  restart: z.strictObject({ ...when, restart: selector.describe("nodes that start from their disks") }),
  pause: z.strictObject({
    ...when,
    pause: selector.describe(
      "nodes that stop and keep their state, as in a garbage collection; their work makes no progress, and an open-loop client skips the arrivals of the pause",
    ),
    for: span,
  }),
  resume: z.strictObject({
    ...when,
    resume: selector.describe(
      "paused nodes that go on; their work continues where it stopped, and waiting events follow in order",
    ),
  }),
  isolate: z.strictObject({
    ...when,
    isolate: selector.describe("nodes that are each cut off from all other replicas"),
    for: span,
  }),
  partition: z.strictObject({
    ...when,
    partition: z
      .union([z.enum(["bridge", "majority-ring"]), z.array(selector).min(2)])
      .describe("groups that cannot reach each other (rest: all other replicas), bridge, or majority-ring"),
    for: span,
  }),
  cut: z.strictObject({ ...when, cut: directed, for: span }),
  heal: z.strictObject({
    ...when,
    heal: z
      .enum(["all", "partitions", "links"])
      .describe(
        "`partitions` ends partition, isolate and cut; `links` ends slow, lossy, duplicate and reorder; `all` ends both, and slow-node, clock-drift, disk-slow and disk-lose",
      ),
  }),
  "slow-link": z.strictObject({
    ...when,
    "slow-link": links,
    factor: factor.default(1).describe("factor of the delay"),
    add: duration.prefault("0").describe("time added"),
    for: span,
  }),
  "packet-loss": z.strictObject({
    ...when,
    "packet-loss": links,
    probability: probability.describe("probability for each message"),
    for: span,
  }),
  duplicate: z.strictObject({
    ...when,
    duplicate: links,
    probability: probability.describe("probability for each message"),
    for: span,
  }),
  reorder: z.strictObject({
    ...when,
    reorder: links,
    probability: probability.describe("probability for each message"),
    for: span,
  }),
  "clock-step": z.strictObject({
    ...when,
    "clock-step": selector.describe("nodes whose wall clock jumps; services and clients do not read it"),
    by: signedDuration.describe("size of the jump"),
  }),
  "clock-drift": z.strictObject({
    ...when,
    "clock-drift": selector.describe(
      "nodes whose wall clock drifts, as do timers that are set during the fault; services and clients are not affected",
    ),
    by: drift,
    for: span,
  }),
  "disk-stall": z.strictObject({
    ...when,
    "disk-stall": selector.describe("nodes whose syncs do not complete"),
    for: duration.describe("duration of the stall"),
  }),
  "disk-slow": z.strictObject({
    ...when,
    "disk-slow": selector.describe("nodes whose syncs take longer, from the next one on"),
    factor: factor.default(1).describe("factor of the latency of a sync"),
    add: duration.prefault("0").describe("time added"),
    for: span,
  }),
  "disk-lose-writes": z.strictObject({
    ...when,
    "disk-lose-writes": selector.describe(
      "nodes whose disk acknowledges syncs, but loses these writes if the node crashes before the fault ends",
    ),
    for: span,
  }),
  "slow-node": z.strictObject({
    ...when,
    "slow-node": selector.describe("nodes whose processor is slow"),
    factor: factor
      .default(1)
      .describe(
        "multiplies service time and the CPU time of each event, including work that is queued or in progress, and both `every` and `for` of a service's `pauses`",
      ),
    add: duration.prefault("0").describe("CPU time added to each event"),
    for: span,
  }),
  admin: z.strictObject({
    ...when,
    admin: selector.describe("the node that an operator asks"),
    command: z.string().min(1).describe("the request, a word of the program"),
    target: selector
      .optional()
      .describe(
        "the nodes that it applies to: any number for drain, ready and replay, one for transfer-leadership",
      ),
  }),
  reconfigure: z.strictObject({
    ...when,
    reconfigure: selector.describe("clients or services that get other settings while they run"),
    to: z
      .strictObject({
        policy: callPolicy.describe(
          "of clients that have a policy; replaces the whole policy, so omitted settings return to their defaults, and resets its state",
        ),
        concurrency: wholeNumber(1, 100_000).describe("of a service; requests in service finish first"),
        serviceTime: distribution.describe(
          "of a service, cache or balancer; applies to requests that start later",
        ),
        queueDiscipline: z
          .enum(["fifo", "lifo", "priority", "fair"])
          .describe("of a service; also reorders queued requests. `shed.newestFirst` applies only with fifo"),
        maxInFlight: wholeNumber(1).describe("of a service"),
        queueTimeout: distribution.describe("of a service; also applies to queued requests"),
        rateLimit: rateLimit.describe("rate limit of a service or balancer"),
      })
      .partial()
      .describe("the new settings: `{ policy: { timeout: 1s } }`, `{ room: 40 }`"),
  }),
  load: z.strictObject({
    ...when,
    load: selector.describe("clients whose load changes"),
    to: rate.describe("operations that they begin together in a time"),
    ramp: duration
      .prefault("0")
      .describe("time in which the load changes, in a straight line; at once unless given"),
    for: span,
  }),
  operation: z.strictObject({
    ...when,
    operation: name.describe("the client that issues it, at once, beside its other operations"),
    do: operationOf(known).describe(
      "the operation: { read: x }, { write: [x, 7] }, { cas: [x, 7, 9] } or { delete: x }; best with a value that no other operation writes",
    ),
  }),
  reseed: z.strictObject({
    ...when,
    reseed: z
      .union([z.string().min(1).max(64), z.number().transform(String)])
      .describe("seed from which all is drawn from here on, apart from the plan of faults itself"),
  }),
  "drop-message": z.strictObject({
    ...when,
    "drop-message": nodes.describe(
      "link of a message on its way, as [from, to], which is dropped where it would have arrived",
    ),
    ...message,
  }),
  "delay-message": z.strictObject({
    ...when,
    "delay-message": nodes.describe("link of a message on its way, as [from, to], which arrives later"),
    by: positiveDuration.describe("the further delay"),
    ...message,
  }),
  deliver: z.strictObject({
    ...when,
    deliver: nodes.describe("link of a message under way, as [from, to], which arrives at once"),
    type: message.type,
    nth: wholeNumber(1).optional().describe("its place among those, from the oldest; 1 unless given"),
    copy: z.boolean().default(false).describe("true: the message stays under way and may arrive again"),
  }),
  "fire-timer": z.strictObject({
    ...when,
    "fire-timer": selector.describe("nodes whose timer fires immediately"),
    timer: z.string().min(1).describe("the timer, by the program's name for it"),
    key: wholeNumber(0).default(0).describe("number of the timer, where a program runs several of one name"),
  }),
  sync: z.strictObject({
    ...when,
    sync: selector.describe("nodes whose oldest sync under way completes at once"),
  }),
});

/** One entry of `faults`, given the workloads whose operations it can name. */
export const faultEntryFor = (known: typeof workloads) => keyedUnion("a fault", faultForms(known));
export type FaultEntry = z.output<ReturnType<typeof faultEntryFor>>;

export const NEMESIS_KINDS = [
  "crash",
  "crash-leader",
  "pause",
  "pause-leader",
  "isolate",
  "isolate-leader",
  "partition",
  "bridge",
  "majority-ring",
  "cut",
  "slow-link",
  "packet-loss",
  "duplicate",
  "reorder",
  "clock-step",
  "clock-drift",
  "disk-stall",
  "slow-node",
] as const;

export type NemesisKind = (typeof NEMESIS_KINDS)[number];

/** Draws faults from the seed. */
export const nemesisSchema = z
  .strictObject({
    kinds: z
      .array(z.enum(NEMESIS_KINDS))
      .min(1)
      .default(["crash", "pause", "partition", "cut", "slow-link", "packet-loss"])
      .describe("kinds of fault, each equally likely; see faults.md for their targets and sizes"),
    every: distribution
      .prefault("exponential(2s)")
      .describe("time from one fault to the next; on average at most 10,000 faults a run"),
    for: distribution.prefault("exponential(1s)").describe("duration of a fault"),
    from: duration.prefault("0").describe("start time; the first fault follows after one `every`"),
    until: duration
      .optional()
      .describe(
        "end time; applies `heal: all`, `resume: all` and `restart: all`, which also affect `faults` and nodes that are `down`. Clock steps remain",
      ),
    quietPeriod: duration
      .optional()
      .describe("instead of `until`: time without faults before the end of the run; 5s unless given"),
  })
  .refine((nemesis) => nemesis.until === undefined || nemesis.quietPeriod === undefined, {
    message: "until and quiet both set the end; give one of them",
    path: ["quietPeriod"],
  });
export type Nemesis = z.output<typeof nemesisSchema>;
