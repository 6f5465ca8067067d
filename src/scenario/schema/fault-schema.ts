import * as z from "zod";
import { formatWordList, withoutKeys } from "../../base/index.ts";
import {
  distribution,
  duration,
  identifier,
  keyedUnion,
  positiveDuration,
  probability,
  rate,
  signedDuration,
  wholeNumber,
  type ProgramEntry,
} from "../../runtime/index.ts";
import type { ACTIONS } from "../../controllers/index.ts";
import { callPolicy, recordsSchema, rateLimitSchema, routesSchema } from "../../rpc/index.ts";
import type { RESHARD } from "../../services/index.ts";
import { name, type workloads } from "../../workloads/index.ts";

/** The kinds of faults that `heal` ends, by its keyword. `nodes` is not a keyword: only `all` ends those. */
export const HEALED_FAULTS = {
  partitions: ["partition", "isolate", "cut"],
  links: ["slow-link", "packet-loss", "duplicate", "reorder"],
  nodes: ["slow-node", "clock-drift", "disk-stall", "disk-slow", "disk-lose-writes"],
};

const listHealed = (group: keyof typeof HEALED_FAULTS): string =>
  formatWordList(HEALED_FAULTS[group].map((kind) => `\`${kind}\``));

/** Lets unknown keys pass for a later check, without adding them to the type. */
function acceptsOtherKeys<T extends z.ZodObject>(schema: T): T {
  return schema.catchall(z.unknown()) as unknown as T;
}

/** A single selector, such as `n1`, `leader`, `store` or `store.leader`. */
const singleSelector = z
  .string()
  .regex(
    /^[A-Za-z][A-Za-z0-9_-]{0,63}((\.zone)?\.[A-Za-z][A-Za-z0-9_-]{0,63})?$/,
    "expected a node name, leader, follower, followers, random, all, a system, or a system's role such as store.leader",
  )
  .meta({ title: "a name", forms: ["n1", "leader", "store.leader"] });

/** A node name or selector keyword (`leader`, `random`, `all`, …), or a list of them. */
const selector = z
  .union([singleSelector, z.array(singleSelector).min(1)])
  .transform((nodes) => (typeof nodes === "string" ? [nodes] : nodes))
  .describe(
    "A node, a region, `leader`, `follower`, `followers`, `random`, `all`, or a list of these. With `services`, also a system or one of its roles, such as `store.leader`, or a version or zone of a replica set, such as `shop.v2`, `zone.a` or `shop.zone.a`.",
  );

/** Parses a clock drift such as `200ppm` or `-0.1%` into parts per million. A clock must not stop or run backward. */
export const drift = z
  .unknown()
  .transform((value, context): number => {
    const match = /^([+-]?\d*\.?\d+)\s*(ppm|%)$/.exec(typeof value === "string" ? value.trim() : "");
    const ppm = match === null ? Number.NaN : Number(match[1]) * (match[2] === "%" ? 10_000 : 1);
    if (ppm > -1_000_000 && ppm <= 1_000_000_000) return ppm;
    const params = { found: JSON.stringify(value), accepted: ["200ppm", "-200ppm", "0.1%"] };
    context.addIssue({
      code: "custom",
      message: `${JSON.stringify(value)} is not a valid clock drift rate`,
      params,
    });
    return z.NEVER;
  })
  .meta({ type: "string", title: "a drift", forms: ["200ppm", "-200ppm", "0.1%"] })
  .describe("Clock drift relative to true time.");

const connections = z
  .enum(["dialed", "new", "established"])
  .optional()
  .describe(
    "Limits the fault to some connections, in both directions: those that the first nodes dial to the second (`dialed`), those that they dial from now on (`new`), or those that are open now (`established`). Requires `network.connections`.",
  );

const timingFields = {
  at: distribution.describe(
    "Time of the fault, from the start of the run. A distribution is sampled once, using the seed.",
  ),
  every: positiveDuration.optional().describe("Interval at which the fault repeats."),
  until: duration
    .optional()
    .describe("With `every`, the time at which repetitions stop (exclusive). Default: the end of the run."),
  disabled: z.boolean().default(false).describe("Whether the fault stays in the plan without taking effect."),
  label: z
    .string()
    .min(1)
    .max(36)
    .optional()
    .describe(
      "Name of the fault in charts, on the timeline and in the recovery verdict. Default: derived from the fault.",
    ),
};
const span = duration.optional().describe("Duration after which the fault ends automatically.");

