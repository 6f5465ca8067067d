import type { Context, NodeId } from "../../runtime/index.ts";
import type { Info, InfoReply, Ping, ReplicaOf } from "../redis/messages.ts";
import { adopt } from "./failover.ts";
import { isPrimaryDown, watchedNode, type SentinelState, type MonitoredNode } from "./state.ts";

/** Intervals from sentinel.c, in microseconds. */
const PING_US = 1_000_000;
const INFO_US = 10_000_000;
/** The `Info` interval for replicas while their primary is down or being failed over. */
const FAILOVER_INFO_US = 1_000_000;
/**
 * How long another node must claim to be the primary before it is demoted, in case a newer configuration is still
 * propagating.
 */
const DEMOTION_DELAY_US = 8_000_000;

/** Sends any pings and role queries that are due, and updates whether each node is considered down. */
export function watchStore(state: SentinelState, ctx: Context): void {
  const nowUs = ctx.localTime();
  for (const instance of state.watched) {
    ping(state, instance, nowUs, ctx);
    queryRole(state, instance, nowUs, ctx);
    checkSubjectivelyDown(state, instance, nowUs, ctx);
  }
}

function ping({ options }: SentinelState, instance: MonitoredNode, nowUs: number, ctx: Context): void {
  const periodUs = Math.min(PING_US, options.downAfterUs);
  if (nowUs - instance.heardUs <= periodUs || nowUs - instance.pingedUs <= periodUs / 2) return;
  instance.pingedUs = nowUs;
  if (instance.pendingSinceUs < 0) instance.pendingSinceUs = nowUs;
  ctx.send<Ping>(instance.node, { kind: "Ping" });
}

function queryRole(state: SentinelState, instance: MonitoredNode, nowUs: number, ctx: Context): void {
  const isUrgent = instance.node !== state.primary && (state.failover !== undefined || isPrimaryDown(state));
  const periodUs = isUrgent ? FAILOVER_INFO_US : INFO_US;
  const isDue = instance.reportedUs < 0 || nowUs - instance.reportedUs > periodUs;
  if (!isDue || nowUs - instance.queriedUs <= PING_US / 2) return;
  instance.queriedUs = nowUs;
  ctx.send<Info>(instance.node, { kind: "Info" });
}

function checkSubjectivelyDown(
  { options }: SentinelState,
  instance: MonitoredNode,
  nowUs: number,
  ctx: Context,
): void {
  const isDown = instance.pendingSinceUs >= 0 && nowUs - instance.pendingSinceUs > options.downAfterUs;
  if (isDown !== instance.isDown)
    ctx.annotate(
      isDown ? "sdown" : "alive",
      `marks ${ctx.nameOf(instance.node)} as ${isDown ? "down" : "alive"}`,
    );
  instance.isDown = isDown;
}

export function onPong(state: SentinelState, from: NodeId, ctx: Context): void {
  const instance = watchedNode(state, from);
  if (instance === undefined) return;
  instance.heardUs = ctx.localTime();
  instance.pendingSinceUs = -1;
}

/** Handles a closed or refused connection. The next ping is due immediately, and `downAfter` counts from that ping. */
export function onConnectionLost(state: SentinelState, node: NodeId): void {
  const instance = watchedNode(state, node);
  if (instance !== undefined && instance.pendingSinceUs < 0) instance.heardUs = instance.pingedUs = -Infinity;
}

export function onReport(state: SentinelState, from: NodeId, report: InfoReply, ctx: Context): void {
  const instance = watchedNode(state, from);
  if (instance === undefined) return;
  const nowUs = ctx.localTime();
  instance.reportedUs = nowUs;
  instance.offset = report.offset;
  if (report.primary !== instance.primary) {
    instance.primary = report.primary;
    instance.roleSinceUs = nowUs;
  }
  if (report.primary === state.primary || state.failover !== undefined) return;
  if (from === state.primary) {
    // Before the first failover, adopt the primary that the Redis nodes report. The sentinel initially assumes the
    // first node, which may be wrong.
    if (state.configuration === 0) adopt(state, report.primary, 0, ctx);
    return;
  }
  // Reconfigure a node that claims to be the primary or replicates the wrong one (`+convert-to-slave` and
  // `+fix-slave-config` in sentinel.c).
  const isPrimary = report.primary === from;
  if (!isPrimary) state.observed.hasMisconfiguredReplica = true;
  const waitUs = isPrimary ? DEMOTION_DELAY_US : state.options.failoverTimeoutUs;
  if (nowUs - instance.roleSinceUs <= waitUs || isPrimaryDown(state)) return;
  if (isPrimary)
    ctx.annotate("demoted", `makes ${ctx.nameOf(from)} a replica: it still claimed to be the primary`);
  ctx.send<ReplicaOf>(from, {
    kind: "ReplicaOf",
    primary: state.primary,
    epoch: state.configuration,
  });
}
