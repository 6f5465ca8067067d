import * as z from "zod";
import { LONGEST_SEED, seedProblem } from "../../base/index.ts";
import {
  bandwidth,
  bytes,
  distribution,
  duration,
  keyedUnion,
  positiveDuration,
  probability,
  signedDuration,
  wholeNumber,
} from "../../runtime/index.ts";
import { NAME, name, workloads } from "../../workloads/index.ts";
import { exploreFor } from "./model-check-schema.ts";
import { drift, faultEntryFor, nemesisSchema } from "./fault-schema.ts";
import { programs } from "../programs.ts";

/** Links are kept by pair: more nodes than this would fill the memory. */
const MOST_NODES = 2_000;

const names = z.array(name).min(1).max(MOST_NODES);
/** The same limit for all systems of a document together, and for all its clients. */
function checkSum(groups: Readonly<Record<string, unknown>>, ctx: z.RefinementCtx): void {
  const sum = Object.values(groups).reduce<number>((all, group) => {
    // A group with another mistake has not been read to the end.
    const { count, nodes = count ?? 0 } = group as Partial<
      Record<"count" | "nodes", number | readonly string[]>
    >;
    return all + (typeof nodes === "number" ? nodes : nodes.length);
  }, 0);
  if (sum <= MOST_NODES) return;
  const params = { found: String(sum), accepted: [`at most ${MOST_NODES} in all`] };
  ctx.addIssue({
    code: "custom",
    message: `the systems have ${sum} nodes in total, which is too many`,
    params,
  });
}

const oneOrMore = z.union([name, names]).transform((value) => (typeof value === "string" ? [value] : value));

const messageKind = z.string().regex(NAME, "a kind of message is a name");

const link = {
  latency: distribution.describe("delay of a message"),
  latencyByMessage: z
    .record(messageKind, distribution)
    .describe("delay by kind of message, such as AppendEntries; takes precedence over any `latency`"),
  loss: probability.describe("probability that a message is lost"),
  duplicate: probability.describe("probability that a message arrives twice"),
  reorder: probability.describe(
    "probability that a message is delayed further, so that others overtake it; with `fifo` or `connections` they wait for it instead",
  ),
  reorderDelay: distribution.describe("the further delay"),
  fifo: z.boolean().describe("messages arrive in order, as over one TCP connection"),
  bandwidth: bandwidth.describe(
    "bandwidth from one node to one other node, not shared with other pairs. Default: unlimited. Messages of clients and services have 100 bytes",
  ),
  buffer: bytes.describe(
    "bytes that may wait to be sent, including the message in transmission; a message that does not fit is dropped",
  ),
};
const someOfLink = z.strictObject(link).partial().shape;

/** A connection goes both ways, so a link in one direction has no settings of its own for it. */
const connections = {
  connections: z
    .strictObject({
      timeout: positiveDuration
        .prefault("15s")
        .describe("a process closes a connection when nothing that it sent was answered for so long"),
      retransmitTimeout: positiveDuration
        .prefault("200ms")
        .describe("wait before a lost message is sent again; twice as long each further time"),
    })
    .optional()
    .describe(
      "messages travel over connections: in order, and late rather than lost. A killed process refuses, a stopped one is silent. Without it each message travels by itself",
    ),
};

const linkEnds = "nodes, regions, or replicas, clients, all (replicas and clients)";
const linkForms = {
  from: z.strictObject({
    from: oneOrMore.describe(linkEnds),
    to: oneOrMore.describe(linkEnds),
    ...someOfLink,
  }),
  between: z.strictObject({
    between: z.tuple([oneOrMore, oneOrMore]).describe(`both ways: ${linkEnds}`),
    ...someOfLink,
    ...connections,
  }),
  within: z.strictObject({
    within: oneOrMore.describe(`among these: ${linkEnds}`),
    ...someOfLink,
    ...connections,
  }),
};

const network = z.strictObject({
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
    .strictObject({ ...someOfLink, ...connections })
    .optional()
    .describe("settings of the links between clients and replicas that differ"),
  regions: z
    .record(name, names)
    .default({})
    .describe(
      "named groups of nodes, usable wherever several nodes can be named: links, faults, metrics, `down`, `clocks`, `cpu`, `nodeOptions`, `weights` and `overrides`. In a region, a system or a group of clients stands for all its nodes",
    ),
  links: z
    .array(keyedUnion("a link", linkForms))
    .default([])
    .describe("settings of some links that differ; later entries win"),
});

