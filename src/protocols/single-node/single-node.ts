import { clone, PersistentMap } from "../../base/index.ts";
import {
  addIdempotencyKey,
  cooldownsOf,
  countdownsOf,
  createWindow,
  findOriginal,
  isAdaptiveCaller,
  onCallTimer,
  onDisconnect,
  onResponse,
  reactionsOf,
  RPC_TIMERS,
  saturationOf,
  spentReserveOf,
  untriggeredLayers,
  type DeduplicationWindow,
  type Edge,
} from "../../rpc/index.ts";
import {
  CLIENT_MESSAGES,
  createProgramEntry,
  NEVER_APPLIES,
  type ClientReply,
  type ClientRequest,
  type Context,
  type Durable,
  type NodeDescription,
  type NodeId,
  type Program,
} from "../../runtime/index.ts";
import { BACKUP_MESSAGES, describeBackupMessage, type BackupMessage } from "../backup/messages.ts";
import { describeClientMessage, keyRows, logCells, logRow } from "../replicated-log/describe.ts";
import { replay } from "../replicated-log/replication.ts";
import {
  commandsOf,
  append,
  createLog,
  entryAt,
  flush,
  compactLog,
  onFlushed,
  sendDurably,
  type DurableLog,
} from "../replicated-log/log.ts";
import {
  afterReadsOf,
  executeOnce,
  readKey,
  requestErrorOf,
  toResponse,
  type SessionStore,
} from "../state-machine.ts";
import {
  singleNodeCalls,
  singleNodeDemand,
  singleNodeOptions,
  singleNodeProblems,
  type SingleNodeOptions,
} from "./options.ts";
import {
  createPublisher,
  publishedOnDisk,
  publishNext,
  takePublishResult,
  unpublished,
  type Publisher,
} from "./publisher.ts";
import {
  destroy,
  finishLoad,
  onBackupMessage,
  onCopyTimer,
  onLoadTimer,
  ROLE_CELL,
  termOf,
  whyUnsupported,
  type Copy,
  type Load,
  type Role,
} from "./recovery.ts";

/**
 * The number of commands between log compactions. The log is never compacted in these cases:
 * - A backup repository reads it.
 * - The run records its history of operations. The old log entries are then kept so that they can be displayed.
 * - The `cdc` (change data capture) option is set, which publishes the entries to another system.
 */
const COMPACT_EVERY = 1_024;

/** The state of a replica, as plain data. The first replica holds all data, and the others redirect to it. */
export interface SingleNodeState {
  role: Role;
  /** The node to which a spare redirects. */
  readonly server: NodeId;
  readonly log: DurableLog;
  /**
   * The number of executed commands. Only durable commands are executed, so a read never sees data that a crash could
   * lose.
   */
  applied: number;
  machine: SessionStore;
  /** Whether a backup repository reads the log. */
  readonly isArchived: boolean;
  /** The backup in progress, the number of backups since the node started, and the latest restore. */
  copy?: Copy | undefined;
  copies: number;
  load?: Load | undefined;
  /** `publisher` is present only with the `cdc` option, and `window` only with `idempotency`. */
  readonly publisher?: Publisher;
  readonly window?: DeduplicationWindow;
  /**
   * The highest request ID of each session that this process has logged. Present only with the `idempotency` option.
   */
  readonly loggedIds?: PersistentMap<number, number>;
  hasDeduplicated?: true;
  /** The log replay after a restart, during which the node ignores requests. */
  readonly replaying?: {
    /**
     * The time at which the node finishes replaying its log after a restart, µs. It is on the clock of
     * `ctx.workTime()`, which runs slower on a slowed node and stops during a pause.
     */
    readonly untilUs: number;
    readonly durationUs: number;
    /**
     * The monotonic time just after the node last dropped a request during its log replay, µs, or 0 if it dropped none.
     * The node has accepted every request since this time, so `readySince` returns it once the replay is over.
     */
    ignoredUntilUs: number;
  };
}

const hasOutbox = (options: unknown): boolean => (options as SingleNodeOptions).cdc !== undefined;

/**
 * An unreplicated store with one copy on one disk, which serves as the baseline for the other protocols.
 *
 * It uses write-ahead logging (Gray & Reuter, "Transaction Processing", 1993, §9.2) with group commit, and replays the
 * log after a crash.
 */
export const singleNode: Program<
  SingleNodeState,
  ClientRequest | ClientReply | BackupMessage,
  SingleNodeOptions