const pair = z
  .union([z.tuple([selector, selector]), z.strictObject({ from: selector, to: selector })])
  .transform((ends) => (Array.isArray(ends) ? { from: ends[0], to: ends[1] } : ends));
const directed = pair.describe("Directed link, as `[from, to]`.");
const links = z
  .union([z.literal("all").transform(() => ({ from: ["all"], to: ["all"] })), pair])
  .describe("Directed link, as `[from, to]`, or `all` for all links between replicas.");

const factor = z.number().positive().max(1_000_000);

const nodes = z
  .union([z.tuple([name, name]), z.strictObject({ from: name, to: name })])
  .transform((ends) =>
    Array.isArray(ends) ? { from: [ends[0]], to: [ends[1]] } : { from: [ends.from], to: [ends.to] },
  );

/** Identifies an in-flight message on a link by its send time. */
const message = {
  sent: duration.describe(
    "Time at which the message was sent, exact to the microsecond. Must be before the fault.",
  ),
  type: z.string().min(1).optional().describe("Message type to match."),
  nth: wholeNumber(1)
    .optional()
    .describe("Position among the messages sent at that time, starting at 1. Default: all of them."),
};

/**
 * Returns the schema of a client operation. An operation that several workloads define accepts the syntax of any of
 * them.
 */
export function operationSchemaFor(known: typeof workloads) {
  const inputs = new Map<string, Set<z.core.SomeType>>();
  for (const [f, { shape }] of known.flatMap(({ operations }) => Object.entries(operations)))
    inputs.set(f, (inputs.get(f) ?? new Set()).add(shape[f]));
  const forms = Array.from(inputs, ([f, [first, ...others]]) => [
    f,
    z.strictObject({ [f]: others.length === 0 ? first! : z.union([first!, ...others]) }),
  ]);
  return keyedUnion("an operation", Object.fromEntries(forms) as Readonly<Record<string, z.ZodObject>>);
}

