/**
 * A `Branch` is an event that occurs only occasionally in a scenario, such as a downstream call that a service makes
 * for 0.1% of its requests. If it occurs only a few times in a run, results such as the mean latency can be misleading.
 */
import { pluralize, formatDuration, pow, valuesOf } from "../../base/index.ts";
import {
  measureNode,
  type Distribution,
  type Fault,
  type Node,
  type NodeId,
  type Reaction,
} from "../../runtime/index.ts";
import { meanUs } from "../../kernel/index.ts";
import {
  clientGroupsOf,
  namesInUse,
  nodesIn,
  programs,
  systemsInUse,
  systemsOf,
  type CycleOptions,
  type Run,
} from "../../scenario/index.ts";
import { distributionsIn, drawsNeeded, MIN_OCCURRENCES, type Estimand } from "./unsampled-tail.ts";

interface Branch {
  readonly description: string;
  /** The number of times that this event is expected to occur in the run. */
  readonly expected: number;
}

/**
 * A run and its request counts, which are used to predict how often things that depend on chance will happen. For
 * example, if a service received 500 requests and calls a database for 1% of them, 5 database calls are expected.
 */
interface Sample extends Pick<Run, "scenario" | "cluster"> {
  /**
   * The factor that extrapolates event counts from this sample run to the duration that the caller wants to assess. For
   * example, it is 6 if a 10 s sample stands in for a 60 s run.
   */
  readonly scale: number;
  readonly estimand: Estimand;
  /** Request counts, indexed by node ID: the number sent for a client, and the number received for a replica. */
  readonly requests: readonly number[];
  /** Number of requests from all clients. `reads` counts the reads among them. */
  readonly total: number;
  readonly reads: number;
}

/**
 * The workload options that determine how often clients send requests, and how often they pick each operation and key.
 */
interface Load {
  readonly rate?: number | readonly (readonly [atUs: number, perUs: number])[];
  readonly thinkTime?: Distribution;
  readonly from?: number;
  readonly mix?: Readonly<Record<string, number>>;
  readonly keys?: number | readonly string[];
  readonly keyDistribution?: { readonly alpha?: number };
}

type ClientGroup = ReturnType<typeof clientGroupsOf>[number];
type System = ReturnType<typeof systemsOf>[number];

/**
 * The names of the options that configure a timer, such as a TTL or a heartbeat interval. They are used to find timers
 * that fire too few times in a run.
 */
const TIMERS = new Set(
  "pauses ttl negativeTtl tombstoneTtl interval heartbeatInterval antiEntropyInterval gossipInterval handoffInterval pollInterval commitInterval flushInterval deliveryDelay".split(
    " ",
  ),
);
/**
 * A periodic timer must fire at least this many times in a run. Otherwise, the run is reported as too short to measure
 * the timer's effect on results such as latency. Timers are regular, so they need fewer occurrences than random events
 * (`MIN_OCCURRENCES`).
 */
const MIN_PERIODS = 10;

/**
 * The kinds of annotation (note) in a run that record the system reacting to a problem, such as a failover. `perNote`
 * is the number of reactions that one annotation counts as: 1, or 0.5 if each reaction produces two annotations.
 */
const NOTED_REACTIONS: Readonly<Record<string, { description: string; perNote: number }>> = {
  elected: { description: "a reelection in", perNote: 1 },
  failover: { description: "a failover in", perNote: 1 },
  rebalance: { description: "a rebalance of", perNote: 1 },
  // Removing an unhealthy backend and later restoring it produce one annotation each. Count the two as a single
  // incident.
  health: { description: "the removal of a backend by", perNote: 0.5 },
};

/**
 * The node counters that indicate feedback: events such as retries, which add load when the system is slow. Each maps
 * to a description of its event.
 */
const FEEDBACK_MEASURES: Readonly<Record<string, string>> = {
  retries: "a retry by",
  "arrived-retries": "a retried request at",
  redelivered: "a redelivery by",
};

