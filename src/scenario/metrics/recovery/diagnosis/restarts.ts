/** Explains the failures of a replica set whose controller keeps restarting or replacing replicas, or marking them unready. */
import {
  capitalize,
  formatInstant,
  formatList,
  formatNumber,
  pluralize,
  reachable,
  sum,
} from "../../../../base/index.ts";
import type { Cluster } from "../../../../runtime/index.ts";
import type { Disturbance } from "../disturbances.ts";
import { admittedWhenBusy, failureRatio, requiredByFailingClients, type Evidence } from "./bottleneck.ts";
import { compareOutcomes, idsOf, type ControlRuns } from "./counterfactual.ts";
import { MARGIN } from "./demand.ts";
import type { Diagnosis } from "./diagnosis.ts";
import { describeFaults } from "./fault-labels.ts";
import { missingLease } from "./leases.ts";
import { describeDeepChecks, MeasuredSystem, type LoadWindow } from "./load-window.ts";
import {
  countKills,
  countRepeatedReplacements,
  describeKills,
  findRecurringRestarts,
  findRestartLoop,
  isKill,
  shareOf,
  type PhaseSpan,
} from "../replica-history.ts";

const MAX_CUT_OFF = 5;
/** From this fraction of failed requests, a control run tests even probes that remove few replicas. */
const MIN_FAILURES = 0.01;

/**
 * Adds restarts and failed probes to a diagnosis. They replace it if most of the failures do not occur in a control run
 * without probes, or if they leave almost no replica ready and the congestion is that of a caller.
 *
 * @param found - The diagnosis of the queues in the same time span, if there is one.
 * @param explainControl - Returns a sentence about the cause of the failures in a control run, if it finds one.
 */
