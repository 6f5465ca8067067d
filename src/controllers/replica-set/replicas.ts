/** The life cycle of single replicas: placement, startup, probes, restarts and termination, as in a kubelet. */
import { formatDuration, pluralize, pow } from "../../base/index.ts";
import { beginCall, type CallResult } from "../../rpc/index.ts";
import { healthCheckOf, type NodeId, type ReplicaPhase } from "../../runtime/index.ts";
import { readCounter } from "./readings.ts";
import { startupTimeOf, versionNames, type ControllerOptions } from "./options.ts";
import {
  createReplica,
  explain,
  PROBES,
  type Controller,
  type ProbeName,
  type Replica,
  type VersionSet,
} from "./state.ts";
import { takeFromWarmPool } from "./warm-pool.ts";

/** The interval at which a draining replica is checked for requests in flight. */
const DRAIN_POLL_US = 100_000;
/** The delay before another attempt to act on an unreachable replica. */
export const UNREACHABLE_RETRY_US = 1_000_000;

/** Sets the desired size of a version's set, and creates or deletes replicas. Deletes unready replicas first, then the newest. */
export function resize(controller: Controller, set: VersionSet, desired: number): void {
  const { replicas } = controller.state;
  set.desired = desired;
  if (set.nodes.length < desired) place(controller, set);
  const excess = set.nodes.length - desired;
  if (excess <= 0) return;
  const unreadyCount = Math.min(excess, set.nodes.length - set.ready);
  const [ready, unready, kept]: [Replica[], Replica[], NodeId[]] = [[], [], []];
  while (ready.length + unready.length < excess) {
    const replica = replicas.get(set.nodes.pop()!)!;
    if (replica.phase === "ready" && ready.length < excess - unreadyCount) ready.push(replica);
    else if (replica.phase !== "ready" && unready.length < unreadyCount) unready.push(replica);
    else kept.push(replica.node);
  }
  for (const node of kept.toReversed()) set.nodes.push(node);
  for (const replica of [...unready, ...ready].toReversed()) terminate(controller, replica);
}

/** Returns the first of the consecutive nodes that a version reserves. They cycle through the zones. */
function firstNodeOf({ state: { options }, ctx }: Controller, { version }: VersionSet): NodeId {
  return ctx.resolve(options.system)[versionNames(options).indexOf(version) * options.nodesPerVersion]!;
}

/**
 * Creates a set's missing replicas. Each is placed in the zone with the fewest replicas that has an available node. A
 * node in `vacated` is taken only if its zone has no other.
 */
function place(controller: Controller, set: VersionSet): void {
  const { state, ctx } = controller;
  const { options, replicas } = state;
  const { control } = ctx;
  const { zoneSizes, vacated } = set;
  const first = firstNodeOf(controller, set);
  const end = first + options.nodesPerVersion;
  const isAvailable = (node: NodeId): boolean =>
    !replicas.has(node) && !control.hasFailed(node) && control.canReach(node);
  const nextInZone = (from: NodeId): NodeId => {
    let node = from;
    while (node < end && (vacated.has(node) || !isAvailable(node))) node += zoneSizes.length;
    return node;
  };
  const vacatedInZone = (index: number): NodeId | undefined => {
    for (const node of vacated)
      if ((node - first) % zoneSizes.length === index && isAvailable(node)) return node;
    return undefined;
  };
  while (first + set.firstFree < end && replicas.has(first + set.firstFree)) set.firstFree++;
  const zones = zoneSizes
    .map((_, offset) => ({
      index: (set.firstFree + offset) % zoneSizes.length,
      next: nextInZone(first + set.firstFree + offset),
    }))
    .sort((a, b) => a.next - b.next);
  let [warm, cold, reused] = [0, 0, 0];
  while (set.nodes.length < set.desired) {
    for (const zone of zones) zone.next = nextInZone(zone.next);
    const [zone] = zones
      .filter(({ index, next }) => next < end || vacatedInZone(index) !== undefined)
      .sort((a, b) => zoneSizes[a.index]! - zoneSizes[b.index]!);
    if (zone === undefined) break;
    zoneSizes[zone.index]!++;
    const node = zone.next < end ? zone.next : vacatedInZone(zone.index)!;
    if (vacated.delete(node)) reused++;
    const replica = createReplica(
      node,
      state.sets.indexOf(set),
      ctx.monotonicTime(),
      options.readinessGate !== true,
    );
    replicas.set(node, replica);
    set.nodes.push(node);
    state.changedNodes.add(node);
    ctx.control.setPhase(node, replica.phase);
    const isWarm = takeFromWarmPool(controller, set.version);
    if (isWarm) warm++;
    else cold++;
    boot(controller, replica, isWarm);
  }
  const isBlocked = set.nodes.length < set.desired;
  if (isBlocked && !set.isBlocked)
    explain(
      controller,
      `cannot start ${pluralize(set.desired - set.nodes.length, "replica")} of ${set.version}: all ${options.nodesPerVersion} nodes that \`maxReplicas\` reserves are in use, down or unreachable`,
    );
  set.isBlocked = isBlocked;
  if (reused > 0)
    explain(
      controller,
      `reuses the addresses of deleted replicas for ${pluralize(reused, "replica")} of ${set.version}, so an outdated answer of a registry can reach them: all ${options.nodesPerVersion} nodes that \`maxReplicas\` reserves have been used`,
    );
  if (warm > 0) state.triggered.add("warmPool");
  if (options.warmPool !== undefined && warm + cold > 0)
    explain(
      controller,
      `starts ${pluralize(warm + cold, "replica")}: ${warm} from the warm pool and ${cold} cold`,
    );
}