const countOrNames = z.union([wholeNumber(1, MOST_NODES), names]);

const commonCluster = {
  nodes: countOrNames.prefault(3).describe("number of replicas, n1 to nN; or their names"),
  nodeOptions: z
    .record(name, z.record(z.string(), z.unknown()))
    .default({})
    .describe("options that differ for one node"),
  initiallyDown: z
    .union([wholeNumber(0), z.array(name).max(MOST_NODES)])
    .prefault(0)
    .describe(
      "spares: replicas that are down until a `restart` starts them. The number, counted from the last; or their names",
    ),
  disk: z
    .strictObject({
      fsyncLatency: distribution.prefault("0").describe("latency of a sync"),
      flushInterval: positiveDuration
        .optional()
        .describe(
          "lazy fsync: syncs are acknowledged, but written out at this interval only, by one node after the other; a crash loses the rest. A sync with a latency of its own, such as voteSync, is written at once",
        ),
    })
    .prefault({})
    .describe("the nodes' disks"),
  clocks: z
    .record(
      name,
      z.strictObject({
        offset: signedDuration.prefault("0").describe("lead over true time"),
        drift: drift.prefault("0ppm"),
      }),
    )
    .default({})
    .describe("clocks with an offset or a drift, by node"),
  cpuPerEvent: z
    .union([duration, z.record(name, duration)])
    .prefault("0")
    .describe("processor time of one event; or by node"),
};

type ClusterForms = [ReturnType<typeof clusterForm>];

/** Names that a document can use; in the page's engine those that are loaded. */
interface Known {
  readonly programs: typeof programs;
  readonly workloads: typeof workloads;
  readonly faultEntry: ReturnType<typeof faultEntryFor>;
}

function clusterForm([program, { options }]: [string, Known["programs"][string]]) {
  return z.strictObject({
    program: z.literal(program),
    ...commonCluster,
    options: (options as z.ZodType<unknown, object>).prefault({}).describe("the program's options"),
  });
}

/** A service as an entry of `services`: its options stand beside its nodes. */
function serviceForm([program, { options }]: [string, Known["programs"][string]]) {
  const { nodes: _, ...common } = commonCluster;
  const literal = z.literal(program);
  return z
    .strictObject({
      program: program === "service" ? literal.optional() : literal,
      replicas: countOrNames
        .prefault(1)
        .describe("number of nodes, named after their key: orders1 to ordersN; or their names"),
      ...(options as z.ZodObject).shape,
      ...common,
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
        ...own
      } = form;
      return {
        program,
        nodes: replicas,
        nodeOptions,
        initiallyDown,
        disk,
        clocks,
        cpuPerEvent,
        options: own,
      };
    });
}

/** Services by their options, stores as under `cluster`. */
function systemOf({ programs: known }: Known) {
  const forms = Object.entries(known).map((entry) =>
    entry[1].isFlat === true ? serviceForm(entry) : clusterForm(entry),
  );
  return z.discriminatedUnion("program", forms as ClusterForms);
}

function clusterOf(known: Known) {
  return z.discriminatedUnion("program", Object.entries(known.programs).map(clusterForm) as ClusterForms);
}

type WorkloadForm = z.ZodObject<{ kind: z.ZodOptional<z.ZodLiteral<string>> }>;
type ClientsForm = z.ZodObject<{
  kind: z.ZodOptional<z.ZodLiteral<string>>;
  calls: typeof name;
  discovery: z.ZodOptional<typeof name>;
  count: z.ZodPrefault<z.ZodUnion<[z.ZodNumber, z.ZodArray<typeof name>]>>;
}>;

/** A workload as an entry of `clients`: its key names the clients, and it says whom they call. */
function clientsForm(schema: z.ZodType): ClientsForm {
  const { clients: _, ...shape } = (schema as z.ZodObject).shape;
  return z.strictObject({
    calls: name.describe("the system that they call, by its key under `services`"),
    discovery: name
      .optional()
      .describe(
        "a system that names the node to ask, such as the Sentinels of a Redis store; its clients ask no other node until it names one",
      ),
    count: z
      .union([wholeNumber(1, MOST_NODES), names])
      .prefault(1)
      .describe("number of clients, named after their key: people1 to peopleN; or their names"),
    ...shape,
  }) as unknown as ClientsForm;
}