> = {
  name: "single-node",
  messages: { ...CLIENT_MESSAGES, ...BACKUP_MESSAGES },
  timers: ["publish", ...RPC_TIMERS, "transfer", "read", "load"],
  init: (options, ctx) => start(createLog(), options, ctx),
  onRestart: (durable: Durable, ctx, options) => start(createLog(durable), options, ctx, durable),
  onMessage(state, from, message, ctx) {
    if (message.kind === "Request") {
      if (isReplaying(state, ctx)) state.replaying!.ignoredUntilUs = ctx.monotonicTime() + 1;
      else onRequest(state, from, message, ctx);
    } else if (message.kind !== "Response") onBackupMessage(state, from, message, ctx);
    else if (state.publisher !== undefined) {
      onResponse({ rpc: state.publisher.rpc, ctx }, from, message);
      takePublishResult(state.publisher, state.log, state.applied, ctx);
    }
  },
  onTimer(state, name, ctx, key) {
    if (name === "load") return onLoadTimer(state, ctx);
    if (name === "transfer" || name === "read") return onCopyTimer(state, key, ctx);
    const { publisher } = state;
    if (publisher === undefined) return;
    if (name !== "publish") {
      onCallTimer({ rpc: publisher.rpc, ctx }, name, key);
      takePublishResult(publisher, state.log, state.applied, ctx);
      return;
    }
    if (publisher.pollIntervalUs !== undefined) ctx.setTimer("publish", publisher.pollIntervalUs);
    publisher.isOverdue ||= publisher.isCalling;
    publishNext(publisher, state.log, state.applied, ctx);
  },
  disk: {
    onDisk(state, sync, ctx) {
      onFlushed(state.log, sync, ctx);
      applyDurable(state, ctx);
      finishLoad(state, ctx);
    },
  },
  network: {
    onDisconnect(state, peer, reason, ctx) {
      if (state.publisher === undefined) return;
      onDisconnect({ rpc: state.publisher.rpc, ctx }, peer, reason);
      takePublishResult(state.publisher, state.log, state.applied, ctx);
    },
  },
  timing: { readsWallClock: ({ idempotency }) => idempotency !== undefined },
  admin: {
    commands: ["destroy"],
    onCommand(state, _command, _target, ctx) {
      if (state.role === "spare" || state.role === "offline") return `${ctx.nameOf(ctx.self)} has no data`;
      const reason = whyUnsupported(state);
      if (reason === undefined) destroy(state, ctx);
      return reason;
    },
  },
  config: {
    untriggeredOptions({ role, hasDeduplicated, publisher }) {
      const isSpare = role === "spare" && "a spare stores no data";
      const idempotency = hasDeduplicated !== true && "no duplicate dropped";
      const policy = untriggeredLayers(
        "cdc.policy",
        edgesOf({ publisher }).map(({ layers }) => layers),
      );
      return { ...policy, cdc: isSpare, idempotency, replayTime: isSpare, snapshotEvery: isSpare };
    },
    ineffectiveOptions: (_, { restarts, hasWrites }) => {
      const staysUp = !restarts && "the node never restarts";
      return {
        cdc: !hasWrites && `${NEVER_APPLIES}no writes arrive`,
        replayTime: staysUp,
        snapshotEvery: staysUp,
      };
    },
  },
  store: {
    usesEngine: true,
    contents: ({ role, machine }) => (hasData(role) ? machine.store : undefined),
    migratesKeys: ({ cdc, idempotency }) => (cdc ?? idempotency) === undefined,
    log: ({ role, log }) => (hasData(role) ? commandsOf(log) : undefined),
    committedCount: ({ applied }) => applied,
  },
  erasure: {
    retainsUntilUs: ({ machine, copy }, key) =>
      (readKey(machine.store, key) ?? copy?.backup.contents.get(key) ?? null) === null ? 0 : Infinity,
    isDurable: true,
  },
  replication: {
    roleOf: (state) => ({ role: state.role, term: termOf(state) }),
    roles: ["primary", "spare", "standby", "offline"],
  },
  server: {
    checksFences: true,
    deduplicatesOnlyWrites: ({ idempotency }) => (idempotency === undefined ? undefined : "idempotency"),
    readySince: (state, ctx) => (isReplaying(state, ctx) ? Infinity : (state.replaying?.ignoredUntilUs ?? 0)),
  },
  forwarding: {
    forwards: ["tenant", "priority"],
    pendingWrites: ({ publisher, log }) => (publisher === undefined ? [] : unpublished(publisher, log)),
    undelivered: ({ publisher, log }) => ({
      count: publisher === undefined ? 0 : unpublished(publisher, log).length,
      sinceUs: publisher?.firstSentUs ?? Infinity,
    }),
  },
  metrics: {
    measures: {
      unpublished: {
        kind: "gauge",
        description: "unpublished changes, unless their polling round is on time",
        role: "backlog",
      },
      timely: { kind: "counter", description: "successful responses received in time", canChange: hasOutbox },
      late: {
        kind: "counter",
        description: "successful responses received after their timeout",
        canChange: hasOutbox,
      },
    },
    measure: ({ publisher, log }) => [
      publisher !== undefined && (publisher.pollIntervalUs === undefined || publisher.isOverdue)
        ? Math.max(0, log.durable - publisher.published)
        : 0,
      publisher?.rpc.timely ?? 0,
      publisher?.rpc.late ?? 0,
    ],
    saveAccounting: ({ publisher }, durable) =>
      publisher === undefined ? 0 : Math.max(0, createLog(durable).durable - publishedOnDisk(durable)),
    measureDown: (unpublishedCount) => [unpublishedCount as number, 0, 0],
  },
  recovery: {
    cooldowns: ({ replaying, publisher }, nowUs, workUs) => [
      ...(replaying !== undefined && workUs < replaying.untilUs + replaying.durationUs
        ? [{ name: "log replay", durationUs: replaying.durationUs }]
        : []),
      ...edgesOf({ publisher }).flatMap((edge) => cooldownsOf(edge, nowUs)),
    ],
    isRestoring: ({ load }) => load?.message.epoch !== undefined && load.status !== "done",
    isAdaptive: (state) => edgesOf(state).some(isAdaptiveCaller),
    reactions: (state) => edgesOf(state).flatMap(reactionsOf),
    countdowns: (state) => edgesOf(state).flatMap(countdownsOf),
    spentReserve: (state) => edgesOf(state).map(spentReserveOf)[0],
    saturation: (state) => edgesOf(state).map(saturationOf),
  },
  display: {
    describe,
    describeMessage: (message, names) =>
      message.kind === "Request" || message.kind === "Response"
        ? describeClientMessage(message, names)
        : describeBackupMessage(message),
    notes: ["role", "commit"],
    assumptions: [
      "The log is never compacted. Without `replayTime`, a restarted node replays it instantly.",
      "Client sessions never expire.",
      "Only the first replica stores data, unless a backup is restored to another.",
    ],
  },
};

