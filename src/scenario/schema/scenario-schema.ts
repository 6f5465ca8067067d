import * as z from "zod";
import { discoverySchema } from "../../rpc/index.ts";
import { assert, MAX_SEED_LENGTH, validateSeed, withoutKeys } from "../../base/index.ts";
import {
  bandwidth,
  bytes,
  distribution,
  duration,
  keyedUnion,
  messageSize,
  positiveDistribution,
  positiveDuration,
  probability,
  signedDuration,
  target,
  wholeNumber,
} from "../../runtime/index.ts";
import { MAX_CLIENT_NODES, MAX_CLIENTS, NAME, name, type WorkloadKind } from "../../workloads/index.ts";
import { loadedWorkloads } from "../compile/workload.ts";
import { CONTROLLER_PROGRAM, RULE_PROGRAM, type ruleSchema } from "../../controllers/index.ts";
import { figureSchema } from "../figure/figure-schema.ts";
import { drift, faultSchemasFor, nemesisSchema } from "./fault-schema.ts";
import { programs, schemaSupport, serviceSupport, storageSupport, transportSupport } from "../programs.ts";
import { DEFAULT_PROGRAM, ROUTER_PROGRAM } from "../../services/index.ts";

/** The maximum number of replicas, and of client nodes. Both together must fit the kernel's 16-bit node IDs. */
export const MAX_NODES = 30_000;

/** The maximum number of replicas of a protocol. Each keeps state about every other, so memory use is quadratic. */
const MAX_PROTOCOL_NODES = 2_000;

const names = z.array(name).min(1).max(MAX_NODES);
/** Applies the node limit to the total of all systems, or of all client groups. */
function checkTotalNodes(groups: Readonly<Record<string, unknown>>, ctx: z.RefinementCtx): void {
  const sum = Object.values(groups).reduce<number>((all, group) => {
    // A system or client group that already failed validation may be only partially parsed, so `count` and `nodes` may
    // both be missing.
    const { count, nodes = count ?? 0 } = group as Partial<
      Record<"count" | "nodes", number | readonly string[]>
    >;
    if (typeof count === "number" && count > MAX_CLIENT_NODES) return all + 1;
    return all + (typeof nodes === "number" ? nodes : nodes.length);
  }, 0);
  if (sum <= MAX_NODES) return;
  const params = { found: String(sum), accepted: [`at most ${MAX_NODES} in total`] };
  ctx.addIssue({
    code: "custom",
    message: `this section defines ${sum} nodes in total, which is too many`,
    params,
  });
}

const messageKind = z.string().regex(NAME, "a message type must be a valid name");

const link = {
  latency: distribution.describe("One-way message latency."),
  latencyByMessage: z
    .record(messageKind, distribution)
    .describe("Latency by message type, such as `AppendEntries`. Takes precedence over any `latency`."),
  loss: probability.describe("Probability that a message is lost."),
  duplicate: probability.describe("Probability that a message is delivered twice."),
  reorder: probability.describe(
    "Probability that a message is delayed by `reorderDelay`, so that later messages overtake it. With `fifo` or `connections`, they wait for it instead.",
  ),
  reorderDelay: distribution.describe("Additional delay of a reordered message."),
  fifo: z.boolean().describe("Whether messages arrive in order, as on a single TCP connection."),
  bandwidth: bandwidth.describe(
    "Bandwidth from one node to another, not shared with other pairs. See [Message sizes](cost.md#message-sizes). Default: unlimited.",
  ),
  buffer: bytes.describe(
    "Size of the send buffer, including the message being transmitted. A message that does not fit is dropped.",
  ),
};
const linkOverrides = z.strictObject(link).partial().shape;

/** The events of these timers do not count toward a run's limits, so their rate must be bounded. */
const periodicInterval = duration.refine((us) => us >= 100_000, "the duration must be at least 100ms");

/**
 * The `connections` setting. It is separate from `link` because connections are bidirectional, so a directed link
 * cannot configure them.
 */