/** Starts a replica's process. It accepts requests after its `startupTime` or `resumeTime`, but its probes begin now. */
function boot(controller: Controller, replica: Replica, isWarm = false): void {
  const { state, ctx } = controller;
  const { options } = state;
  state.triggered.add("startupProbe").add("readinessProbe.initialDelay");
  replica.process = "booting";
  replica.bootedUs = ctx.monotonicTime();
  replica.streaks = [0, 0, 0];
  replica.probing = {};
  replica.hasPassedStartup = options.startupProbe === undefined;
  replica.passesReadiness = options.readinessProbe === undefined;
  const startupTime = isWarm
    ? options.warmPool!.resumeTime
    : startupTimeOf(options, state.sets[replica.set]!.version);
  wakeIn(controller, replica, startupTime === undefined ? 0 : ctx.sampleUs(startupTime));
  for (const name of PROBES) {
    const probe = options[name];
    if (probe !== undefined) ctx.setTimer(name, probe.initialDelay, replica.node);
  }
}

/**
 * Sets the timers of a replica that already exists when the controller starts. Each probe starts at a random offset,
 * but not before its `initialDelay`.
 */
export function adopt({ state: { options }, ctx }: Controller, replica: Replica): void {
  const { node, dueUs, bootedUs } = replica;
  replica.probing = {};
  if (dueUs < Infinity) ctx.setTimer("lifecycle", Math.max(0, dueUs - ctx.monotonicTime()), node);
  for (const name of PROBES) {
    const probe = options[name];
    if (probe === undefined) continue;
    const offsetUs = Math.floor(ctx.random() * probe.interval);
    ctx.setTimer(name, Math.max(offsetUs, bootedUs + probe.initialDelay - ctx.monotonicTime()), node);
  }
}

function wakeIn({ ctx }: Controller, replica: Replica, delayUs: number): void {
  replica.dueUs = ctx.monotonicTime() + delayUs;
  ctx.setTimer("lifecycle", delayUs, replica.node);
}

/** Takes the next step of a replica's life cycle. */
export function onLifecycleTimer(controller: Controller, replica: Replica): void {
  const { state, ctx } = controller;
  const { node } = replica;
  replica.dueUs = Infinity;
  if (!ctx.control.canReach(node)) wakeIn(controller, replica, UNREACHABLE_RETRY_US);
  else if (replica.phase === "draining") drain(controller, replica);
  else if (replica.process === "backoff") boot(controller, replica);
  else if (replica.process === "failed") replace(controller, replica);
  else if (ctx.control.hasFailed(node)) checkProcess(controller, replica);
  else {
    ctx.control.start(node);
    replica.process = "running";
    replica.reading = state.options.autoscale && readCounter(controller, node);
    updateReadiness(controller, replica);
  }
}

function replace(controller: Controller, replica: Replica): void {
  const { state, ctx } = controller;
  const set = state.sets[replica.set]!;
  state.triggered.add("replacementDelay");
  explain(
    controller,
    `replaces ${ctx.nameOf(replica.node)}: it has been down for ${formatDuration(state.options.replacementDelay)}`,
  );
  set.nodes.splice(set.nodes.indexOf(replica.node), 1);
  remove(controller, replica);
}

/** Deletes a replica that has failed its liveness probe. The next reconciliation creates a new one. */
function replaceUnhealthy(controller: Controller, replica: Replica, reason: string): void {
  const { state, ctx } = controller;
  // A replica that was just created waits for its next probe. Otherwise, simulated time would never advance.
  if (replica.createdUs === ctx.monotonicTime()) return;
  const { nodes } = state.sets[replica.set]!;
  if (replica.phase === "starting") state.failedStarts++;
  explain(controller, `replaces ${ctx.nameOf(replica.node)}: ${reason}`);
  nodes.splice(nodes.indexOf(replica.node), 1);
  terminate(controller, replica);
}

