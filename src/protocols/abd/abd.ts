import { PersistentMap, take } from "../../base/index.ts";
import {
  createProgramEntry,
  toCanonicalJson,
  type Context,
  type Durable,
  type NodeDescription,
  type NodeId,
  type NodeNames,
  type Program,
} from "../../runtime/index.ts";
import { untriggeredBug } from "../bug.ts";
import {
  onLocalCopyDurable,
  onQueryReply,
  onRequest,
  onResend,
  onUpdateReply,
  RESEND,
} from "./coordinator.ts";
import { abdDemand } from "./demand.ts";
import { invariants } from "./invariants.ts";
import { MESSAGES, sizeBytes, type AnyMessage } from "./messages.ts";
import { abdOptions, INITIAL_VERSION, type AbdOptions, type AbdState, type Version } from "./state.ts";
import { KEY_CELL, onQuery, onUpdate, sendUpdateReply, SESSION_CELL } from "./replica.ts";
import { describeCommand } from "../state-machine.ts";

/** Maximum number of keys, and of calls, to list. */
const MAX_ROWS = 8;

function describe({ copies, calls }: AbdState, names: NodeNames): NodeDescription {
  const shownCopies = take(copies, MAX_ROWS);
  const inFlight = take(calls.values(), MAX_ROWS);
  return {
    rows: [
      ["keys", String(copies.size)],
      ...shownCopies.map(([key, version]) => [key, formatVersion(version, names)] as const),
      ...inFlight.map(
        ({ request, phase, responded }) =>
          [
            describeCommand(request),
            `${phase} phase, responses from ${responded.map(names).join(", ") || "no node yet"}`,
          ] as const,
      ),
    ],
  };
}

/** Formats a version, such as `7 (tag 3 of n1)`. */
function formatVersion(version: Version, names: NodeNames): string {
  if (version.number === INITIAL_VERSION.number) return "nothing";
  return `${toCanonicalJson(version.value)} (tag ${version.number} of ${names(version.writer)})`;
}

function describeMessage(message: AnyMessage, names: NodeNames): string {
  switch (message.kind) {
    case "Query":
      return message.key;
    case "QueryReply":
      return formatVersion(message.version, names);
    case "Update":
      return `${message.key} ${formatVersion(message.version, names)}`;
    case "UpdateReply":
      return "ack";
    case "Request":
      return describeCommand(message);
    case "Response":
      return message.outcome;
  }
}

function describeCell(cell: string, value: unknown, names: NodeNames): string {
  if (!cell.startsWith(SESSION_CELL)) return formatVersion(value as Version, names);
  return `operation ${value as number}`;
}

/**
 * The ABD algorithm: an atomic register per key, without a leader or consensus. Each operation queries a majority, then
 * updates a majority.
 *
 * Hagit Attiya, Amotz Bar-Noy and Danny Dolev, "Sharing Memory Robustly in Message-Passing Systems", JACM 1995. The
 * multi-writer extension, in which a writer first queries for the highest tag, is from Nancy Lynch and Alex Shvartsman,
 * "Robust emulation of shared memory using dynamic quorum-acknowledged broadcasts", FTCS 1997.
 *
 * - A write queries a majority for the highest tag, then stores the value on a majority under a higher tag.
 * - A read queries a majority and writes the newest version back to a majority before returning it. Without the
 *   write-back, two consecutive reads may return the new value and then the old one.
 */
export const abd: Program<AbdState, AnyMessage, AbdOptions> = {
  name: "abd",
  messages: MESSAGES,
  network: { sizeBytes },
  timers: [RESEND],
  init: createState,
  onRestart: restart,
  onMessage,
  onTimer: (state, _name, ctx, call) => onResend(state, call, ctx),
  disk: { onDisk },
  config: {
    untriggeredOptions: ({ observed }, neverFired) => ({
      retransmitInterval: neverFired(RESEND),
      operationTimeout: neverFired(RESEND),
      bug: untriggeredBug(observed),
    }),
    ineffectiveOptions: ({ bug }, { replicas, hasReads }) => {
      const singleNodeReason = replicas === 1 && "the system has only one node";
      return {
        retransmitInterval: singleNodeReason,
        bug: bug === "no-write-back" ? !hasReads && "no client reads" : singleNodeReason,
      };
    },
  },
  store: {
    usesEngine: true,
    contents: ({ copies }) => new Map(Array.from(copies, ([key, { value }]) => [key, value])),
  },
  replication: { needsMajority: () => true },
  server: { unsupportedOperations: ["cas"] },
  safety: { invariants },
  display: {
    describe,
    describeMessage,
    describeCell,
    notes: [],
    assumptions: [
      "The client does not run the protocol: the node that it contacts acts as coordinator and is also a replica.",
      "A register has no compare-and-set: that would require consensus (Herlihy 1991).",
      "A write that its coordinator may have started is never restarted by another node: the client is redirected, and the outcome is ultimately unknown.",
      "Membership never changes.",
    ],
  },
};

export const entry = createProgramEntry({ program: abd, options: abdOptions, demand: abdDemand });

function createState(options: AbdOptions): AbdState {
  return {
    options,
    observed: {},
    copies: new PersistentMap(),
    calls: new Map(),
    lastCall: 0,
    sessions: new PersistentMap(),
    syncing: [],
    syncs: 0,
  };
}

/**
 * After a crash, a node resumes its call numbers at a random value in this range. The range is large enough that a
 * collision with the numbers used before the crash is unlikely.
 */
const CALL_NUMBER_RANGE = 0x4000_0000;

/** Restores the state from disk. Calls in flight are not persisted, so their clients get no response. */
function restart({ cells }: Durable, ctx: Context, options: AbdOptions): AbdState {
  const state = createState(options);
  state.lastCall = Math.floor(ctx.random() * CALL_NUMBER_RANGE);
  for (const [cell, value] of Object.entries(cells)) {
    if (cell.startsWith(KEY_CELL)) state.copies.set(cell.slice(KEY_CELL.length), value as Version);
    else state.sessions.set(Number(cell.slice(SESSION_CELL.length)), { id: value as number });
  }
  return state;
}

function onMessage(state: AbdState, from: NodeId, message: AnyMessage, ctx: Context): void {
  switch (message.kind) {
    case "Query":
      onQuery(state, from, message, ctx);
      return;
    case "QueryReply":
      onQueryReply(state, from, message, ctx);
      return;
    case "Update":
      onUpdate(state, from, message, ctx);
      return;
    case "UpdateReply":
      onUpdateReply(state, from, message, ctx);
      return;
    case "Request":
      onRequest(state, from, message, ctx);
      return;
    case "Response":
  }
}

function onDisk(state: AbdState, token: number, ctx: Context): void {
  while (state.syncing.length > 0 && state.syncing[0]!.sync <= token) {
    const { call, to } = state.syncing.shift()!;
    if (to === ctx.self) onLocalCopyDurable(state, call, ctx);
    else sendUpdateReply(to, call, ctx);
  }
}