const connectionsField = () => ({
  connections: z
    .strictObject({
      timeout: positiveDuration
        .prefault("15s")
        .describe(
          "Duration after which a process closes a connection if nothing that it sent has been acknowledged.",
        ),
      retransmitTimeout: positiveDuration
        .prefault("200ms")
        .describe("Delay before a lost message is retransmitted. Doubles with each retransmission."),
      receiveBuffer: bytes
        .optional()
        .describe(
          "Limit on the data that the receiving process has not yet read. Further messages wait in the sending process. Default: unlimited.",
        ),
      keepalive: z
        .strictObject({
          interval: periodicInterval.describe("Time between pings."),
          timeout: positiveDuration
            .prefault("20s")
            .describe("Time to wait for the reply before closing the connection."),
        })
        .optional()
        .describe("Pings with which both ends detect a half-open connection."),
      maxAge: periodicInterval
        .optional()
        .describe(
          "Age at which the dialer replaces a connection. Messages are lost only if the connection is blocked.",
        ),
      idleTimeout: positiveDuration
        .optional()
        .describe("Time without a message after which the dialed process closes a connection."),
      closeOnTimeout: z
        .boolean()
        .optional()
        .describe(
          "Whether a caller closes a connection when a request on it times out, as in HTTP/1.1. By default it stays open, as in HTTP/2.",
        ),
      // Until these keys are loaded, they are unknown. The web app then loads all programs, and tries again.
      ...(transportSupport?.transportFields as NonNullable<typeof transportSupport>["transportFields"]),
    })
    .optional()
    .describe(
      "TCP-like connections: messages arrive in order, and lost messages are retransmitted. A crashed process refuses connections, and a paused one does not respond. Without this key, each message is sent independently.",
    ),
});
type ConnectionsField = ReturnType<typeof connectionsField>;

const linkEndName = z
  .string()
  .regex(/^[A-Za-z][\w-]{0,63}((\.zone)?\.[A-Za-z][\w-]{0,63})?$/, "expected a name, such as n1 or zone.a")
  .meta({ title: "a name", forms: ["n1", "zone.a"] });
const linkEnd = z
  .union([linkEndName, z.array(linkEndName).min(1)])
  .transform((value) => (typeof value === "string" ? [value] : value));
const linkEnds =
  "nodes, regions, versions or zones of replica sets (`shop.v2`, `zone.a`), `replicas`, `clients` or `all` (replicas and clients)";
const linkForms = (connections: ConnectionsField) => ({
  from: z.strictObject({
    from: linkEnd.describe(`The sending end of the links: ${linkEnds}.`),
    to: linkEnd.describe(`The receiving end of the links: ${linkEnds}.`),
    ...linkOverrides,
  }),
  between: z.strictObject({
    between: z
      .tuple([linkEnd, linkEnd])
      .describe(`The two ends of the links, in both directions: ${linkEnds}.`),
    ...linkOverrides,
    ...connections,
  }),
  within: z.strictObject({
    within: linkEnd.describe(`The set whose internal links are configured: ${linkEnds}.`),
    ...linkOverrides,
    ...connections,
  }),
});

const networkSchema = (connections: ConnectionsField) =>
  z.strictObject({
    ...link,
    latency: link.latency.prefault("1ms"),
    latencyByMessage: link.latencyByMessage.optional(),
    loss: link.loss.prefault(0),
    duplicate: link.duplicate.prefault(0),
    reorder: link.reorder.prefault(0),
    reorderDelay: link.reorderDelay.prefault("exponential(10ms)"),
    fifo: link.fifo.default(false),
    bandwidth: link.bandwidth.optional(),
    buffer: link.buffer.optional(),
    ...connections,
    clients: z
      .strictObject({ ...linkOverrides, ...connections })
      .optional()
      .describe("Overrides for the links between clients and replicas."),
    regions: z
      .record(name, names)
      .default({})
      .describe(
        "Named groups of nodes. A region can be used wherever several nodes can be named: in links, faults, metrics, `initiallyDown`, `clocks`, `cpuPerEvent`, `nodeOptions`, `weights` and `overrides`. In a region, a system or client group stands for all of its nodes.",
      ),
    links: z
      .array(keyedUnion("a link", linkForms(connections)))
      .default([])
      .describe("Overrides for specific links. Later entries take precedence."),
  });