/**
 * Checks whether the run is too short to sample everything that the scenario can do. Describes the rarest event, if it
 * is expected fewer than `MIN_OCCURRENCES` times. Such an event can dominate a mean or an extreme value without
 * appearing in the run. The run must have recorded its history.
 *
 * These events are considered:
 *
 * - A client group sends a request, uses a particular operation, or accesses a rarely used key.
 * - A service makes a call that has a `probability`.
 * - A weighted load balancer picks a particular backend.
 * - A timer fires.
 * - A network fault, such as loss, affects a message.
 * - A random duration, such as a service time, is unusually long.
 *
 * @param spanUs - The run length to extrapolate to. Default: the run's own.
 */
export function findRareBranch(
  run: Run,
  estimand: Estimand,
  spanUs = run.cluster.spec.untilUs,
): string | undefined {
  const { document } = run.scenario;
  const sample = sampleOf(run, estimand, spanUs);
  const [rarest] = [
    ...systemsInUse(document).flatMap((system) => systemBranches(system, sample)),
    ...clientGroupsOf(document).flatMap((group) => clientBranches(group, sample)),
    ...networkBranches(sample),
    ...tailBranches(run.cluster.spec.disk, sample.total - sample.reads, "the disk", sample),
  ]
    .map((branch) => ({ ...branch, expected: branch.expected * sample.scale }))
    .filter(({ expected }) => expected > 0 && expected < MIN_OCCURRENCES)
    .sort((a, b) => a.expected - b.expected);
  if (rarest === undefined) return undefined;
  const neededUs = Math.ceil((spanUs * MIN_OCCURRENCES) / rarest.expected / 1e6) * 1e6;
  return `${rarest.description} is expected ${Number(rarest.expected.toPrecision(2))} times; ${MIN_OCCURRENCES} occurrences need a run of about ${formatDuration(neededUs)}`;
}

/**
 * Checks whether the run is too short to measure the average effect of the system's reactions to problems, such as
 * failovers or rebalances. Describes a reaction that occurred at least once, but fewer than `MIN_OCCURRENCES` times.
 *
 * This uses the actual counts from the run, because they cannot be predicted from the scenario's configuration.
 * Reactions during the warm-up count too, because they can recur. For example, a service that scales to zero has a cold
 * start after every idle period.
 */
export function findRareReaction(run: Run): string | undefined {
  const { cluster } = run;
  const nodes = new Set(nodesInUse(run));
  const counts = new Map<string, number>();
  for (const node of nodes)
    for (const reaction of reactionsAt(node)) {
      const key = `${reaction.name} at ${node.name}`;
      counts.set(key, (counts.get(key) ?? 0) + reaction.count);
    }
  const firstSuccessUs = valuesOf(cluster.history).find(({ type }) => type === "ok")?.timeUs ?? Infinity;
  for (const { kind, node, timeUs } of valuesOf(cluster.notes)) {
    const reaction = NOTED_REACTIONS[kind];
    if (reaction === undefined || !nodes.has(cluster.nodes[node]!)) continue;
    // Do not count elections before the first successful operation. They are part of every startup, not a reaction to a
    // problem.
    if (kind === "elected" && timeUs <= firstSuccessUs) continue;
    const { description, perNote } = reaction;
    const key = `${description} "${cluster.spec.nodes[node]!.group ?? "cluster"}"`;
    counts.set(key, (counts.get(key) ?? 0) + perNote);
  }
  const rare = Array.from(counts).find(([, count]) => count > 0 && Math.ceil(count) < MIN_OCCURRENCES);
  return (
    rare &&
    `${rare[0]} occurred ${pluralize(Math.ceil(rare[1]), "time")} in ${formatDuration(cluster.spec.untilUs)} and can recur; ${MIN_OCCURRENCES} occurrences are needed`
  );
}

/**
 * Looks for a protective mechanism, such as a circuit breaker, that did not trigger in this run but would change the
 * results noticeably if it did. Returns a description, or undefined if there is none.
 *
 * Each time that such a mechanism triggers, it rejects requests for a known time. An event that was never seen may
 * still average 3 occurrences per run (the rule of three, at 95% confidence). So a mechanism is reported if triggering
 * 3 times would reject requests for more than `maxFraction` of the run.
 *
 * @param stressed - A second run of the scenario under harsher conditions. A mechanism is reported only if at least one
 *   of the two runs contains a possible trigger, such as a failed call for a circuit breaker.
 */
