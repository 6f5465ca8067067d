/** Reserves the nodes of a replica set before the run, so that node IDs and random streams never change. */
import { formatDuration, formatList, memoize, withoutKeys } from "../../base/index.ts";
import {
  meanUs,
  SELECTOR_KEYWORDS,
  type OptionProblem,
  type ReplicaSetPlan,
  type ReplicaSlot,
} from "../../runtime/index.ts";
import {
  DEFAULTS,
  FIRST_VERSION,
  startupTimeOf,
  versionNames,
  zoneAt,
  type ControllerOptions,
  type ReplicaSetConfig,
} from "./options.ts";
import { PROBES } from "./state.ts";
import { warmPoolSize } from "./warm-pool.ts";

/** The maximum number of nodes that a version reserves beyond `maxReplicas`, for draining and failed replicas. */
const MAX_SPARE_NODES = 100;

export function planReplicaSet(
  config: ReplicaSetConfig,
  system: string,
  replicas: number,
  queues: readonly string[],
  hasRegistry: boolean,
): ReplicaSetPlan {
  const { versions = {} } = config;
  const maxReplicas = Math.max(replicas, config.maxReplicas ?? replicas);
  const count = maxReplicas + Math.min(maxReplicas, MAX_SPARE_NODES);
  const isAutoscaled = config.autoscale !== undefined;
  const names: string[] = [];
  const slots: ReplicaSlot[] = [];
  for (const version of versionNames(config)) {
    const prefix = version === FIRST_VERSION ? system : `${system}-${version}-`;
    const slotIn = (isInitial: boolean) =>
      memoize((zone: string | undefined) => ({ version, zone, isInitial, isAutoscaled }));
    const [initial, later] = [slotIn(version === FIRST_VERSION), slotIn(false)];
    for (let index = 0; index < count; index++) {
      names.push(`${prefix}${index + 1}`);
      slots.push((index < replicas ? initial : later)(zoneAt(config, index)));
    }
  }
  const options = {
    ...DEFAULTS,
    ...config,
    system,
    replicas,
    maxReplicas,
    nodesPerVersion: count,
    avoidsReuse: hasRegistry,
  } as ControllerOptions;
  const overrides = Object.entries(versions).map(
    ([version, own]) => [version, withoutKeys(own, ["startupTime"])] as const,
  );
  return {
    names,
    slots,
    versions: Object.fromEntries(overrides),
    maxReplicas,
    options,
    deepChecks: PROBES.flatMap((name) => {
      const endpoint = config[name]?.endpoint;
      return endpoint === undefined ? [] : { at: [name, "endpoint"], endpoint };
    }),
    problems: problemsOf(config, options, queues),
    warnings: startupWarnings(config),
  };
}

/** Warns about a probe that restarts replicas before they can finish starting. */
function startupWarnings(config: ReplicaSetConfig): ReplicaSetPlan["warnings"] {
  // A startup probe disables the liveness probe until the replica has started.
  const name = config.startupProbe === undefined ? "livenessProbe" : "startupProbe";
  const probe = config[name];
  if (probe === undefined) return [];
  const deadlineUs = probe.initialDelay + (probe.failureThreshold - 1) * probe.interval;
  const slow = versionNames(config).filter((version) => {
    const startupTime = startupTimeOf(config, version);
    return startupTime !== undefined && meanUs(startupTime) > deadlineUs;
  });
  if (slow.length === 0) return [];
  const versions = slow.length < versionNames(config).length ? ` of ${formatList(slow, " and ")}` : "";
  const alternative = name === "livenessProbe" ? ", or add a `startupProbe`" : "";
  const warning = `the probe kills a replica that has not started ${deadlineUs === 0 ? "immediately" : `after ${formatDuration(deadlineUs)}`}, which is less than the mean \`startupTime\`${versions}, so a new or restarted replica may never become ready. Increase its \`initialDelay\` or \`failureThreshold\`${alternative}`;
  return [{ at: [name], warning }];
}

function problemsOf(
  config: ReplicaSetConfig,
  options: ControllerOptions,
  queues: readonly string[],
): OptionProblem[] {
  const { replicas, maxReplicas, autoscale, versions = {}, zones = [], preStopDelay } = options;
  const problems: OptionProblem[] = [];
  const report = (option: OptionProblem["option"], problem: string, found: unknown, accepted: string): void =>
    void problems.push({ option, problem, found: String(found), accepted: [accepted] });
  if (config.maxReplicas !== undefined && config.maxReplicas < replicas)
    report(
      "maxReplicas",
      "`maxReplicas` must be at least `replicas`",
      config.maxReplicas,
      `${replicas} or more`,
    );
  if (autoscale !== undefined && config.maxReplicas === undefined)
    report(
      "autoscale",
      "`autoscale` requires `maxReplicas`",
      "autoscale",
      "`maxReplicas` next to `replicas`",
    );
  else if (autoscale !== undefined && autoscale.minReplicas > maxReplicas)
    report(
      ["autoscale", "minReplicas"],
      "`minReplicas` must be at most `maxReplicas`",
      autoscale.minReplicas,
      `1 to ${maxReplicas}`,
    );
  if (autoscale?.metric === "queue-length" && !queues.includes(autoscale.source))
    problems.push({
      option: ["autoscale", "source"],
      problem: "`source` must name a queue or a stream under `services`",
      found: autoscale.source,
      accepted: queues,
    });
  if (config.warmPool !== undefined && config.startupTime === undefined)
    report(
      "warmPool",
      "`warmPool` requires `startupTime`, because a warm pool has no effect if replicas start immediately",
      "warmPool",
      "`startupTime` next to `warmPool`",
    );
  else if (config.warmPool !== undefined && warmPoolSize(options, 0) === 0)
    report(
      ["warmPool", "maxPreparedCapacity"],
      "the warm pool would always be empty",
      0,
      "1 or more, or a `minSize`",
    );
  if (config.preStopDelay !== undefined && preStopDelay > options.terminationGracePeriod)
    report(
      "preStopDelay",
      "`preStopDelay` is part of the `terminationGracePeriod`, so it cannot be longer",
      formatDuration(preStopDelay),
      `at most ${formatDuration(options.terminationGracePeriod)}`,
    );
  for (const key of Object.keys(versions).filter((one) =>
    [FIRST_VERSION, ...SELECTOR_KEYWORDS].includes(one),
  ))
    problems.push({
      option: "versions",
      key,
      problem: `"${key}" cannot name a new version: it is ${key === FIRST_VERSION ? "the name of the initial version" : "a keyword in faults"}`,
      found: key,
      accepted: ["another name, such as v2"],
    });
  const repeated = zones.findIndex((zone, index) => zones.indexOf(zone) < index);
  if (repeated >= 0)
    report(["zones", repeated], "each zone must be listed only once", zones[repeated], "another name");
  return problems;
}