const countOrNames = z.union([wholeNumber(1, MAX_NODES), names]);

const exponentialByDefault = positiveDistribution.transform((time): typeof time =>
  time.kind === "constant" ? { kind: "exponential", meanUs: time.us } : time,
);

const commonCluster = {
  nodes: z
    .union([wholeNumber(1, MAX_PROTOCOL_NODES), z.array(name).min(1).max(MAX_PROTOCOL_NODES)])
    .prefault(3)
    .describe("Number of replicas, named n1 to nN, or a list of their names."),
  nodeOptions: z
    .record(name, z.record(z.string(), z.unknown()))
    .default({})
    .describe("Program options overridden per node."),
  initiallyDown: z
    .union([wholeNumber(0), z.array(name).max(MAX_NODES)])
    .prefault(0)
    .describe(
      "Spare replicas that are down until a `restart` fault starts them: either a count, which selects the last replicas, or a list of names.",
    ),
  disk: z
    .strictObject({
      fsyncLatency: distribution.prefault("0").describe("Latency of an fsync."),
      flushInterval: positiveDuration
        .optional()
        .describe(
          "Enables lazy fsync: fsyncs are acknowledged, but data reaches the disk only at this interval, one node after another. A crash loses unflushed writes. An fsync with its own latency setting, such as `voteSync`, is flushed immediately.",
        ),
      iops: wholeNumber(1).optional().describe("Operations per second. Default: unlimited."),
      bandwidth: bandwidth.optional().describe("Shared by reads and writes. Default: unlimited."),
      readLatency: distribution
        .optional()
        .describe("Latency of a page read, in addition to its time in the queue."),
      size: bytes
        .optional()
        .describe("Capacity of each disk, for `storage` and `prices.storageGBMonth`. Default: unlimited."),
    })
    .refine(
      ({ iops, bandwidth: limit }) => storageSupport !== undefined || (iops ?? limit) === undefined,
      "the disk model is not loaded",
    )
    .prefault({})
    .describe("Disk settings for the nodes."),
  valueSize: messageSize
    .optional()
    .describe(
      "For a store, cache, queue, stream or push server: the size of one value in a write, in the response to a read and in replication. See [Message sizes](cost.md#message-sizes).",
    ),
  clocks: z
    .record(
      name,
      z.strictObject({
        offset: signedDuration.prefault("0").describe("Amount by which the clock is ahead of true time."),
        drift: drift.prefault("0ppm"),
      }),
    )
    .default({})
    .describe("Clock offset and drift, by node."),
  cpuPerEvent: z
    .union([duration, z.record(name, duration)])
    .prefault("0")
    .describe("CPU time to process one event, either for all nodes or by node."),
  failures: z
    .strictObject({
      mtbf: exponentialByDefault.describe("Time from a node's start or repair to its next failure."),
      mttr: exponentialByDefault.describe("Time to repair a node."),
      until: positiveDuration.optional().describe("Time after which no node fails."),
    })
    .optional()
    .describe(
      "Random crashes, independent for each node. A plain duration is the mean of an exponential distribution.",
    ),
};

type ClusterForms = [ReturnType<typeof clusterForm>];

/** The registries that a scenario can refer to. */
interface Registries extends ReturnType<typeof faultSchemasFor> {
  readonly programs: typeof programs;
  readonly workloads: readonly WorkloadKind[];
}