export function findUnseenOutage(run: Run, stressed: Run, maxFraction: number): string | undefined {
  const { untilUs } = run.cluster.spec;
  for (const node of nodesInUse(run)) {
    const { name } = node;
    const underStress = reactionsAt(stressed.cluster.nodes[node.id]!);
    const unseen = reactionsAt(node).find(
      ({ count, outageUs = 0, hasNoCause }, index) =>
        count === 0 &&
        3 * outageUs > maxFraction * untilUs &&
        !(hasNoCause && underStress[index]?.hasNoCause),
    );
    if (unseen !== undefined)
      return `${unseen.name} at ${name} did not occur in ${formatDuration(untilUs)}, but each occurrence would reject requests for ${formatDuration(unseen.outageUs!)}. To measure the system without these outages, remove the setting that causes them`;
  }
  return undefined;
}

/**
 * Checks whether `run` is too short to measure the effect of retries and redeliveries. Even rare ones matter, because
 * they add load when the system is slow and can start a retry storm.
 *
 * `longer` is the same run with a later end. This function counts the retries and redeliveries after the end of `run`,
 * which excludes the many that occur at startup. It returns a description if there are some, but fewer than
 * `MIN_OCCURRENCES`. A higher count is enough to measure their effect.
 */
export function findRareFeedback(run: Run, longer: Run): string | undefined {
  const counts = new Map<string, number>();
  for (const [{ cluster }, sign] of [
    [longer, 1],
    [run, -1],
  ] as const)
    for (const node of cluster.nodes)
      for (const [index, measure] of Object.keys(node.program.metrics?.measures ?? {}).entries()) {
        if (!Object.hasOwn(FEEDBACK_MEASURES, measure)) continue;
        const key = `${FEEDBACK_MEASURES[measure]} "${cluster.spec.nodes[node.id]!.group ?? "clients"}"`;
        counts.set(key, (counts.get(key) ?? 0) + sign * measureNode(node, cluster.spec.untilUs)[index]!);
      }
  const rare = Array.from(counts).find(([, count]) => count > 0 && count < MIN_OCCURRENCES);
  const [fromUs, toUs] = [run.cluster.spec.untilUs, longer.cluster.spec.untilUs];
  return (
    rare &&
    `${rare[0]} occurs ${pluralize(rare[1], "time")} if the run continues from ${formatDuration(fromUs)} to ${formatDuration(toUs)}; ${MIN_OCCURRENCES} occurrences are needed`
  );
}

function nodesInUse({ scenario, cluster }: Run): Node[] {
  return nodesIn(cluster.nodes, namesInUse(scenario.document));
}

function reactionsAt({ program, state }: Node): readonly Reaction[] {
  return state === undefined ? [] : (program.recovery?.reactions?.(state) ?? []);
}

function sampleOf({ scenario, cluster }: Run, estimand: Estimand, spanUs: number): Sample {
  const { nodes, untilUs } = cluster.spec;
  const invocations = valuesOf(cluster.history).filter(({ type }) => type === "invoke");
  const total = invocations.length;
  const requests = nodes.map(({ kind, program, name }) => {
    if (kind === "client") return 0;
    const arrived = Object.keys(program.metrics?.measures ?? {}).indexOf("arrived");
    return arrived < 0 ? total : measureNode(cluster.nodeNamed(name)!, untilUs)[arrived]!;
  });
  for (const { node } of invocations) requests[node]!++;
  const reads = invocations.filter(({ f }) => f === "read").length;
  return { scenario, cluster, scale: spanUs / untilUs, estimand, requests, total, reads };
}