export function withRestarts(
  found: Diagnosis | undefined,
  { components, phases }: MeasuredSystem,
  { window, isFinal, active, faults }: Evidence,
  controls: ControlRuns,
  explainControl: (control: MeasuredSystem, window: LoadWindow) => string | undefined,
): Diagnosis | undefined {
  if (phases.length === 0 || !hasUnservedRequests(components, window)) return found;
  const meanOf = (spans: readonly PhaseSpan[]): number => sum(spans.map((one) => shareOf(one, window)));
  const required = requiredByFailingClients(components, window);
  const suspects = required.size > 0 ? required : requiredByFailingClients(components, window, MIN_FAILURES);
  const [worst] = Array.from(suspects, (service) => {
    const ids = idsOf([service]);
    const own = phases.filter(({ node, phase }) => ids.has(node) && phase !== "draining");
    const removed = own.filter(({ reason }) => reason !== undefined);
    return { service, own, removed, share: meanOf(removed) / meanOf(own) };
  })
    .filter(({ share }) => share > 0)
    .sort((a, b) => b.share - a.share);
  if (worst === undefined) return found;
  const { service, own, removed, share } = worst;
  const lengthUs = window.toUs - window.fromUs;
  // A restart no longer explains why a process that has run for this long is not ready.
  const isWaiting = ({ phase, runningUs = Infinity, toUs }: PhaseSpan): boolean =>
    phase === "restarting" && Math.min(toUs, window.toUs) - runningUs >= lengthUs;
  const [main] = Array.from(Map.groupBy(removed, (one) => isWaiting(one) || one.reason).values()).sort(
    (a, b) => meanOf(b) - meanOf(a),
  );
  const waits = isWaiting(main![0]!);
  const waiting = new Set(main!.flatMap((one) => (waits && shareOf(one, window) > 0 ? one.node : [])));
  const lease = missingLease(
    service.reserved.filter(({ id }) => waiting.has(id)),
    window,
  );
  const { phase, reason } = waits
    ? { phase: "unready", reason: lease === undefined ? "pass the probes" : `get a lease from ${lease}` }
    : main![0]!;
  const restarted = removed.filter((one) => one.phase === "restarting" && one.fromUs < window.toUs);
  const pauses = faults.filter(({ kind, isLasting }) => kind === "pause" && !isLasting);
  const endsPause = ({ toUs, nodes }: Disturbance, { node, fromUs }: PhaseSpan): boolean =>
    fromUs === toUs && nodes.includes(node);
  // A restart that ends a pause is a repair, however often the pause recurs.
  const unforced = restarted.filter((one) => !pauses.some((pause) => endsPause(pause, one)));
  const ids = idsOf([service]);
  const kills = phases.filter((one) => isKill(one) && ids.has(one.node) && one.fromUs < window.toUs);
  const noun = phase === "starting" ? "replacement" : "restart";
  const isLoop =
    noun === "replacement"
      ? countRepeatedReplacements(kills, phases) > 0
      : Array.from(Map.groupBy(unforced, ({ node }) => node).values()).some(
          (all) => all.length > 1 && !isWaiting(all.at(-1)!) && all.at(-1)!.toUs > window.fromUs - lengthUs,
        );
  const unready = lease === undefined ? "failed readiness probes" : `missing leases from ${lease}`;
  const cause = phase === "unready" ? unready : isLoop ? `a ${noun} loop` : `${noun}s`;
  const verb = !isFinal ? "kept" : cause.endsWith(" loop") ? "keeps" : "keep";
  const clause = `${cause} ${verb} replicas of ${service.name} unavailable`;
  const ready = meanOf(own.filter((one) => one.phase === "ready"));
  // If a repaired replica keeps restarting, its pause is no longer the reason.
  const killedPauses = (isLoop ? pauses : []).filter((fault) =>
    restarted.some((one) => endsPause(fault, one)),
  );
  const isMinor = share < MARGIN || required.size === 0;
  const failed = failureRatio(components, window);
  // Rare restarts or failures must not hide a congestion.
  if (isMinor && (found !== undefined || failed < MIN_FAILURES)) return found;
  const measured = reason!.includes("probe")
    ? controls.measureUnprobed(service, killedPauses, window)
    : undefined;
  const control = measured === undefined || "reason" in measured ? undefined : measured;
  const unprobed = control?.window(window.fromUs, window.toUs);
  const comparison = control && compareOutcomes(components, window, control);
  const isCause = comparison?.isRelieved === true;
  if (isMinor && !(isCause && failureRatio(components, unprobed!) <= failed / 2)) return found;
  const detail = [
    `On average, ${formatNumber(ready < 0.05 ? 0 : ready)} of ${formatNumber(meanOf(own))} replicas ${isFinal ? "are" : "were"} ready.`,
    waits
      ? `${pluralize(waiting.size, "replica")} ${isFinal ? (waiting.size === 1 ? "is" : "are") : waiting.size === 1 ? "was" : "were"} running after a restart, but could not ${reason!}.`
      : phase === "unready"
        ? `The controller marked replicas unready because ${reason!}.`
        : `By ${formatInstant(window.toUs)}, the controller had made ${countKills(kills)} in total, mostly because ${reason!.replace(/^OOM/, "a replica was OOM")}.`,
    ...(comparison === undefined
      ? []
      : [
          `In a control run without probes${killedPauses.length === 0 ? "" : ", in which each pause still ends at the time of its restart"}, ${comparison.description}.`,
        ]),
  ].join(" ");
  const victim =
    ready <= 2 * MARGIN * meanOf(own)
      ? Array.from(reachable(service.callers, ({ callers }) => callers)).find(
          (one) => one !== service && one.name === found?.bottleneck?.system,
        )
      : undefined;
  if (found?.bottleneck !== undefined && !isCause && victim === undefined)
    return {
      ...found,
      headline: `${found.headline}; in addition, ${clause}`,
      detail: `${found.detail} ${detail}`,
      restarting: service.name,
    };
  // Probes that remove a broken replica respond to a failure, and do not cause it.
  const isResponse = comparison?.isRelieved === false;
  const other = isResponse ? explainControl(control!.during(window), unprobed!) : undefined;
  return {
    headline: isResponse
      ? `Replicas of ${service.name} ${isFinal ? "fail" : "failed"} their probes${isLoop && phase !== "unready" ? ` in a ${noun} loop` : ""}, but the probes are not the main cause of the failed requests`
      : isMinor
        ? `The probes of ${service.name} ${isFinal ? "cause" : "caused"} most of the failed requests`
        : capitalize(clause),
    detail:
      detail +
      (other === undefined ? "" : ` ${other}`) +
      (victim === undefined
        ? ""
        : ` Meanwhile, ${victim.name}, which depends on ${service.name}, ${isFinal ? "is" : "was"} congested.`) +
      describeFaults(active),
    fromUs: window.fromUs,
    toUs: window.toUs,
    isOngoing: isFinal,
    path: [service.name],
    admitted: admittedWhenBusy(service, window),
    loop: isCause ? "probes" : "unknown",
    retrying: [],
    restarting: service.name,
  };
}