function clusterForm([program, { options }]: [string, Registries["programs"][string]]) {
  return z.strictObject({
    program: z.literal(program),
    ...commonCluster,
    storage: onceLoaded(storageSupport?.storageSchema)
      .optional()
      .describe(
        "The [storage engine](storage.md) of a store: `engine` is `btree`, `lsm` or `hash`. Default: records cost no I/O apart from the log.",
      ),
    options: (options as z.ZodType<unknown, object>).prefault({}).describe("Program options."),
  });
}

/**
 * Returns the schema of a `services` entry whose program options are written directly in the entry, as in
 * `{ replicas: 3, concurrency: 4 }`, instead of under an `options` key.
 */
function serviceForm(
  [program, { options, isManageable }]: [string, Registries["programs"][string]],
  known: Registries["programs"],
) {
  const managed =
    (isManageable && (known[CONTROLLER_PROGRAM]?.options as z.ZodObject | undefined)?.shape) || {};
  const { nodes: _, ...common } = commonCluster;
  const literal = z.literal(program);
  return z
    .strictObject({
      program: program === DEFAULT_PROGRAM ? literal.optional() : literal,
      replicas: countOrNames
        .prefault(1)
        .describe(
          "Number of nodes, or a list of their names. Counted nodes are named after the system, such as orders1 to ordersN.",
        ),
      ...(options as z.ZodObject).shape,
      ...common,
      ...managed,
      ...shardsKey(known),
    })
    .transform((form) => {
      const {
        program: _program,
        replicas,
        nodeOptions,
        initiallyDown,
        disk,
        clocks,
        cpuPerEvent,
        failures,
        valueSize,
        shards,
        ...own
      } = form as typeof form & { readonly shards?: unknown };
      const keys = Object.keys(own).filter((key) => key in managed);
      return {
        program,
        nodes: replicas,
        nodeOptions,
        initiallyDown,
        disk,
        clocks,
        cpuPerEvent,
        ...(failures && { failures }),
        ...(valueSize !== undefined && { valueSize }),
        ...(shards !== undefined && { shards }),
        options: withoutKeys(own, keys),
        ...(keys.length > 0 && {
          managedBy: Object.fromEntries(keys.map((key) => [key, (own as Record<string, unknown>)[key]])),
        }),
      };
    });
}

/**
 * Returns the schema of a `services` entry. The options of a service, load balancer, cache, queue or stream are written
 * directly in the entry. Those of a store are nested under `options`, as in the top-level `cluster` section.
 */
function systemSchemaFor({ programs: known }: Registries) {
  const forms = nameable(known).map((entry) =>
    entry[1].isFlat === true ? serviceForm(entry, known) : clusterForm(entry).extend(shardsKey(known)),
  );
  return z.discriminatedUnion("program", forms as ClusterForms);
}

/** Returns the `shards` key of a `services` entry, which the router defines. */
function shardsKey(known: Registries["programs"]): object {
  const shards = known[ROUTER_PROGRAM]?.options
    .optional()
    .describe(
      "Repeats the system once for each shard, behind a router. In faults and metrics, the system's name selects all shards.",
    );
  return shards === undefined ? {} : { shards };
}

/** Returns the programs that a scenario can name. */
export function nameable(known: Registries["programs"]): [string, Registries["programs"][string]][] {
  return Object.entries(known).filter(
    ([, { program, repeats, isImplicit }]) =>
      program.display.kind !== "controller" && repeats === undefined && isImplicit !== true,
  );
}

/** Every request is compared with the conditions of all rules. */
const MAX_RULES = 100;

function rulesSchemaFor({ programs: known, ruleStep }: Registries) {
  const rule = known[RULE_PROGRAM]?.options as typeof ruleSchema | undefined;
  const rules = (own: typeof ruleSchema) => {
    const step = ruleStep();
    const steps = z
      .union([step, z.array(step).min(1)])
      .transform((value) => [value].flat())
      .describe(
        "An action or a list of actions. Each is written like a fault without a time, or is `{ wait: 1min }`.",
      );
    return z
      .record(name, own.extend({ do: steps }))
      .refine(
        (all) => Object.keys(all).length <= MAX_RULES,
        `a scenario can have at most ${MAX_RULES} rules`,
      );
  };
  return onceLoaded(rule && rules(rule));
}