function systemBranches({ name = "cluster", program, settings, replicas }: System, sample: Sample): Branch[] {
  const { cluster, scenario, total, reads } = sample;
  const owner = `"${name}"`;
  const ids = replicas.map((one) => cluster.nodeNamed(one)!.id);
  const requests =
    program.metrics?.measures !== undefined && "arrived" in program.metrics.measures
      ? requestsAt(ids, sample)
      : total;
  const fractions = { all: 1, reads: reads / total, writes: 1 - reads / total };
  const changes = initialFaults(sample, replicas).filter((fault) => fault.do === "reconfigure");
  // Group the replicas by their options object. Replicas that override no options share the same object.
  const variants = new Map<unknown, NodeId[]>();
  const running = ids.filter((id) => cluster.nodes[id]!.phase !== "gone");
  for (const id of running) {
    const options = scenario.replicaOptions[id];
    if (!variants.has(options)) variants.set(options, []);
    variants.get(options)!.push(id);
  }
  const optionBranches = Array.from(variants).flatMap(([own, nodes]) => {
    const { pauses, ...options } = own as CycleOptions;
    const draws = (requests * nodes.length) / running.length;
    const pauseCount =
      pauses === undefined ? 0 : (nodes.length * cluster.spec.untilUs) / meanUs(pauses.interval);
    return [
      ...tailBranches(options, draws, owner, sample),
      ...tailBranches(pauses, pauseCount, `the pauses of ${owner}`, sample),
      ...timerBranches({ ...options, pauses: pauses && meanUs(pauses.interval) }, owner, sample),
    ];
  });
  const calls = programs[settings.program]!.calls(settings.options).flatMap(
    ({ system, probability = 1, only, weights }) => {
      const offered = requests * fractions[only ?? "all"];
      const callees =
        weights === undefined
          ? []
          : systemsOf(scenario.document).find((one) => one.name === system)!.replicas;
      return [
        ...(probability < 1
          ? [{ description: `the call from ${owner} to "${system}"`, expected: offered * probability }]
          : []),
        ...choiceBranches(
          callees.map((node) => [`a request from ${owner} to ${node}`, weights![node] ?? 1]),
          offered,
        ),
      ];
    },
  );
  return [
    ...calls,
    ...optionBranches,
    ...tailBranches([settings.disk, changes], requests, owner, sample),
    ...timerBranches(settings.disk, owner, sample),
  ];
}

function clientBranches(group: ClientGroup, sample: Sample): Branch[] {
  const owner = `"${group.name ?? "workload"}"`;
  const { mix = {}, keys = 1, keyDistribution } = group.workload as Load;
  const requests = expectRequests(group, sample);
  const branches = [
    ...choiceBranches(
      Object.entries(mix).map(([f, weight]) => [`the operation "${f}" of ${owner}`, weight]),
      requests,
    ),
    {
      description: `a request of ${owner} for the less popular half of its keys`,
      expected:
        requests * unpopularFraction(typeof keys === "number" ? keys : keys.length, keyDistribution?.alpha),
    },
    ...tailBranches(group.workload, requests, owner, sample),
  ];
  const own = { description: `a request of ${owner}`, expected: requests };
  // If the client group sends too few requests overall, report only that. Its individual operations and keys are rarer
  // still, but naming one of them in the message would hide the real cause.
  return requests * sample.scale < MIN_OCCURRENCES ? [own] : branches;
}

/**
 * Returns the expected number of requests from a client group in the run. This is normally the number that the group
 * sent. If it sent fewer than `MIN_OCCURRENCES`, that number depends too much on chance, so the result is computed from
 * the configured rate.
 */
function expectRequests({ workload, clients, count }: ClientGroup, sample: Sample): number {
  const { cluster, requests } = sample;
  const { rate = 0, thinkTime, from = 0 } = workload as Load;
  const activeUs = Math.max(0, cluster.spec.untilUs - from);
  const sent = clients.reduce((sum, one) => sum + requests[cluster.nodeNamed(one)!.id]!, 0);
  // A closed-loop client waits for a think time between requests. Estimate the group's request count as the smaller of:
  // - clients × active time / think time, which is too high if responses are slow.
  // - The number actually sent, plus one per client, which keeps the estimate above 0 if none was sent.
  if (thinkTime !== undefined)
    return activeUs && Math.min(sent + count, (count * activeUs) / meanUs(thinkTime));
  if (sent >= MIN_OCCURRENCES) return sent;
  const load = initialFaults(sample, clients).findLast((fault) => fault.do === "load");
  return activeUs * (load?.perUs ?? (typeof rate === "number" ? rate : rate[0]![1]));
}