export const entry = createProgramEntry({
  program: singleNode,
  options: singleNodeOptions,
  problems: singleNodeProblems,
  calls: singleNodeCalls,
  demand: singleNodeDemand,
  link: (options, linked) =>
    options.cdc === undefined && linked.isLogRead !== true ? options : { ...options, linked },
});

function start(log: DurableLog, options: SingleNodeOptions, ctx: Context, disk?: Durable): SingleNodeState {
  const server = ctx.replicas[0]!;
  const { cdc, idempotency, linked } = options;
  const state: SingleNodeState = {
    role: (disk?.cells[ROLE_CELL] as Role | undefined) ?? (ctx.self === server ? "primary" : "spare"),
    server,
    isArchived: linked?.isLogRead === true,
    copies: 0,
    log,
    applied: log.durable,
    machine: replay(log, log.durable),
    ...(cdc === undefined || ctx.self !== server
      ? {}
      : { publisher: createPublisher(cdc, linked, log, ctx, disk) }),
    ...(idempotency === undefined
      ? {}
      : { window: createWindow(idempotency, disk), loggedIds: new PersistentMap<number, number>() }),
    ...(disk === undefined || options.replayTime === undefined
      ? {}
      : { replaying: planReplay(log, options, ctx) }),
  };
  ctx.annotate("role", state.role, termOf(state));
  if (state.publisher !== undefined) publishNext(state.publisher, log, state.applied, ctx);
  return state;
}

/** Plans the log replay after a restart. It takes `replayTime` for each command since the latest snapshot. */
function planReplay(
  log: DurableLog,
  { replayTime: perCommandUs = 0, snapshotEvery = Infinity }: SingleNodeOptions,
  ctx: Context,
): NonNullable<SingleNodeState["replaying"]> {
  const commandCount = snapshotEvery === Infinity ? log.durable : log.durable % snapshotEvery;
  return {
    untilUs: ctx.workTime() + commandCount * perCommandUs,
    durationUs: commandCount * perCommandUs,
    ignoredUntilUs: 0,
  };
}