/** Rejects every value until a schema has been loaded. The web app then loads the remaining programs, and tries again. */
function onceLoaded<Schema extends z.ZodType>(schema: Schema | undefined): Schema {
  return schema ?? (z.never() as unknown as Schema);
}

function clusterSchemaFor(known: Registries) {
  return z.discriminatedUnion("program", nameable(known.programs).map(clusterForm) as ClusterForms);
}

type WorkloadForm = z.ZodObject<{ kind: z.ZodOptional<z.ZodLiteral<string>> }>;
type ClientsForm = z.ZodObject<{
  kind: z.ZodOptional<z.ZodLiteral<string>>;
  calls: typeof name;
  discovery: z.ZodOptional<typeof discoverySchema>;
  count: z.ZodPrefault<z.ZodUnion<[z.ZodNumber, z.ZodArray<typeof name>]>>;
}>;

/**
 * Returns the schema of a `clients` entry for one kind of workload. It has the workload's keys except `clients`, plus
 * `calls`, `discovery` and `count`.
 */
function clientsForm(schema: z.ZodType): ClientsForm {
  const { clients: _, ...shape } = (schema as z.ZodObject).shape;
  return z.strictObject({
    calls: target.describe(
      "The system that the clients call, by its key under `services`, or one of its endpoints, such as `shop.checkout`.",
    ),
    discovery: discoverySchema
      .optional()
      .describe(
        "The system that directs the clients to a node: a [registry](discovery.md), in which each client looks up the system that it calls, or the Sentinels of a Redis store. A map also configures the lookups in a registry.",
      ),
    count: z
      .union([wholeNumber(1, MAX_CLIENTS), names])
      .prefault(1)
      .describe(
        "Number of clients, or a list of their names. Counted clients are named after the group, such as people1 to peopleN. More than 2,000 counted clients share one node.",
      ),
    ...shape,
  }) as unknown as ClientsForm;
}

const run = z.strictObject({
  until: positiveDuration.describe("Virtual time at which the run ends."),
  limits: z
    .strictObject({
      events: wholeNumber(1)
        .optional()
        .describe(
          "Maximum number of events. By default, the limit grows with the run, so that only a runaway reaches it: 20 million, plus 1,000 for each operation started, plus 1,000 for each node and simulated second.",
        ),
      memory: bytes
        .prefault("1GB")
        .describe(
          "Approximate memory limit. It covers node state, waiting requests, pending events, the history, the trace, the sampled time series and, in the web app, checkpoints.",
        ),
      pendingEventsPerOperation: wholeNumber(0)
        .prefault(50)
        .describe(
          "Maximum number of pending events per operation started, in addition to a base allowance of 100,000, and 20 per subscriber. Stops a run whose requests multiply without bound.",
        ),
    })
    .prefault({})
    .describe("Resource limits. A run that exceeds one stops with the verdict `unknown`."),
  scheduling: z
    .enum(["timed", "manual"])
    .default("timed")
    .describe(
      "How events are scheduled. With `manual`, clocks do not advance, and a message arrives, a timer fires or an fsync with nonzero latency completes only when a `deliver`, `fire-timer` or `sync` fault triggers it. The counterexamples of `lightcone model-check` use this mode.",
    ),
  record: z
    .enum(["full", "metrics"])
    .default("full")
    .describe(
      "Recording level. With `metrics`, the run counts operations instead of storing them, so memory use does not grow with their number. History checks are then not applicable.",
    ),
});