/** The schema of each fault kind, by its action key. Keep in sync with the runtime's `Fault`. */
const faultForms = (known: typeof workloads) => ({
  crash: z.strictObject({
    ...timingFields,
    crash: selector.describe("Nodes to crash. They lose their volatile state and unsynced writes."),
    for: span,
  }),
  restart: z.strictObject({
    ...timingFields,
    restart: selector.describe("Nodes to restart from their disks."),
  }),
  pause: z.strictObject({
    ...timingFields,
    pause: selector.describe(
      "Nodes to pause, as in a garbage collection. They keep their state, but their work makes no progress. An open-loop client skips the arrivals during the pause.",
    ),
    for: span,
    trial: z
      .boolean()
      .optional()
      .describe(
        "Marks the pause that Test recovery added in the editor, which replaces or removes it. The run is the same without it.",
      ),
  }),
  resume: z.strictObject({
    ...timingFields,
    resume: selector.describe(
      "Paused nodes to resume. Their work continues where it stopped, and pending events run in order.",
    ),
  }),
  isolate: z.strictObject({
    ...timingFields,
    isolate: selector.describe("Nodes to isolate. Each is disconnected from all other replicas."),
    for: span,
  }),
  partition: z.strictObject({
    ...timingFields,
    partition: z
      .union([z.enum(["bridge", "majority-ring"]), z.array(selector).min(2)])
      .describe(
        "Groups that cannot reach each other, or `bridge` or `majority-ring`. In a group, `rest` stands for all other replicas.",
      ),
    for: span,
  }),
  cut: z.strictObject({ ...timingFields, cut: directed, connections, for: span }),
  heal: z.strictObject({
    ...timingFields,
    heal: z
      .enum(["all", "partitions", "links"])
      .describe(
        `Faults to end. \`partitions\` ends ${listHealed("partitions")}. \`links\` ends ${listHealed("links")}. \`all\` ends both sets, as well as ${listHealed("nodes")}.`,
      ),
  }),
  "slow-link": z.strictObject({
    ...timingFields,
    "slow-link": links,
    factor: factor.default(1).describe("Multiplier for the link latency."),
    add: duration.prefault("0").describe("Delay added to the link latency."),
    for: span,
  }),
  "packet-loss": z.strictObject({
    ...timingFields,
    "packet-loss": links,
    probability: probability.describe("Probability that a message is dropped."),
    connections,
    for: span,
  }),
  duplicate: z.strictObject({
    ...timingFields,
    duplicate: links,
    probability: probability.describe("Probability that a message is duplicated."),
    for: span,
  }),
  reorder: z.strictObject({
    ...timingFields,
    reorder: links,
    probability: probability.describe("Probability that a message is reordered."),
    for: span,
  }),
  "clock-step": z.strictObject({
    ...timingFields,
    "clock-step": selector.describe(
      "Nodes whose wall clock jumps. Services and clients do not read the wall clock.",
    ),
    by: signedDuration.describe("Size of the jump. A negative value sets the clock back."),
  }),
  "clock-drift": z.strictObject({
    ...timingFields,
    "clock-drift": selector.describe(
      "Nodes whose wall clock drifts. Timers set during the fault drift too. Services and clients are not affected.",
    ),
    by: drift,
    for: span,
  }),
  "disk-stall": z.strictObject({
    ...timingFields,
    "disk-stall": selector.describe("Nodes whose fsyncs do not complete during the stall."),
    for: span,
  }),
  "disk-slow": z.strictObject({
    ...timingFields,
    "disk-slow": selector.describe("Nodes whose fsyncs take longer, starting with the next one."),
    factor: factor.default(1).describe("Multiplier for the fsync latency."),
    add: duration.prefault("0").describe("Delay added to each fsync."),
    for: span,
  }),
  "disk-lose-writes": z.strictObject({
    ...timingFields,
    "disk-lose-writes": selector.describe(
      "Nodes whose disks acknowledge fsyncs but lose those writes if the node crashes before the fault ends.",
    ),
    for: span,
  }),
  "slow-node": z.strictObject({
    ...timingFields,
    "slow-node": selector.describe("Nodes whose CPU is slowed down."),
    factor: factor
      .default(1)
      .describe(
        "Multiplier for the service time and the CPU time of each event, including work that is queued or in progress. Also scales `interval` and `duration` of a service's `pauses`.",
      ),
    add: duration.prefault("0").describe("CPU time added to each event."),
    for: span,
  }),
  admin: z.strictObject({
    ...timingFields,
    admin: selector.describe("The node that receives an operator command."),
    command: z.string().min(1).describe("Name of the command, as defined by the program."),
    target: selector
      .optional()
      .describe(
        "Nodes that the command applies to: any number for `drain`, `ready`, `replay` and `set-voters`, and one for other commands that take a node, such as `transfer-leadership`, `add-voter`, `switchover`, `replicaof` and `reload`.",
      ),
  }),
  reconfigure: z.strictObject({
    ...timingFields,
    reconfigure: selector.describe("Clients, systems or nodes whose settings change at run time."),
    to: acceptsOtherKeys(
      z
        .strictObject({
          policy: callPolicy.describe(
            "New call policy of a service or cache, or of clients that already have one. It replaces the whole policy and resets its state. Omitted settings return to their defaults.",
          ),
          concurrency: wholeNumber(1, 100_000).describe(
            "New concurrency of a service. Requests in service finish first.",
          ),
          serviceTime: distribution.describe(
            "New service time of a service, cache, load balancer or registry. Applies to requests that start later.",
          ),
          errorRate: probability.describe("New error rate of a service."),
          poolSize: wholeNumber(1, 100_000).describe("New `poolSize` of a pooler."),
          reservePoolSize: wholeNumber(0, 100_000).describe("New `reservePoolSize` of a pooler."),
          queryTimeout: positiveDuration.describe(
            "New `queryTimeout` of a pooler. Requests in flight keep theirs.",
          ),
          connectBackoff: positiveDuration.describe("New `connectBackoff` of a pooler."),
          synchronous: z
            .union([z.boolean(), z.literal("strict")])
            .describe("New `synchronous` of a failover manager. Each agent applies it in its next loop."),
          replication: acceptsOtherKeys(
            z
              .strictObject({
                acks: z
                  .union([z.literal("all"), z.literal(1)], "`all` or 1 is expected here")
                  .describe("New `acks` of the producers."),
                minInSyncReplicas: wholeNumber(1, 15).describe("New `minInSyncReplicas` of the topic."),
                uncleanLeaderElection: z.boolean().describe("New `uncleanLeaderElection` of the topic."),
              })
              .partial(),
          )
            .or(z.string())
            .describe(
              "New replication settings of a stream, of which omitted keys keep their values, or the new `replication` of a `multi-leader` store.",
            ),
          pointInTime: positiveDuration.describe("New `pointInTime` of a backup repository."),
          records: recordsSchema.describe("New records of a registry, for all of its names."),
          ttl: duration.describe(
            "New TTL of a registry's answers or a cache's entries. Those that are already cached keep theirs.",
          ),
          negativeTtl: duration.describe("New TTL of the negative answers of a registry or cache."),
          queueDiscipline: z
            .enum(["fifo", "lifo", "priority", "fair"])
            .describe(
              "New queue discipline of a service. Also reorders queued requests. `loadShedding.adaptiveLifo` applies only with `fifo`.",
            ),
          maxInFlight: wholeNumber(1).describe(
            "New fixed limit on the running plus queued requests of a service.",
          ),
          queueSize: wholeNumber(0).describe(
            "New limit on the queued requests of a service. Requests that are already queued stay queued.",
          ),
          queueTimeout: distribution.describe(
            "New queue timeout of a service. Also applies to requests that are already queued.",
          ),
          rateLimit: rateLimitSchema.describe("New rate limit of a service or load balancer."),
          flags: z
            .record(identifier, probability)
            .describe("New percentages of a service's feature flags. All of its flags must be listed."),
          routes: routesSchema.describe(
            "New route table of a load balancer. It can name only systems that the initial table names, so list a standby there with a share of 0%.",
          ),
        })
        .partial(),
    ).describe(
      "New settings, such as `{ policy: { timeout: 1s } }` or `{ maxInFlight: 40 }`. Other options of the target's program require `restartNodes`.",
    ),
    restartNodes: z
      .boolean()
      .optional()
      .describe(
        "Whether to restart the nodes with the new settings, as a crash without downtime does. A node that is down gets them when it starts.",
      ),
  }),
  load: z.strictObject({
    ...timingFields,
    load: selector.describe("Clients whose request rate changes."),
    to: rate.describe("New total request rate of these clients."),
    ramp: duration
      .prefault("0")
      .describe("Duration over which the rate changes linearly. Default: 0 (immediately)."),
    for: span,
  }),
  operation: z.strictObject({
    ...timingFields,
    operation: name.describe(
      "The client that issues the operation immediately, in addition to its other operations.",
    ),
    do: operationSchemaFor(known).describe(
      "The operation: `{ read: x }`, `{ write: [x, 7] }`, `{ cas: [x, 7, 9] }` or `{ delete: x }`. Prefer a value that no other operation writes.",
    ),
  }),
  reseed: z.strictObject({
    ...timingFields,
    reseed: z
      .union([z.string().min(1).max(64), z.number().transform(String)])
      .describe("Seed for all later random draws. The fault plan is not affected."),
  }),
  "drop-message": z.strictObject({
    ...timingFields,
    "drop-message": nodes.describe(
      "Link of the in-flight message to drop, as `[from, to]`. The message is dropped when it would have arrived.",
    ),
    ...message,
  }),
  "delay-message": z.strictObject({
    ...timingFields,
    "delay-message": nodes.describe("Link of the in-flight message to delay, as `[from, to]`."),
    by: positiveDuration.describe("Additional delay."),
    ...message,
  }),
  deliver: z.strictObject({
    ...timingFields,
    deliver: nodes.describe("Link of the in-flight message to deliver immediately, as `[from, to]`."),
    type: message.type,
    nth: wholeNumber(1)
      .optional()
      .describe("Position among the matching in-flight messages, oldest first. Default: 1."),
    copy: z
      .boolean()
      .default(false)
      .describe("Whether to deliver a copy, so that the message stays in flight and can be delivered again."),
  }),
  "fire-timer": z.strictObject({
    ...timingFields,
    "fire-timer": selector.describe("Nodes whose timer fires immediately."),
    timer: z.string().min(1).describe("Name of the timer, as defined by the program."),
    key: wholeNumber(0)
      .default(0)
      .describe("Key of the timer, if the program runs several timers with the same name."),
  }),
  sync: z.strictObject({
    ...timingFields,
    sync: selector.describe("Nodes whose oldest pending fsync completes immediately."),
  }),
});

