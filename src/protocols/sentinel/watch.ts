import type { Context, NodeId } from "../../runtime/index.ts";
import type { Info, InfoReply, Ping, ReplicaOf } from "../redis/messages.ts";
import { adopt } from "./failover.ts";
import { isPrimaryDown, watchedNode, type SentinelState, type Watched } from "./state.ts";

/** Intervals from sentinel.c, in microseconds. */
const PING_US = 1_000_000;
const INFO_US = 10_000_000;
/** The `Info` interval for replicas while their primary is down or being failed over. */
const INFO_IN_TROUBLE_US = 1_000_000;
/**
 * How long another node must claim to be the primary before it is demoted, in case a newer configuration is still
 * propagating.
 */
const PATIENCE_US = 8_000_000;

/** Sends any pings and role queries that are due, and updates whether each node is considered down. */
export function watchStore(state: SentinelState, ctx: Context): void {
  const nowUs = ctx.localTime();
  for (const one of state.watched) {
    ping(state, one, nowUs, ctx);
    askForRole(state, one, nowUs, ctx);
    judge(state, one, nowUs, ctx);
  }
}

function ping({ options }: SentinelState, one: Watched, nowUs: number, ctx: Context): void {
  const periodUs = Math.min(PING_US, options.downAfterUs);
  if (nowUs - one.heardUs <= periodUs || nowUs - one.pingedUs <= periodUs / 2) return;
  one.pingedUs = nowUs;
  if (one.pendingSinceUs < 0) one.pendingSinceUs = nowUs;
  ctx.send<Ping>(one.node, { kind: "Ping" });
}

function askForRole(state: SentinelState, one: Watched, nowUs: number, ctx: Context): void {
  const isTrouble = one.node !== state.primary && (state.failover !== undefined || isPrimaryDown(state));
  const periodUs = isTrouble ? INFO_IN_TROUBLE_US : INFO_US;
  const isDue = one.reportedUs < 0 || nowUs - one.reportedUs > periodUs;
  if (!isDue || nowUs - one.askedUs <= PING_US / 2) return;
  one.askedUs = nowUs;
  ctx.send<Info>(one.node, { kind: "Info" });
}

function judge({ options }: SentinelState, one: Watched, nowUs: number, ctx: Context): void {
  const isDown = one.pendingSinceUs >= 0 && nowUs - one.pendingSinceUs > options.downAfterUs;
  if (isDown !== one.isDown)
    ctx.note(isDown ? "sdown" : "alive", `takes ${ctx.nameOf(one.node)} for ${isDown ? "down" : "alive"}`);
  one.isDown = isDown;
}

export function onPong(state: SentinelState, from: NodeId, ctx: Context): void {
  const one = watchedNode(state, from);
  if (one === undefined) return;
  one.heardUs = ctx.localTime();
  one.pendingSinceUs = -1;
}

/** Handles a closed or refused connection. The next ping is due immediately, and `downAfter` counts from that ping. */
export function onGone(state: SentinelState, node: NodeId): void {
  const one = watchedNode(state, node);
  if (one !== undefined && one.pendingSinceUs < 0) one.heardUs = one.pingedUs = -Infinity;
}

export function onReport(state: SentinelState, from: NodeId, report: InfoReply, ctx: Context): void {
  const one = watchedNode(state, from);
  if (one === undefined) return;
  const nowUs = ctx.localTime();
  one.reportedUs = nowUs;
  one.offset = report.offset;
  if (report.primary !== one.primary) {
    one.primary = report.primary;
    one.roleSinceUs = nowUs;
  }
  if (report.primary === state.primary || state.failover !== undefined) return;
  if (from === state.primary) {
    // Until it knows of a failover, a sentinel learns the primary from the store, because it need not be the first
    // node.
    if (state.configuration === 0) adopt(state, report.primary, 0, ctx);
    return;
  }
  // `+convert-to-slave` and `+fix-slave-config` in sentinel.c.
  const isPrimary = report.primary === from;
  if (!isPrimary) state.observed.hasMisconfiguredReplica = true;
  const waitUs = isPrimary ? PATIENCE_US : state.options.failoverTimeoutUs;
  if (nowUs - one.roleSinceUs <= waitUs || isPrimaryDown(state)) return;
  if (isPrimary) ctx.note("demoted", `makes ${ctx.nameOf(from)} a replica: it still called itself primary`);
  ctx.send<ReplicaOf>(from, {
    kind: "ReplicaOf",
    primary: state.primary,
    epoch: state.configuration,
  });
}