const value = z.union([z.string(), z.number(), z.boolean()]);
const param = z
  .strictObject({
    path: z.string().min(1).describe("Path of the setting, such as `network.loss` or `faults[0].at`."),
    range: z
      .tuple([z.union([z.string(), z.number()]), z.union([z.string(), z.number()])])
      .optional()
      .describe("Minimum and maximum value."),
    choices: z.array(value).min(1).optional().describe("Values to choose from."),
    label: z.string().optional().describe("Name shown in the web app."),
  })
  .refine((one) => one.range === undefined || one.choices === undefined, {
    message: "a parameter can have a range or choices, but not both",
    path: ["choices"],
  });

const assumption = z.strictObject({
  value: z.unknown().describe("The assumed value. The assumption applies while the setting has this value."),
  alternative: z.unknown().describe("Another value that the evidence allows."),
  effect: z.string().min(1).optional().describe("How the alternative changes the predictions, or `none`."),
});

const check = z.union([
  z.string(),
  z
    .record(z.string(), z.enum(["valid", "invalid"]))
    .refine(
      (one) => Object.keys(one).length === 1,
      "expected one check and its verdict, such as linearizable: invalid",
    ),
]);

const claim = z.strictObject({
  description: z.string().min(1).describe("The claim as a sentence."),
  with: z
    .record(z.string().min(1), z.unknown())
    .optional()
    .describe(
      "Settings under which the claim holds, by parameter name or path, such as `{ attempts: 1 }`. The claim is checked only in the run with these settings.",
    ),
  expect: z
    .string()
    .min(1)
    .describe("The claim as an expression over the result, such as `check(linearizable) == valid`."),
});

const predict = z
  .strictObject({
    question: z.string().min(1).describe("Text of the question."),
    choices: z.array(z.string().min(1)).min(2).describe("Answers to choose from."),
    answer: wholeNumber(1).describe("Number of the correct choice, starting at 1."),
    at: duration.optional().describe("Time at which playback pauses to show the question."),
    revealAt: duration
      .optional()
      .describe("Time by which the run has revealed the answer. The explanation is hidden until then."),
    explanation: z.string().optional().describe("Explanation shown with the answer."),
  })
  .refine((one) => one.answer <= one.choices.length, {
    error: ({ input }) => {
      const { answer, choices } = input as { answer: number; choices: readonly string[] };
      return `answer is ${answer}, but there are only ${choices.length} choices`;
    },
    path: ["answer"],
  });

const pairSide = z.strictObject({
  name: z.string().min(1).max(60).describe("Heading of this side, such as `CP: Raft`."),
  description: z.string().min(1).max(120).optional().describe("One line below the heading."),
});

const pairOutcome = z
  .strictObject({
    label: z.string().min(1).max(40).describe("Label of the row."),
    check: z.string().min(1).optional().describe("An entry of `checks`, whose verdict the row shows."),
    metric: z
      .string()
      .min(1)
      .optional()
      .describe("A metric, whose value the row shows. It need not be listed in `metrics`."),
  })
  .refine((row) => (row.check === undefined) !== (row.metric === undefined), {
    error: "an outcome requires either `check` or `metric`",
  });

const pair = z.strictObject({
  sides: z
    .tuple([
      pairSide,
      pairSide.extend({
        with: z
          .record(z.string().min(1), z.unknown())
          .describe("Settings in which the second side differs, by parameter name or path."),
      }),
    ])
    .describe("The two runs. The first is the scenario as written."),
  outcomes: z.array(pairOutcome).min(1).max(4).describe("Rows of the table that compares the two runs."),
});

const seedText = z
  .string()
  .superRefine((text, context) => {
    const message = validateSeed(text);
    if (message !== undefined) context.addIssue({ code: "custom", message });
  })
  .meta({ minLength: 1, maxLength: MAX_SEED_LENGTH });

/** The name of a gallery scenario, as passed to `lightcone run`. */
const galleryName = z
  .string()
  .regex(/^[a-z0-9-]+(\/[a-z0-9-]+)*$/, "a scenario name must be its path under scenarios/, without .yaml");

/** A fraction of the topology view's width or height. */
const fraction = z.number().min(0).max(1);