const DEFAULT_EVENTS = 20_000_000;

const run = z.strictObject({
  until: positiveDuration.describe("virtual time at which the run ends"),
  limits: z
    .strictObject({
      events: wholeNumber(1).prefault(DEFAULT_EVENTS).describe("limit of events"),
      memory: bytes.prefault("1GB").describe("approximate limit of memory"),
      pendingEventsPerOperation: wholeNumber(0)
        .prefault(50)
        .describe(
          "limit of events under way at once for each operation begun, beyond the first 100000: it ends a run whose requests multiply",
        ),
    })
    .prefault({})
    .describe("a run that exceeds it ends with the verdict unknown"),
  scheduling: z
    .enum(["timed", "manual"])
    .default("timed")
    .describe(
      "planned: a message arrives, a timer fires and a sync that takes time completes only when a fault says so (`deliver`, `fire`, `sync`), and clocks stand still; the counter-examples of `lightcone model-check` are written like this",
    ),
  record: z
    .enum(["full", "metrics"])
    .default("full")
    .describe(
      "metrics: the run counts its operations instead of keeping them, so that millions take no more memory than a few; checks of the history do not apply then",
    ),
});

const value = z.union([z.string(), z.number(), z.boolean()]);
const param = z
  .strictObject({
    path: z.string().min(1).describe("the path that it sets, such as network.loss or faults[0].at"),
    range: z
      .tuple([z.union([z.string(), z.number()]), z.union([z.string(), z.number()])])
      .optional()
      .describe("least and greatest value"),
    choices: z.array(value).min(1).optional().describe("the values to choose from"),
    label: z.string().optional().describe("its name on the page"),
  })
  .refine((one) => one.range === undefined || one.choices === undefined, {
    message: "a parameter has a range or choices, not both",
    path: ["choices"],
  });

const check = z.union([
  z.string(),
  z
    .record(z.string(), z.enum(["valid", "invalid"]))
    .refine(
      (one) => Object.keys(one).length === 1,
      "one check and its expected verdict, such as linearizable: invalid",
    ),
]);

const claim = z.strictObject({
  description: z.string().min(1).describe("the assertion in words"),
  with: z
    .record(z.string().min(1), z.unknown())
    .optional()
    .describe(
      "settings with which it holds, by parameter or path, such as `{ attempts: 1 }`: the run with these settings is judged by it, no other is",
    ),
  expect: z
    .string()
    .min(1)
    .describe("the assertion as an expression over the result, such as check(linearizable) == valid"),
});

const predict = z
  .strictObject({
    question: z.string().min(1).describe("the question"),
    choices: z.array(z.string().min(1)).min(2).describe("the answers to choose from"),
    answer: wholeNumber(1).describe("number of the right choice, from 1"),
    at: duration.optional().describe("the moment at which the run stops to ask"),
    revealAt: duration
      .optional()
      .describe("the moment at which the run has shown the answer: the explanation waits for it"),
    explanation: z.string().optional().describe("the explanation, shown with the answer"),
  })
  .refine((one) => one.answer <= one.choices.length, {
    error: ({ input }) => {
      const { answer, choices } = input as { answer: number; choices: readonly string[] };
      return `answer is ${answer}, but there are only ${choices.length} choices`;
    },
    path: ["answer"],
  });

const seedText = z
  .string()
  .superRefine((text, context) => {
    const message = seedProblem(text);
    if (message !== undefined) context.addIssue({ code: "custom", message });
  })
  .meta({ minLength: 1, maxLength: LONGEST_SEED });

/** A scenario of the gallery, called as by `lightcone run`. */
const galleryName = z
  .string()
  .regex(/^[a-z0-9-]+(\/[a-z0-9-]+)*$/, "a scenario's name is its path under scenarios/, without .yaml");

/** A share of the stage's width or height. */
const share = z.number().min(0).max(1);