/** Reacts if a replica's node has failed or recovered, or if its process has exited. */
export function checkProcess(controller: Controller, replica: Replica): void {
  const { state, ctx } = controller;
  const { node, process, phase } = replica;
  if (phase === "draining" || !ctx.control.canReach(node)) return;
  const hasFailed = ctx.control.hasFailed(node);
  if (hasFailed && process !== "failed") {
    ctx.control.stop(node);
    replica.process = "failed";
    updateReadiness(controller, replica);
    wakeIn(controller, replica, state.options.replacementDelay);
  } else if (!hasFailed && process === "failed") {
    setPhase(controller, replica, "starting");
    boot(controller, replica);
  } else if (process === "running" && !ctx.control.isRunning(node))
    restart(controller, replica, ctx.control.exitReason(node) ?? "its process exited");
}

/** Returns the delay before the next restart of a replica that has restarted `restarts` times. */
export function restartBackoffUs({ restartBackoff }: ControllerOptions, restarts: number): number {
  const { initialBackoff, maxBackoff } = restartBackoff;
  return restarts === 0 ? 0 : Math.min(maxBackoff, initialBackoff * pow(2, Math.min(restarts - 1, 50)));
}

/** Kills a replica's process, and starts it again after the backoff. */
function restart(controller: Controller, replica: Replica, reason: string): void {
  const { state, ctx } = controller;
  const { maxBackoff } = state.options.restartBackoff;
  const ranUs = ctx.monotonicTime() - replica.bootedUs;
  if (ranUs > 2 * maxBackoff) replica.restarts = 0;
  // If a process is killed as soon as it starts, delay its restart. Otherwise, simulated time would never advance.
  const backoffUs = Math.max(
    ranUs === 0 ? UNREACHABLE_RETRY_US : 0,
    restartBackoffUs(state.options, replica.restarts),
  );
  if (replica.restarts++ > 0) state.triggered.add("restartBackoff");
  explain(
    controller,
    `restarts ${ctx.nameOf(replica.node)}${backoffUs === 0 ? "" : ` in ${formatDuration(backoffUs)}`}: ${reason}`,
  );
  setPhase(controller, replica, "restarting");
  ctx.control.stop(replica.node);
  replica.process = "backoff";
  wakeIn(controller, replica, backoffUs);
}

/** Sends a probe if it is enabled in the replica's current state, and schedules the next probe. */
export function onProbeTimer(controller: Controller, replica: Replica, name: ProbeName): void {
  if (!isProbed(replica, name)) return;
  controller.ctx.setTimer(name, controller.state.options[name]!.interval, replica.node);
  sendProbe(controller, replica, name);
}

function isProbed({ phase, process, hasPassedStartup }: Replica, name: ProbeName): boolean {
  const isAlive = phase !== "draining" && (process === "booting" || process === "running");
  return isAlive && !(name === "startupProbe" && hasPassedStartup);
}

/** As in a kubelet, a probe that is due waits for the previous one of its kind to end. */
function sendProbe(controller: Controller, replica: Replica, name: ProbeName): void {
  const { node, process, hasPassedStartup, probing } = replica;
  if ((name !== "startupProbe" && !hasPassedStartup) || !controller.ctx.control.canReach(node)) return;
  // A process that does not listen yet refuses the connection.
  if (process === "booting") recordProbe(controller, replica, name, false);
  else if (probing[name] !== undefined) probing[name] = "overdue";
  else {
    probing[name] = "sent";
    controller.state.triggered.add(`${name}.endpoint`);
    const options = {
      handle: node,
      isReadOnly: true,
      nodeDraw: 0,
      jitter: 0,
      context: undefined,
      pinned: node,
    };
    beginCall(
      controller,
      PROBES.indexOf(name),
      healthCheckOf(controller.state.options[name]!.endpoint),
      options,
    );
  }
}

export function onProbeResult(controller: Controller, { call, type }: CallResult): void {
  const replica = controller.state.replicas.get(call.handle);
  const isCurrent =
    replica?.process === "running" && replica.phase !== "draining" && call.sinceUs >= replica.bootedUs;
  if (!isCurrent) return;
  const name = PROBES[call.edge]!;
  const isOverdue = replica.probing[name] === "overdue";
  replica.probing[name] = undefined;
  if (controller.ctx.control.canReach(call.handle)) recordProbe(controller, replica, name, type === "ok");
  if (isOverdue && isProbed(replica, name)) sendProbe(controller, replica, name);
}

