import { pluralize } from "../../base/index.ts";
import type { NodeDescription, NodeNames } from "../../runtime/index.ts";
import { describeClientMessage, keyRows, logCells, logRow } from "../replicated-log/describe.ts";
import { describeCommand } from "../state-machine.ts";
import { NO_NODE, roleIn, successorOf, type Configuration } from "./configuration.ts";
import type { StoredMember } from "./membership.ts";
import type { AnyMessage, Update } from "./messages.ts";
import type { ChainState, MasterState, ServerState } from "./state.ts";

export function describe(state: ChainState, names: NodeNames): NodeDescription {
  return state.kind === "master" ? describeMaster(state, names) : describeServer(state, names);
}

function describeMaster(
  { configuration, published, caughtUp }: MasterState,
  names: NodeNames,
): NodeDescription {
  return {
    role: "master",
    term: configuration.number,
    rows: [
      ["chain", formatChain(configuration, names)],
      ["announced", published.number === configuration.number ? "yes" : "when it is on disk"],
      ["caught up", caughtUp.map(names).join(" ")],
    ],
  };
}

function describeServer(state: ServerState, names: NodeNames): NodeDescription {
  const { configuration, self, log, applied, acknowledged, progress, isCurrent, leaseHeartbeat } = state;
  const successor = successorOf(configuration, self);
  return {
    role: roleIn(configuration, self),
    term: configuration.number,
    rows: [
      ["chain", formatChain(configuration, names)],
      ["caught up", isCurrent ? "yes" : state.catchUpIndex < 0 ? "no" : `at entry ${state.catchUpIndex}`],
      ["lease", leaseHeartbeat > 0 ? "held" : "none"],
      logRow(log),
      ["Hist", pluralize(applied, "update")],
      ["Sent", `${applied - acknowledged} not acknowledged by the tail`],
      ...(successor === NO_NODE
        ? []
        : [[names(successor), `has ${progress.match}, next ${progress.next}`] as const]),
      ...keyRows(state.machine.store),
    ],
    log: logCells(log, acknowledged),
  };
}

function formatChain({ number, members }: Configuration, names: NodeNames): string {
  return `${number}: ${members.map(names).join(" ")}`;
}

export function describeMessage(message: AnyMessage, names: NodeNames): string {
  switch (message.kind) {
    case "Heartbeat":
      return message.since === 0 ? "join request" : message.isCurrent ? "alive" : "alive, not caught up";
    case "ChainIs":
      return `chain ${formatChain(message.configuration, names)}`;
    case "Update":
      return describeUpdate(message);
    case "UpdateReply":
      return message.success
        ? `has ${message.index}, tail ${message.acknowledged}`
        : `resend from ${message.index}`;
    case "Forward":
      return `${describeCommand(message.request)} for ${names(message.client)}`;
    case "Request":
    case "Response":
      return describeClientMessage(message, names);
  }
}

function describeUpdate({ configuration, prevIndex, entries }: Update): string {
  const first = prevIndex + 1;
  const last = prevIndex + entries.length;
  const summary =
    last < first ? "nothing new" : first === last ? `update ${first}` : `updates ${first}–${last}`;
  return `chain ${configuration}, ${summary} after ${prevIndex}`;
}

/**
 * Formats a value stored on disk (a cell) for display. The master stores the chain's configuration. A server stores the
 * configuration and whether it has caught up.
 */
export function describeCell(_cell: string, value: unknown, names: NodeNames): string {
  const stored = value as Configuration | StoredMember;
  if (!("configuration" in stored)) return formatChain(stored, names);
  return `${formatChain(stored.configuration, names)}${stored.isCurrent ? "" : ", not caught up"}`;
}
