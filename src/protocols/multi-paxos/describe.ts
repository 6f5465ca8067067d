import { valueAt, pluralize } from "../../base/index.ts";
import type { LogCell, NodeDescription, NodeNames, Role } from "../../runtime/index.ts";
import { describeCommand, describeRequest } from "../state-machine.ts";
import type { AnyMessage, Ballot, Command } from "./messages.ts";
import type { PaxosOptions } from "./options.ts";
import type { PaxosState } from "./state.ts";

/** Maximum number of recent log entries to show. */
const MAX_CELLS = 12;

export function describe(state: PaxosState, names: NodeNames): NodeDescription {
  const { phase, promised, promisedBy, proposals, pending, log, round } = state;
  const phaseRows: Readonly<Record<PaxosState["phase"], string>> = {
    idle: "not proposing",
    preparing: `1: promised by ${promisedBy.map(names).join(", ") || "no node yet"}`,
    leading: `2: ${proposals.size} not chosen yet`,
  };
  return {
    ...roleOf(state),
    rows: [
      ["promised", formatBallot(promised, names)],
      ["phase", phaseRows[phase]],
      ["learned", `slots 1 to ${log.length}`],
      ...(pending.length > 0 ? [["pending", pluralize(pending.length, "request")] as const] : []),
      ["highest round", String(round)],
    ],
    log: cells(state),
  };
}

/** Role names by phase. With `proposers: any`, there are no leaders or followers. */
const ROLES: Readonly<Record<PaxosOptions["proposers"], Readonly<Record<PaxosState["phase"], string>>>> = {
  distinguished: { leading: "leader", preparing: "candidate", idle: "follower" },
  any: { leading: "proposer", preparing: "preparing", idle: "acceptor" },
};

export function roleOf({ phase, ballot, round, options }: PaxosState): Role {
  return { role: ROLES[options.proposers][phase], term: phase === "idle" ? round : ballot.round };
}

/** Returns the chosen commands, followed by those that this acceptor has voted for. */
function cells({ log, accepted }: PaxosState): LogCell[] {
  const chosen: LogCell[] = [];
  for (let index = Math.max(1, log.length - MAX_CELLS + 1); index <= log.length; index++) {
    chosen.push({ index, term: 0, label: formatCommand(valueAt(log, index - 1)!), committed: true });
  }
  const voted = Array.from(accepted, ([index, { ballot, command }]) => ({
    index,
    term: ballot.round,
    label: formatCommand(command),
    committed: false,
  })).sort((a, b) => a.index - b.index);
  return [...chosen, ...voted].slice(-MAX_CELLS);
}

function formatCommand(command: Command): string {
  return command === null ? "–" : describeRequest(command);
}

function formatBallot({ round, node }: Ballot, names: NodeNames): string {
  return node < 0 ? "nothing" : `ballot ${round} of ${names(node)}`;
}

export function describeMessage(message: AnyMessage, names: NodeNames): string {
  switch (message.kind) {
    case "Prepare":
      return `${formatBallot(message.ballot, names)}, slots from ${message.from}`;
    case "Promise":
      return `${formatBallot(message.ballot, names)}, ${pluralize(message.accepted.length, "earlier vote")}`;
    case "Accept":
      return `${formatBallot(message.ballot, names)}, slot ${message.slot}: ${formatCommand(message.command)}`;
    case "AcceptReply":
      return `${formatBallot(message.ballot, names)}, slot ${message.slot}`;
    case "Nack":
      return `has promised ${formatBallot(message.promised, names)}`;
    case "Chosen":
      return `slot ${message.slot}: ${message.commands.map(formatCommand).join(", ")}`;
    case "Learn":
      return `from slot ${message.slot}`;
    case "Heartbeat":
      return `${formatBallot(message.ballot, names)}, chosen up to ${message.learned}`;
    case "Request":
      return describeCommand(message);
    case "Response":
      return message.outcome === "redirect" && message.leader !== undefined
        ? `redirect to ${names(message.leader)}`
        : message.outcome;
  }
}
