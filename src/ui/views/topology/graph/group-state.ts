import { formatInstant, pluralize } from "../../../../base/index.ts";
import {
  exchangeOf,
  isActiveLeader,
  nodeRates,
  onlyEnqueues,
  phaseAt,
  queueLoad,
  streamLoad,
  utilizationOf,
  type CallGroup,
  type NodePhase,
  type NodeStatus,
  type RunData,
  type RunInfo,
} from "../../../../session/index.ts";
import { formatInteger, formatMean, formatRate } from "../../../shared/format/time.ts";
import { describeStopped, formatCounts, hasAssumedLimit } from "../../services/data/load-labels.ts";
import { formatSystemLabels, formatWholePercent } from "../../services/data/system-labels.ts";
import { systemAt } from "../../services/data/system-state.ts";
import type { LoadNow } from "../../services/data/use-load.ts";
import type { Line } from "../label.tsx";

type NodeMark = NodeStatus | NonNullable<NodePhase["replica"]> | "ejected" | "failing" | "leader";

/** What the mark of a group shows at one metrics sample. */
export interface GroupState {
  /** Fractions of a service's capacity. */
  readonly working: number;
  readonly blocked: number;
  /** Whether the group has a backlog because of its own work. */
  readonly isSaturated: boolean;
  /** The length of its queue, if that is worth showing. */
  readonly queued: number;
  /** The nodes that exist. `version` is an index into the versions of a replica set, or else 0. */
  readonly nodes: readonly {
    readonly id: number;
    readonly status: NodeMark;
    readonly version: number;
    readonly zone: string | undefined;
  }[];
  /** Most important first. */
  readonly captions: readonly Line[];
  /** The time of the sample, which explains why a count can differ from the exact one in the inspector. */
  readonly sampledUs?: number;
}

/** A shorter queue is omitted, so that the mark does not flicker under normal load. */
const MIN_QUEUE = 5;
const SATURATED = 0.9;
/** A replica that fails more than this fraction of its requests is marked. A lower one would mark replicas by chance. */
const FAILING = 0.9;

export function groupState(info: RunInfo, data: RunData, now: LoadNow, name: string): GroupState {
  const { load, row, window, timeUs } = now;
  const group = load.group(name);
  if (group === undefined)
    return {
      working: 0,
      blocked: 0,
      isSaturated: false,
      queued: 0,
      nodes: [],
      captions: [["Click to add", "ta"]],
    };
  const markOf = (node: number): NodeMark => {
    const phase = phaseAt(data, node, timeUs);
    if (phase?.status === "down" || phase?.status === "paused") return phase.status;
    if (phase?.replica !== undefined && phase.replica !== "ready") return phase.replica;
    if (load.isEjected(node, row)) return "ejected";
    if (group.controller !== undefined) {
      const { offered = 0, errors = 0 } = nodeRates(load, node, load.rowsOf(row, window)) ?? {};
      if (errors > FAILING * offered) return "failing";
    }
    return isActiveLeader(phase) ? "leader" : "up";
  };
  const versionOf = (node: number): string => info.nodes[node]!.slot?.version ?? "";
  const { versions = [""] } = group;
  const nodes = load.existing(group.nodes, timeUs).map((id) => ({
    id,
    status: markOf(id),
    version: versions.indexOf(versionOf(id)),
    zone: info.nodes[id]!.slot?.zone,
  }));
  // Only ready replicas get requests, so a count of all would overstate the progress of a rollout.
  const ready = nodes.filter(({ id }) => load.replicaPhaseOf(id, timeUs) === "ready");
  const counts = versions.length > 1 ? formatCounts(ready.map(({ id }) => versionOf(id))).join(", ") : "";
  const byVersion = counts !== "" && ready.length < nodes.length ? `${counts} ready` : counts;
  const stopped = describeStopped(load, group.nodes, timeUs).map((text): Line => [text, "tf tb"]);
  // The last sample does not describe a node that has stopped or resumed since.
  const isStale = data.samples !== undefined && load.isStale(group.nodes, timeUs);
  const isDown = nodes.length > 0 && nodes.every(({ status }) => status === "down");
  const backlog =
    group.kind === "queue"
      ? queueLoad(load, group, row).waiting
      : group.kind === "stream"
        ? streamLoad(load, group, row).lag
        : (load.series(name).at("queued", row) ?? 0);
  const { working, blocked } = utilizationOf(load, name, row, window);
  const isBusy =
    group.kind === "service"
      ? working >= SATURATED
      : info.nodes[group.nodes[0]!]!.cpuPerEventUs !== undefined && backlog >= 4 * MIN_QUEUE;
  const figures = isStale ? [["no current counts", "t3"] as const] : captionsOf(info, data, now, group);
  const isFailure = ([, className]: Line): boolean => byVersion !== "" && className === "tf";
  return {
    working,
    blocked,
    ...(data.samples !== undefined && { sampledUs: load.timeAt(row) }),
    isSaturated: isBusy && stopped.length === 0,
    queued: isStale || backlog < MIN_QUEUE ? 0 : backlog,
    nodes,
    captions: isDown
      ? stopped
      : [
          ...stopped,
          ...(nodes.length === 0 ? [["no replicas", "tf tb"] as const] : []),
          // A small picture has space for only one line, which must show the failures.
          ...figures.filter(isFailure),
          ...(byVersion === "" ? [] : [[byVersion, "t2"] as const]),
          ...figures.filter((line) => !isFailure(line)),
        ],
  };
}