/** Returns whether a request fails, or the requests in flight grow by more than the few that the window's end can cut off. */
function hasUnservedRequests(components: MeasuredSystem["components"], window: Evidence["window"]): boolean {
  const clients = components.flatMap(({ kind, nodes }) => (kind === "clients" ? nodes : []));
  const pending = window.rate(clients, "started") - window.rate(clients, "ok");
  const isClosedLoop = window.mean(clients, "load") === 0;
  return (
    isClosedLoop || window.rate(clients, "failed", "unknown") > 0 || pending > window.perSecond(MAX_CUT_OFF)
  );
}

/**
 * Adds the restarts and replacements that `withRestarts` omits, because they affect few replicas or no failing client waits for them.
 *
 * @param found - Undefined if the run has too few requests for a diagnosis of its load.
 */
export function withRestartLoops(found: Diagnosis | undefined, cluster: Cluster): Diagnosis | undefined {
  const { untilUs: toUs } = cluster.spec;
  const loops = Array.from(cluster.members.keys()).flatMap((name) => {
    if (name === found?.restarting) return [];
    const names = new Set([name]);
    const loop =
      findRestartLoop(cluster, names, toUs) ?? findRecurringRestarts(cluster, names, { fromUs: 0, toUs });
    const sentence = loop === undefined ? describeKills(cluster, name) : `The replica ${loop}.`;
    if (sentence === undefined) return [];
    const checks = sentence.includes("leaked") ? describeLeakingChecks(cluster, name) : "";
    return { name, sentence: sentence + checks, isLoop: loop !== undefined };
  });
  if (loops.length === 0) return found;
  const names = formatList(
    loops.map(({ name }) => name),
    " and ",
  );
  const base = found ?? {
    headline: loops.every(({ isLoop }) => isLoop)
      ? `Replicas of ${names} restart repeatedly`
      : `Replicas of ${names} were restarted or replaced`,
    detail: "The run has too few requests to diagnose its load.",
    fromUs: 0,
    toUs,
    isOngoing: false,
    path: [],
    loop: "unknown",
    retrying: [],
  };
  return { ...base, detail: [base.detail, ...loops.map(({ sentence }) => sentence)].join(" ") };
}

/** Returns a sentence with a leading space if deep health checks are among the requests that leak memory. */
function describeLeakingChecks(cluster: Cluster, name: string): string {
  const system = new MeasuredSystem(cluster);
  const window = system.window(0, cluster.spec.untilUs);
  const { reserved } = system.components.find((one) => one.name === name)!;
  const checks = window && describeDeepChecks(reserved, window);
  return checks === undefined ? "" : ` The leak includes ${checks}.`;
}

/** Names the latest restart in a window of a replica that failing clients need. It loses its requests, however brief it is. */
export function describeRestart(
  { components, phases }: MeasuredSystem,
  window: LoadWindow,
): string | undefined {
  const needed = Array.from(requiredByFailingClients(components, window));
  const ids = idsOf(needed);
  const last = phases.findLast(
    ({ node, phase, fromUs }) =>
      phase === "restarting" && fromUs >= window.fromUs && fromUs < window.toUs && ids.has(node),
  );
  if (last?.reason === undefined) return undefined;
  const { name } = needed.find((one) => idsOf([one]).has(last.node))!;
  return `a replica of ${name} restarted at ${formatInstant(last.fromUs)}: ${last.reason}`;
}