const view = z
  .strictObject({
    from: duration.describe("Time at which the web app opens the run. Default: the start of the run."),
    to: duration.describe("With `from`, the end of the time range that the diagram shows."),
    figure: figureSchema.describe(
      "The key figure, which lessons and thumbnails show. Default: load and goodput if the clients generate load, and otherwise the history.",
    ),
    observed: z
      .record(z.string(), z.array(z.tuple([duration, z.number().min(0)])).min(1))
      .describe(
        "Measurements that charts draw over the simulated [series](#series). Each key is `NAME [of TARGET]`, and its value lists times and values in the series' unit. See [Incidents](incidents.md).",
      ),
    incident: z
      .strictObject({
        start: z.string().describe("The recorded time that is time 0 of the run."),
        speedup: z.number().positive().describe("Recorded seconds per virtual second. Default: 1."),
        notes: z
          .array(z.tuple([signedDuration, z.string().min(1)]))
          .describe("Observations for the timeline of a postmortem, each as a time in the run and a text."),
      })
      .partial()
      .describe(
        "How `lightcone import` converts the times in a file to virtual time, and the notes that it keeps.",
      ),
    result: z
      .string()
      .min(1)
      .max(200)
      .describe(
        "The main result that a lesson's header states instead of the general verdict. An entry of `metrics` in braces stands for its value, as in `p99 latency {latency p99}`.",
      ),
    selected: name.describe("The node that the web app selects initially."),
    speed: z
      .number()
      .positive()
      .max(1000)
      .describe(
        "Playback speed, in virtual seconds per second. Default: automatic, slowing down around key events.",
      ),
    opening: z
      .string()
      .min(1)
      .max(120)
      .describe(
        "One-line introduction before the `predict` question, for a lesson whose text has no Setup section.",
      ),
    positions: z
      .record(name, z.tuple([fraction, fraction]))
      .describe(
        "Positions of nodes in the topology view, as fractions of its width and height from the top left.",
      ),
  })
  .partial();