type ActionForm<Shape extends z.ZodRawShape> = z.ZodObject<typeof timingFields & Shape, z.core.$strict>;
type Actions = typeof ACTIONS & { reshard: typeof RESHARD };
type ActionForms = { [kind in keyof Actions]: ActionForm<Actions[kind]> };

/** The kinds of fault that need an exact message, event or time, so that a rule cannot use them. */
const SCHEDULED_ONLY = [
  "operation",
  "reseed",
  "drop-message",
  "delay-message",
  "deliver",
  "fire-timer",
  "sync",
];

/**
 * Returns the schemas of a `faults` entry and of a step of a rule. Both can use a controller's actions, and the former
 * can use the given workloads' operations.
 */
export function faultSchemasFor(
  known: typeof workloads,
  actions: NonNullable<ProgramEntry["manages"]>["actions"] = {},
) {
  const controlled = Object.entries(actions).map(([kind, shape]) => [
    kind,
    z.strictObject({ ...timingFields, ...shape }),
  ]);
  const forms = { ...faultForms(known), ...(Object.fromEntries(controlled) as ActionForms) };
  const faultEntry = keyedUnion("a fault", forms);
  const ruleStep = (): z.ZodType<z.output<typeof faultEntry> | { readonly wait: number }, object> => {
    const untimed = Object.entries(withoutKeys(forms, SCHEDULED_ONLY) as Record<string, z.ZodObject>).map(
      ([kind, { shape }]) => [
        kind,
        z.strictObject(withoutKeys(shape, [...Object.keys(timingFields), "trial"])),
      ],
    );
    const wait = z.strictObject({ wait: positiveDuration.describe("Time until the next action.") });
    return keyedUnion("an action", { ...Object.fromEntries(untimed), wait }) as never;
  };
  return { faultEntry, ruleStep };
}
export type FaultEntry = z.output<ReturnType<typeof faultSchemasFor>["faultEntry"]>;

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

