/** Surveys of the other agents, and the promotion rules that are applied to their replies. */
import type { Context, NodeId } from "../../runtime/index.ts";
import { NO_NODE } from "../management.ts";
import { isBanned, roleOf } from "./database.ts";
import type { Status, StatusReply } from "./messages.ts";
import type { AgentState, Survey } from "./state.ts";

export function startSurvey(
  state: AgentState,
  purpose: Status["purpose"],
  agents: readonly NodeId[],
  ctx: Context,
): void {
  const id = ++state.lastSurvey;
  state.surveys.push({ id, purpose, pending: new Set(agents), replies: [] });
  for (const agent of agents) ctx.send<Status>(agent, { kind: "Status", survey: id, purpose });
  // Patroni tries a failsafe request twice.
  ctx.setTimer("survey", state.options.connectTimeout * (purpose === "failsafe" ? 2 : 1), id);
}

export function onStatusReply({ surveys }: AgentState, from: NodeId, reply: StatusReply): void {
  const survey = surveys.find(({ id }) => id === reply.survey);
  if (survey?.pending.delete(from) === true) survey.replies.push(reply);
}

/** Removes and returns a survey that waits for no more replies. */
export function takeSurvey({ surveys }: AgentState, ctx: Context): Survey | undefined {
  const index = surveys.findIndex(({ pending }) => pending.size === 0);
  if (index < 0) return undefined;
  const [survey] = surveys.splice(index, 1);
  ctx.cancelTimer("survey", survey!.id);
  return survey;
}

export function statusOf(state: AgentState, survey: number): StatusReply {
  const { database, epoch, report, options } = state;
  const { priority } = options;
  const offset = report?.offset ?? 0;
  return {
    kind: "StatusReply",
    survey,
    database,
    priority,
    isBanned: isBanned(state),
    role: roleOf(state),
    offset,
    epoch,
  };
}

/** Returns why the promotion rules exclude a database, or undefined if they do not. */
export function exclusionOf(
  { options, publishedOffset, lease }: AgentState,
  status: StatusReply,
): string | undefined {
  const { database, role, priority, offset } = status;
  if (role === "down") return "it is down";
  if (priority === 0) return "its priority is 0";
  if (status.isBanned) return "it has reached `maxFailures`";
  const record = options.synchronous === false ? null : lease!.record;
  if (record !== null && database !== record.standby && database !== record.leader)
    return "it is not the synchronous standby";
  const lag = publishedOffset - offset;
  return lag * options.writeSize > options.maxLag ? "it lags by more than `maxLag`" : undefined;
}

/** Returns the databases other than the agent's own and the primary. An agent that knows no other primary knows none. */
export function otherStandbys({ databases, database, primary }: AgentState): NodeId[] {
  if (primary === NO_NODE || primary === database) return [];
  return databases.filter((node) => node !== database && node !== primary);
}

/** Orders candidates from best to worst: by log position, and then by priority. */
export function byRank(a: StatusReply, b: StatusReply): number {
  return b.offset - a.offset || b.priority - a.priority;
}

/** Returns whether a primary whose lease has expired counts as failed, so that any eligible standby takes precedence. */
export function yieldsOnExpiry({ options }: AgentState): boolean {
  return options.failureDetector === "heartbeat" && !options.maintenance;
}

/** Returns whether this agent may promote its database, given the replies of the other agents. */
export function winsElection(state: AgentState, replies: readonly StatusReply[], ctx: Context): boolean {
  for (const { epoch } of replies) state.epoch = Math.max(state.epoch, epoch);
  const objection = objectionOf(state, replies, ctx);
  if (objection !== undefined && objection !== state.objection)
    ctx.annotate("declined", `does not promote ${ctx.nameOf(state.database)}: ${objection}`);
  state.objection = objection;
  return objection === undefined;
}

function objectionOf(state: AgentState, replies: readonly StatusReply[], ctx: Context): string | undefined {
  const { options, lease } = state;
  const own = statusOf(state, 0);
  const exclusion = exclusionOf(state, own);
  if (exclusion !== undefined) return exclusion;
  if (options.maintenance && lease?.record?.leader !== own.database)
    return "the cluster is in maintenance mode";
  const primary = replies.find(({ role }) => role === "primary");
  if (primary !== undefined) return `${ctx.nameOf(primary.database)} is still a primary`;
  const mustDetach = lease !== undefined && options.waitForDetach;
  const hasVoted = ({ role }: StatusReply): boolean => (mustDetach ? role === "detached" : role !== "down");
  if (!hasVoted(own)) return "it has not stopped replicating";
  if (options.quorum === "majority") {
    const { visible, retired } = state.monitor!;
    const others = otherStandbys(state).filter((node) => visible.has(node) || !retired.has(node));
    if (2 * (visible.size + 1) <= others.length + 1) return "it cannot reach a majority of the standbys";
  } else if (1 + replies.filter(hasVoted).length < options.quorum)
    return "too few nodes report their position";
  const leader = lease?.record?.leader;
  const mustYield = yieldsOnExpiry(state) && leader === own.database;
  // The old primary is no rival if it yields, or if the standby is synchronous and so has every acknowledged write.
  const ignored = yieldsOnExpiry(state) || options.synchronous !== false ? leader : undefined;
  // With a coordinator, its compare-and-set breaks a tie.
  const winsTie = (rival: StatusReply): boolean => lease === undefined && rival.database < own.database;
  const better = replies.find(
    (rival) =>
      rival.database !== ignored &&
      exclusionOf(state, rival) === undefined &&
      (mustYield || byRank(rival, own) < 0 || (byRank(rival, own) === 0 && winsTie(rival))),
  );
  return better && `${ctx.nameOf(better.database)} is a better candidate`;
}