/**
 * Returns the fraction of requests that go to the less popular half of the keys under Zipf's law. As a special case,
 * returns 0 for a uniform distribution (`alpha` is 0), because no key is then unpopular.
 */
function unpopularFraction(keys: number, alpha = 0): number {
  if (alpha === 0) return 0;
  let [all, unpopular] = [0, 0];
  for (let rank = 1; rank <= keys; rank++) {
    const weight = 1 / pow(rank, alpha);
    all += weight;
    if (rank > Math.ceil(keys / 2)) unpopular += weight;
  }
  return unpopular / all;
}

function networkBranches(sample: Sample): Branch[] {
  const { network, faults } = sample.cluster.spec;
  const linkBranches = (link: Partial<typeof network.defaults>, messages: number): Branch[] => [
    ...(["loss", "duplicate", "reorder"] as const).map((key) => ({
      description: `a message affected by the network's \`${key}\``,
      expected: messages * (link[key] ?? 0),
    })),
    ...tailBranches(link, messages, "the network", sample),
  ];
  // Estimate the number of messages that the network could affect. Every request needs at least two: the request itself
  // and its response.
  const messages = 2 * sample.total;
  return [
    ...linkBranches(network.defaults, messages),
    ...network.overrides.flatMap(({ from, to, link }) =>
      linkBranches(link, Math.min(requestsAt(from, sample), requestsAt(to, sample))),
    ),
    ...faults.flatMap(({ fault }) =>
      "probability" in fault
        ? [
            {
              description: `a message affected by the fault \`${fault.do}\``,
              expected: messages * fault.probability,
            },
          ]
        : [],
    ),
  ];
}

/**
 * Returns each alternative of a weighted choice with its expected count in `draws` draws. Returns nothing if there is
 * only one alternative.
 */
function choiceBranches(
  alternatives: readonly (readonly [description: string, weight: number])[],
  draws: number,
): Branch[] {
  const sum = alternatives.reduce((all, [, weight]) => all + weight, 0);
  return alternatives
    .filter(([, weight]) => weight < sum)
    .map(([description, weight]) => ({ description, expected: (draws * weight) / sum }));
}

function timerBranches(options: unknown, owner: string, sample: Sample): Branch[] {
  if (typeof options !== "object" || options === null) return [];
  return Object.entries(options).flatMap(([key, value]) => {
    if (typeof value !== "number") return timerBranches(value, owner, sample);
    const expected = sample.cluster.spec.untilUs / value;
    return TIMERS.has(key) && expected * sample.scale < MIN_PERIODS
      ? [{ description: `the timer \`${key}\` of ${owner}`, expected }]
      : [];
  });
}

function tailBranches(value: unknown, draws: number, owner: string, { scale, estimand }: Sample): Branch[] {
  return distributionsIn(value).flatMap((distribution) => {
    const needed = draws > 0 ? drawsNeeded(distribution, draws * scale, estimand) : undefined;
    return needed === undefined
      ? []
      : [
          {
            description: `the tail of a distribution of ${owner}`,
            expected: (MIN_OCCURRENCES * draws) / needed,
          },
        ];
  });
}

function requestsAt(nodes: readonly NodeId[], { requests }: Sample): number {
  return nodes.reduce((sum, id) => sum + requests[id]!, 0);
}

/** Returns the faults at time 0 that applied to one of the named nodes. They are effectively part of the configuration. */
function initialFaults({ cluster }: Sample, names: readonly string[]): Fault[] {
  const selected = new Set(names);
  return valuesOf(cluster.notes).flatMap(({ timeUs, fault }) =>
    timeUs === 0 && fault?.nodes.some((id) => selected.has(cluster.nameOf(id))) === true ? fault.fault : [],
  );
}