function isReplaying({ replaying }: SingleNodeState, ctx: Context): boolean {
  return replaying !== undefined && ctx.workTime() < replaying.untilUs;
}

function onRequest(state: SingleNodeState, from: NodeId, request: ClientRequest, ctx: Context): void {
  const { session, id, key } = request;
  const requestError = requestErrorOf(request);
  if (requestError !== undefined) {
    ctx.respond(from, { session, id, outcome: "fail", error: requestError });
  } else if (state.role !== "primary") {
    ctx.respond(from, {
      session,
      id,
      outcome: "redirect",
      ...(state.server !== ctx.self && { leader: state.server }),
    });
  } else if (request.f === "read") {
    ctx
      .afterRead(key)
      .respond(from, { session, id, outcome: "ok", value: readKey(state.machine.store, key) });
  } else if (isDuplicate(state, request, ctx)) {
    state.hasDeduplicated = true;
    // Like the original write, a duplicate is acknowledged only once the log is durable.
    sendDurably<ClientReply>(
      state.log,
      from,
      { kind: "Response", session, id, outcome: "ok", value: request.value },
      ctx,
    );
  } else {
    const logged = { epoch: state.isArchived ? termOf(state) : 0, command: request, client: from };
    append(state.log, state.isArchived ? { ...logged, timeUs: ctx.monotonicTime() } : logged, ctx);
    flush(state.log, ctx);
  }
}

/**
 * Returns true if the request is a write whose idempotency key has already been used by a different request, and has
 * not expired. A compare-and-set is never treated as a duplicate, because answering one would require the original's
 * result, which is not stored with the key.
 *
 * As a side effect, remembers the idempotency key of a new write. It skips this for a stale request, whose ID is at or
 * below one that the session has already logged, because that request will not be executed.
 */
function isDuplicate(
  { window, loggedIds, machine }: SingleNodeState,
  request: ClientRequest,
  ctx: Context,
): boolean {
  if (window === undefined) return false;
  const { f, session, id } = request;
  const original = f === "write" ? findOriginal(window, request, ctx.localTime()) : undefined;
  if (original !== undefined) return original.session !== session || original.id !== id;
  if (id <= (loggedIds!.get(session) ?? machine.sessions.get(session)?.id ?? 0)) return false;
  loggedIds!.set(session, id);
  if (f === "write") addIdempotencyKey(window, request, ctx.localTime(), ctx.disk);
  return false;
}

/** Executes the durable commands and responds to their clients. A duplicate request is executed only once. */
function applyDurable(state: SingleNodeState, ctx: Context): void {
  const { log, machine } = state;
  if (ctx.traced && state.applied < log.durable)
    ctx.annotate("commit", `commits ${log.durable}`, log.durable);
  for (; state.applied < log.durable; state.applied++) {
    const { command, client } = entryAt(log, state.applied + 1)!;
    const result = executeOnce(machine, command!);
    if (result !== undefined) afterReadsOf(command!, ctx).respond(client, toResponse(command!, result));
  }
  const { publisher } = state;
  if (publisher !== undefined && publisher.pollIntervalUs === undefined)
    publishNext(publisher, log, state.applied, ctx);
  const compacted = log.entries.fold?.count ?? 0;
  // Do not compact the log if the node publishes its changes (the `cdc` option), because that could remove entries that
  // have not been published yet.
  const canCompact = !ctx.recordsHistory && publisher === undefined && !state.isArchived;
  if (canCompact && state.applied >= compacted + COMPACT_EVERY)
    compactLog(log, state.applied, clone(machine), ctx);
}

function edgesOf({ publisher }: { readonly publisher?: Publisher | undefined }): readonly Edge[] {
  return publisher?.rpc.edges ?? [];
}

/** Returns whether a node's data counts as the store's. That of an offline node is empty. */
function hasData(role: Role): boolean {
  return role === "primary" || role === "offline";
}

function describe(state: SingleNodeState): NodeDescription {
  const { log, applied, machine, publisher } = state;
  const published =
    publisher === undefined ? [] : [["published", `${publisher.published} of ${applied}`] as const];
  const rows = [
    logRow(log),
    ["writes applied", String(applied)] as const,
    ...published,
    ...keyRows(machine.store),
  ];
  return { role: state.role, term: termOf(state), rows, log: logCells(log, applied) };
}