function captionsOf(
  info: RunInfo,
  data: RunData,
  { load, row, window, timeUs }: LoadNow,
  group: CallGroup,
): Line[] {
  const { name, kind, nodes } = group;
  const when = (rate: number, text: string, className = "tf"): Line[] =>
    rate > 0 ? [[text, className]] : [];
  if (kind === "store") {
    const { status, leader } = systemAt(data, nodes, info.nodes, timeUs);
    const leaders = nodes.filter((node) => isActiveLeader(phaseAt(data, node, timeUs))).length;
    if (nodes.length === 1) return [["Store", "t2"]];
    const lead: Line =
      leaders > 1 ? [`${leaders} leaders`, "tf tb"] : [status, leader === undefined ? "tf" : "tl"];
    return [...(status === "" ? [] : [lead]), [pluralize(nodes.length, "node"), "t2"]];
  }
  if (kind === "registry") return [["Registry", "t2"]];
  if (kind === "pooler") return [["Connection pooler", "t2"]];
  if (kind === "push-server") return [["Push server", "t2"]];
  if (kind === "subscribers")
    return [[`${formatInteger(load.series(name).at("connected-subscribers", row) ?? 0)} connected`, "t2"]];
  if (kind === "router") return [["Shard router", "t2"]];
  if (kind === "controller") {
    const managed = load.groups.find(({ controller }) => controller === name)?.nodes;
    if (managed === undefined) {
      // Only a rule has a trigger.
      const idle = info.ruleTargets.some(({ from }) => from === name) ? "not triggered" : "Controller";
      const last = data
        .notesOf("decision")
        .findLast(
          (note) => note.node === nodes[0] && note.timeUs <= timeUs && note.text.startsWith("triggers"),
        );
      return [last === undefined ? [idle, "t2"] : [`triggered at ${formatInstant(last.timeUs)}`, "tc tb"]];
    }
    const phases = load.existing(managed, timeUs).map((node) => load.replicaPhaseOf(node, timeUs));
    const [ready, desired] = [
      phases.filter((one) => one === "ready").length,
      load.desiredReplicas(managed, timeUs),
    ];
    return [
      [`${formatInteger(ready)} ready, ${formatInteger(desired)} desired`, ready < desired ? "tc tb" : "t2"],
      ...formatCounts(phases.filter((one) => one !== "ready")).map((text): Line => [text, "t2"]),
    ];
  }
  if (data.samples === undefined) return [];
  if (kind === "clients" && row < 0) return [["Clients", "t2"]];
  if (kind === "clients") {
    const { retries, sent, inTime, errors } = exchangeOf(load, group, row, window);
    // There is space for only one word.
    const repeats = load.repeatsOf(group.name).replace("retries and hedges", "resent");
    const success = onlyEnqueues(info, name) ? "Enqueued" : "Goodput";
    return [
      ...when(retries, `${formatWholePercent(retries / sent)} ${repeats}`, "tc tb"),
      [`${success} ${formatRate(inTime)}`, `success-rate ${inTime > 0 || errors === 0 ? "t2" : "tf tb"}`],
      ...when(errors, `${formatMean(errors)} errors/s`),
      [load.describeWindow(row, window), "t3"],
    ];
  }
  if (kind === "load-balancer") {
    const backend = load.group(info.calls.find(({ from }) => from === name)?.to ?? "");
    const isStandby = ({ controller, version }: { controller: number; version: string }): boolean =>
      data
        .notesOf("standby")
        .findLast(
          (note) => note.node === controller && note.text === version && note.timeUs <= load.timeAt(row),
        )?.value === 1;
    // A load balancer does not know the replicas that are not ready, or are on standby.
    const known = backend?.nodes.filter((node) => {
      const { slot } = info.nodes[node]!;
      return (
        slot === undefined || (load.replicaPhaseOf(node, load.timeAt(row)) === "ready" && !isStandby(slot))
      );
    });
    const [healthy, all] = [load.serversInUse(name, row), known?.length ?? 0];
    const title = nodes.length > 1 ? `${nodes.length} balancers` : "Load balancer";
    return [...when(row < 0 ? 0 : all - healthy, `${healthy} of ${all} in use`), [title, "t2"]];
  }
  if (kind !== "service") return formatSystemLabels(load, group, row, window).map((text) => [text, "t2"]);
  const { rejected, failed, capacity } = load.service(name, row, window);
  const degraded = load.rate(name, "degraded", row, window) ?? 0;
  const { blocked } = utilizationOf(load, name, row, window);
  const isBlocked =
    blocked > 0.5 && nodes.every((node) => ["up", "stopped"].includes(load.statusOf(node, timeUs)));
  return [
    ...when(rejected, `${formatRate(rejected)} rejected`),
    ...when(failed, `${formatMean(failed)} errors/s`),
    ...when(degraded, `${formatRate(degraded)} degraded`, "tc"),
    ...when(Number(isBlocked), `${formatWholePercent(blocked)} blocked`),
    ...(capacity === undefined
      ? []
      : [[`Capacity ${hasAssumedLimit(info, name) ? "unknown" : formatRate(capacity)}`, "t2"] as const]),
  ];
}