/** The `nemesis` section, which generates random faults from the seed. */
export const nemesisSchema = z
  .strictObject({
    kinds: z
      .array(z.enum(NEMESIS_KINDS))
      .min(1)
      .default(["crash", "pause", "partition", "cut", "slow-link", "packet-loss"])
      .describe(
        "Fault kinds, chosen with equal probability. See faults.md for their targets and magnitudes.",
      ),
    every: distribution
      .prefault("exponential(2s)")
      .describe("Interval between faults. The expected number of faults per run must not exceed 10,000."),
    for: distribution.prefault("exponential(1s)").describe("Duration of each fault."),
    from: duration.prefault("0").describe("Start time. The first fault occurs one `every` interval later."),
    until: duration
      .optional()
      .describe(
        "End time. The nemesis then applies `heal: all`, `resume: all` and `restart: all`, which also affect `faults` and nodes that are `initiallyDown`. Clock steps are not undone.",
      ),
    quietPeriod: duration
      .optional()
      .describe("Fault-free period before the end of the run, as an alternative to `until`. Default: 5s."),
  })
  .refine((nemesis) => nemesis.until === undefined || nemesis.quietPeriod === undefined, {
    message: "until and quietPeriod both set the end time; use only one of them",
    path: ["quietPeriod"],
  });
export type Nemesis = z.output<typeof nemesisSchema>;