const view = z
  .strictObject({
    from: duration.describe("the moment at which the page opens the run; its start when left out"),
    to: duration.describe("with `from`: the end of the stretch of time that the diagram shows"),
    selected: name.describe("the node that the page selects"),
    speed: z
      .number()
      .positive()
      .max(1000)
      .describe("virtual seconds per second; slower around turning points when left out"),
    opening: z
      .string()
      .min(1)
      .max(120)
      .describe("one line over the stage, which is shown alone until the question is answered"),
    positions: z
      .record(name, z.tuple([share, share]))
      .describe("positions of nodes on the stage: shares of its width and height, from the upper left"),
  })
  .partial();

/** The keys of a scenario document, each with a schema of its own, in the order in which a document is best written. */
const sectionsFor = (known: Known) => ({
  lightcone: z.literal(2).describe("the version of this format"),
  title: z.string().min(1).max(200).describe("the headline"),
  concept: z.string().default("").describe("the concept it belongs to, such as consensus"),
  summary: z.string().default("").describe("one sentence for the gallery"),
  keywords: z
    .array(z.string().min(1).max(60))
    .default([])
    .describe("other names of the subject, the plainest first, by which the gallery's search finds it"),
  cluster: clusterOf(known).optional().describe("the nodes and their program, where there is one system"),
  services: z
    .record(name, systemOf(known))
    .refine((systems) => Object.keys(systems).length > 0, "there is no system")
    .superRefine(checkSum)
    .optional()
    .describe(
      "Several systems, each with a name, nodes and a program of its own; instead of `cluster`. Its nodes are named after it, store1 to storeN; faults and links name them all by `store`, and its leader by `store.leader`",
    ),
  network: network.prefault({}).describe("the links between nodes, without faults"),
  workload: z
    .discriminatedUnion("kind", known.workloads.map(({ schema }) => schema) as unknown as [WorkloadForm])
    .optional()
    .describe("the operations of clients"),
  clients: z
    .record(
      name,
      z.discriminatedUnion("kind", known.workloads.map(({ schema }) => clientsForm(schema)) as [ClientsForm]),
    )
    .superRefine(checkSum)
    .optional()
    .describe(
      "Clients of several systems: groups, each with a workload and the system that it calls; instead of `workload`",
    ),
  faults: z.array(known.faultEntry).default([]).describe("faults, each with its time"),
  nemesis: nemesisSchema.optional().describe("further faults, drawn from the seed"),
  modelCheck: exploreFor(known.workloads)
    .optional()
    .describe("bounds and properties of `lightcone model-check`; no run depends on them"),
  run: run.describe("length and limits of the run"),
  seed: z
    .union([seedText, z.number()])
    .transform(String)
    .prefault("1")
    .describe("seed of all random choices"),
  params: z.record(name, param).default({}).describe("parameters that a reader can change"),
  checks: z
    .array(check)
    .optional()
    .describe(
      "properties to check. Default: all invariants and the default consistency check of the workload, which is listed but not run if clients reach the store through a service or queue. `linearizable: invalid` expects a violation: the run is valid when it occurs, and invalid when it ends without it",
    ),
  claims: z
    .array(claim)
    .default([])
    .describe("assertions of the lesson, each checked in the run that it speaks of"),
  metrics: z
    .array(z.string())
    .default([])
    .describe("numbers to report, such as latency p99, or latency p99 of c1 from 2s to 6s"),
  predict: predict.optional().describe("a question to answer before the run is shown"),
  lesson: z.string().min(1).optional().describe("the lesson's text, a Markdown file beside this one"),
  next: galleryName.optional().describe("the lesson to read after this one, such as consensus/split-vote"),
  view: view.optional().describe("hints for the page; no run depends on them"),
});

function formatFor(known: Known) {
  const sections = sectionsFor(known);
  const schema = z.strictObject(sections).meta({
    title: "Lightcone scenario",
    description: "One run of a cluster follows from this document and a seed.",
  });
  return { ...known, sections, schema };
}

let made: ReturnType<typeof formatFor> | undefined;

/** The format, given the programs and workloads that are there now: the same object as long as none is added. */
export function documentFormat(): ReturnType<typeof formatFor> {
  if (made?.programs !== programs || made.workloads !== workloads)
    made = formatFor({ programs, workloads, faultEntry: faultEntryFor(workloads) });
  return made;
}

/** A document whose every value was read; names in it are checked elsewhere. */
export type ScenarioDocument = z.output<ReturnType<typeof formatFor>["schema"]>;
export type SectionName = keyof ReturnType<typeof sectionsFor>;