function recordProbe(controller: Controller, replica: Replica, name: ProbeName, hasPassed: boolean): void {
  const { state, ctx } = controller;
  const { failureThreshold, successThreshold = 1 }: { failureThreshold: number; successThreshold?: number } =
    state.options[name]!;
  const at = PROBES.indexOf(name);
  const before = replica.streaks[at]!;
  const streak = (replica.streaks[at] = hasPassed ? Math.max(0, before) + 1 : Math.min(0, before) - 1);
  if (!hasPassed) state.triggered.add(`${name}.timeout`).add(`${name}.failureThreshold`);
  else if (!replica.passesReadiness) state.triggered.add(`${name}.successThreshold`);
  if (streak < successThreshold && -streak < failureThreshold) return;
  const reason = `${pluralize(-streak, `${name.replace("Probe", "")} probe`)} failed`;
  if (name === "readinessProbe") {
    if (!hasPassed && replica.phase === "ready")
      explain(controller, `marks ${ctx.nameOf(replica.node)} unready: ${reason}`);
    replica.passesReadiness = hasPassed;
  } else if (name === "startupProbe" && hasPassed) replica.hasPassedStartup = true;
  else if (!hasPassed) {
    state.triggered.add(name);
    const ranUs = ctx.monotonicTime() - replica.bootedUs;
    const early = `${reason} within ${formatDuration(ranUs)} of the start, before the startupTime had passed`;
    const replaces = name === "livenessProbe" && state.options[name]!.action === "replace";
    (replaces ? replaceUnhealthy : restart)(
      controller,
      replica,
      replica.process === "booting" ? early : reason,
    );
  }
  updateReadiness(controller, replica);
}

/** Must be called whenever a condition for a replica's readiness changes. */
export function updateReadiness(controller: Controller, replica: Replica): void {
  const { phase, process, hasPassedStartup, passesReadiness, isGateOpen } = replica;
  const isReady = process === "running" && hasPassedStartup && passesReadiness && isGateOpen;
  if (phase !== "draining" && isReady !== (phase === "ready"))
    setPhase(controller, replica, isReady ? "ready" : "unready");
}

function setPhase(controller: Controller, replica: Replica, phase: ReplicaPhase): void {
  const { state, ctx } = controller;
  const set = state.sets[replica.set]!;
  if (phase === "draining" || phase === "gone") {
    const index = replica.node - firstNodeOf(controller, set);
    if (replica.phase !== "draining") set.zoneSizes[index % set.zoneSizes.length]!--;
    if (phase === "gone" && state.options.avoidsReuse) set.vacated.add(replica.node);
    else if (phase === "gone") set.firstFree = Math.min(set.firstFree, index);
  }
  state.changedNodes.add(replica.node);
  const change = Number(phase === "ready") - Number(replica.phase === "ready");
  set.ready += change;
  state.hasMembersChanged ||= change !== 0;
  if (change > 0) {
    replica.readyUs = ctx.monotonicTime();
    state.failedStarts = 0;
  }
  replica.phase = phase;
  ctx.control.setPhase(replica.node, phase);
  // Changes at the same instant are handled together.
  ctx.setTimer("reconcile", 0);
}

function terminate(controller: Controller, replica: Replica): void {
  const { preStopDelay, terminationGracePeriod } = controller.state.options;
  replica.killUs = controller.ctx.monotonicTime() + terminationGracePeriod;
  setPhase(controller, replica, "draining");
  wakeIn(
    controller,
    replica,
    replica.process === "running" ? Math.min(preStopDelay, terminationGracePeriod) : 0,
  );
}

/** Stops a draining replica once it is idle or its grace period is over. */
function drain(controller: Controller, replica: Replica): void {
  const { state, ctx } = controller;
  const inFlight = ctx.control.inFlight(replica.node);
  const leftUs = replica.killUs - ctx.monotonicTime();
  if (inFlight > 0 && leftUs > 0) {
    wakeIn(controller, replica, Math.min(leftUs, DRAIN_POLL_US));
    return;
  }
  if (inFlight > 0) {
    state.triggered.add("terminationGracePeriod");
    explain(
      controller,
      `kills ${ctx.nameOf(replica.node)}: its grace period ended with ${pluralize(inFlight, "request")} in flight`,
    );
  }
  remove(controller, replica);
}

function remove(controller: Controller, replica: Replica): void {
  const { state, ctx } = controller;
  setPhase(controller, replica, "gone");
  ctx.control.stop(replica.node);
  state.replicas.delete(replica.node);
  for (const name of PROBES) ctx.cancelTimer(name, replica.node);
}