/** Returns the schema of each top-level key, in the recommended order. */
const sectionsFor = (known: Registries) => ({
  lightcone: z.literal(2).describe("Version of the scenario format."),
  title: z.string().min(1).max(200).describe("Title of the scenario."),
  concept: z.string().default("").describe("Topic of the scenario, such as `consensus`."),
  summary: z.string().default("").describe("One-sentence summary for the gallery."),
  keywords: z
    .array(z.string().min(1).max(60))
    .default([])
    .describe(
      "Alternative names for the subject, used by the gallery search. List the most common one first.",
    ),
  cluster: clusterSchemaFor(known)
    .optional()
    .describe("The nodes and their program, for a scenario with a single system."),
  services: z
    .record(name, systemSchemaFor(known))
    .refine((systems) => Object.keys(systems).length > 0, "at least one system is required")
    .superRefine(checkTotalNodes)
    .optional()
    .describe(
      "Named systems, each with its own nodes and program, as an alternative to `cluster`. Nodes are named after their system, such as store1 to storeN. In faults and links, `store` selects all of them and `store.leader` selects the leader.",
    ),
  schemas: onceLoaded(schemaSupport?.schemasSchema)
    .optional()
    .describe("Record types and their versions, by name. See [Schemas](schemas.md)."),
  network: networkSchema(connectionsField())
    .prefault({})
    .describe("Behavior of the links between nodes in the absence of faults."),
  workload: z
    .discriminatedUnion("kind", known.workloads.map(({ schema }) => schema) as unknown as [WorkloadForm])
    .optional()
    .describe("Clients and the operations that they issue."),
  clients: z
    .record(
      name,
      z.discriminatedUnion("kind", known.workloads.map(({ schema }) => clientsForm(schema)) as [ClientsForm]),
    )
    .superRefine(checkTotalNodes)
    .optional()
    .describe(
      "Named client groups, each with a workload and the system that it calls. Used with `services`, instead of `workload`.",
    ),
  faults: z.array(known.faultEntry).default([]).describe("Scheduled faults."),
  controllers: rulesSchemaFor(known)
    .optional()
    .describe(
      "Named rules that observe the run and act on it, such as a watchdog or a runbook. Each runs on its own node.",
    ),
  prices: onceLoaded(serviceSupport?.pricesSchema)
    .optional()
    .describe(
      "Prices for the [cost metrics](cost.md), in any one currency. Each is a number, or a map by system name in which `default` applies to the other systems. They do not affect a run.",
    ),
  nemesis: nemesisSchema.optional().describe("Additional random faults, generated from the seed."),
  modelCheck: onceLoaded(serviceSupport?.modelCheckSchemaFor(known.workloads))
    .optional()
    .describe("Bounds and properties for `lightcone model-check`. They do not affect a run."),
  run: run.describe("Duration and limits of the run."),
  seed: z
    .union([seedText, z.number()])
    .transform(String)
    .prefault("1")
    .describe("Seed for all random choices."),
  params: z.record(name, param).default({}).describe("Named parameters that the user can change."),
  assumptions: z
    .record(z.string().min(1), assumption)
    .optional()
    .describe(
      "Settings that were not measured, by path, most important first. Every result repeats them as warnings. See [Importing traces](traces.md#assumptions).",
    ),
  checks: z
    .array(check)
    .optional()
    .describe(
      "Properties to check. `linearizable: invalid` expects a violation: the run is valid if the violation occurs, and invalid if it ends without one. Default: all invariants and the workload's default consistency check. That check is listed but skipped if clients reach the store through a service or queue.",
    ),
  claims: z
    .array(claim)
    .default([])
    .describe("Assertions that the lesson makes. Each is checked in the run that it applies to."),
  metrics: z
    .array(z.string())
    .default([])
    .describe("Metrics to report, such as `latency p99` or `latency p99 of c1 from 2s to 6s`."),
  study: onceLoaded(serviceSupport?.studySchema)
    .optional()
    .describe(
      "Designs and requirements for `lightcone study`. They do not affect a run. See [Studies](studies.md).",
    ),
  pair: pair.optional().describe("Makes the lesson show two runs side by side, with the same seed."),
  predict: predict.optional().describe("A question for the reader to answer before the run is shown."),
  lesson: z
    .string()
    .min(1)
    .optional()
    .describe("Markdown file with the lesson text, relative to the scenario file."),
  next: galleryName.optional().describe("The next lesson to read, such as `consensus/split-vote`."),
  view: view.optional().describe("Display hints for the web app. They do not affect the run."),
});

function formatFor(known: Registries) {
  const sections = sectionsFor(known);
  const schema = z.strictObject(sections).meta({
    title: "Lightcone scenario",
    description: "A scenario and a seed fully determine one simulation run.",
  });
  return { ...known, sections, schema };
}

let cachedFormat: ReturnType<typeof formatFor> | undefined;

/**
 * Returns the schema of a scenario file. Each program defines its own options, so the schema depends on which programs
 * have been loaded. The result is cached until the set of loaded programs changes.
 */
export function scenarioFormat(): ReturnType<typeof formatFor> {
  if (cachedFormat?.programs !== programs) {
    assert(Object.keys(programs).length > 0, "call loadPrograms() before parsing a scenario");
    const workloads = loadedWorkloads();
    const reshard = programs[ROUTER_PROGRAM]?.repeats?.action;
    cachedFormat = formatFor({
      programs,
      workloads,
      ...faultSchemasFor(workloads, {
        ...programs[CONTROLLER_PROGRAM]?.manages?.actions,
        ...(reshard && { reshard }),
      }),
    });
  }
  return cachedFormat;
}

/** A scenario that passed schema validation. The names that it refers to are validated separately. */
export type ScenarioDocument = z.output<ReturnType<typeof formatFor>["schema"]>;
export type SectionName = keyof ReturnType<typeof sectionsFor>;
