import { PersistentMap, take, valuesOf } from "../../base/index.ts";
import {
  CLIENT_MESSAGES,
  createProgramEntry,
  formatTransactionSteps,
  type ClientReply,
  type ClientRequest,
  type Context,
  type Durable,
  type Invariant,
  type MicroOperation,
  type NodeDescription,
  type NodeId,
  type Program,
} from "../../runtime/index.ts";
import { createLockTable, describeLock } from "../lock-table.ts";
import { untriggeredBug } from "../bug.ts";
import {
  describeClientMessage,
  FORWARD,
  respondIfFinished,
  stepsOf,
  unsupported,
  type Forward,
} from "../multi-version/requests.ts";
import { LOG_FILE, onSyncCompleted, replay, resume, scheduleStep, takeStep } from "./execution.ts";
import { commitDurability, firstCommitterWins } from "./invariants.ts";
import {
  transactionalOptions,
  type OutcomeRecord,
  type Transaction,
  type TransactionalOptions,
  type TransactionalState,
} from "./state.ts";
import { describeVersions, newestValues } from "../multi-version/versions.ts";

type Row = readonly [label: string, value: string];

const MAX_ROWS = 12;

/** The counters that are also metrics. */
const COUNTED = {
  "phantom-rows":
    "Rows that a scan found although an earlier scan of the same committed transaction did not.",
  "duplicate-rows": "Rows that a committed scan with `pagination: offset` returned more than once.",
  "transaction-aborts": "Transactions that the program `transactional` aborted because of a conflict.",
};

/** Describes a node for the inspector: its committed versions, active transactions and locks. */
function describe(state: TransactionalState): NodeDescription {
  if (!state.isPrimary)
    return { role: "spare", term: 0, rows: [["data", "none: forwards requests to the primary"]] };
  const keys = take(state.versions, MAX_ROWS).map(([key, versions]): Row => [
    `key ${key}`,
    describeVersions(versions),
  ]);
  const transactions = take(state.active.values(), MAX_ROWS).map(transactionRow);
  const locks = take(state.locks.locks.keys(), MAX_ROWS).map((key): Row => [
    `lock ${key}`,
    describeLock(state.locks, key, (owner) => `T${owner}`),
  ]);
  const { isolation } = state.options;
  return {
    role: "primary",
    term: 0,
    rows: [
      ["isolation", isolation],
      ["committed", `${state.clock}, aborted ${state.aborts}`],
      ...transactions,
      ...locks,
      ...keys,
    ],
  };
}

function transactionRow({ number, results, steps, snapshot, status }: Transaction): Row {
  const done = results.length === 0 ? "begins" : formatTransactionSteps(results, true);
  const progress = status === "running" ? `${results.length} of ${steps.length}` : status;
  return [`T${number}`, `${done}; ${progress}, from snapshot ${snapshot}`];
}

type AnyMessage = ClientRequest | ClientReply | Forward;

/**
 * A single-node database that runs concurrent transactions at a configurable isolation level. It uses multiversion
 * storage, wound-wait locking and a durable log of transaction outcomes.
 *
 * Hal Berenson et al., "A Critique of ANSI SQL Isolation Levels", SIGMOD 1995; Atul Adya, "Weak Consistency: A
 * Generalized Theory and Optimistic Implementations for Distributed Transactions", MIT 1999.
 */
export const transactional: Program<TransactionalState, AnyMessage, TransactionalOptions> = {
  name: "transactional",
  messages: { ...CLIENT_MESSAGES, Forward: FORWARD },
  timers: ["step"],
  init: (options, ctx) => start(options, [], ctx),
  onRestart: restart,
  onMessage(state, from, message, ctx) {
    if (message.kind === "Request") onRequest(state, from, message, ctx);
    else if (message.kind === "Forward") onRequest(state, message.client, message.request, ctx);
  },
  onTimer(state, _name, ctx, number) {
    // A transaction can be aborted while it waits for the disk, before its timer is set.
    const transaction = state.active.get(number);
    if (transaction?.status === "running") takeStep(state, transaction, ctx);
  },
  disk: { onDisk: (state, _token, ctx) => resume(state, onSyncCompleted(state, ctx), ctx) },
  timing: { workTimers: ["step"], readsWallClock: () => false },
  config: {
    untriggeredOptions: ({ hasOverlap, options, observed }) => {
      const noOverlap = !hasOverlap && "no two transactions overlapped";
      return {
        isolation: noOverlap,
        concurrencyControl: noOverlap,
        bug: options.bug === "no-read-locks" ? noOverlap : untriggeredBug(observed),
      };
    },
    ineffectiveOptions: ({ isolation, concurrencyControl, bug }, { hasReads, hasWrites }) => {
      const noWrites = !hasWrites && "no client writes";
      const noReads = !hasReads && "no client reads";
      const level = {
        "no-read-locks": "serializable",
        "moving-snapshot": "snapshot-isolation",
        "no-write-conflict-check": "snapshot-isolation",
      }[bug as string];
      return {
        isolation:
          noWrites ||
          (isolation.includes("read") &&
            concurrencyControl === "pessimistic" &&
            noReads &&
            "no client reads, and writes are locked as with `serializable`"),
        concurrencyControl:
          noWrites || (isolation !== "serializable" && "it applies only to `isolation: serializable`"),
        bug:
          (bug === "no-read-locks" &&
            concurrencyControl === "optimistic" &&
            "optimistic transactions take no locks") ||
          (level !== undefined && level !== isolation && `it applies only to \`isolation: ${level}\``) ||
          (bug !== "ack-before-sync" && noWrites) ||
          (bug === "no-read-locks" && noReads),
      };
    },
  },
  store: {
    usesEngine: true,
    contents: ({ isPrimary, versions }) => (isPrimary ? newestValues(versions) : undefined),
  },
  replication: {
    roleOf: ({ isPrimary }) => ({ role: isPrimary ? "primary" : "spare", term: 0 }),
    roles: ["primary", "spare"],
  },
  server: {
    unsupportedOperations: ["cas"],
    workloads: () => ["key-value", "write-then-read", "transactions"],
  },
  metrics: {
    measures: Object.fromEntries(
      Object.entries({ scans: "scans", ...COUNTED }).map(([name, description]) => [
        name,
        { kind: "counter", description, canChange: () => true },
      ]),
    ),
    measure: ({ scanTotals: { scans, phantoms, duplicates }, aborts }) => [
      scans,
      phantoms,
      duplicates,
      aborts,
    ],
    isSteady: () => true,
  },
  safety: { invariants: [firstCommitterWins, commitDurability] as readonly Invariant[] },
  display: {
    describe,
    describeMessage: (message) =>
      describeClientMessage(message.kind === "Forward" ? message.request : message),
    notes: ["role", "commit", "abort", "lock", "phantom"],
    keyEvents: ["abort", "phantom"],
    assumptions: [
      "The first replica holds all data; nothing is replicated, and the others only forward requests to it.",
      "A client sends its whole transaction in one request; the node executes its steps sequentially.",
      "The only predicate reads are scans of a range of keys. A serializable scan locks every key in its range.",
      "The log of transaction outcomes is never compacted, and client sessions never expire.",
    ],
  },
};

export const entry = createProgramEntry({
  program: transactional,
  options: transactionalOptions,
  metrics: Object.entries(COUNTED).map(([name, description]) => ({
    name,
    kind: "counter",
    measure: name,
    description,
  })),
});

function restart(durable: Durable, ctx: Context, options: TransactionalOptions): TransactionalState {
  const log = durable.files[LOG_FILE];
  return start(options, log === undefined ? [] : (valuesOf(log) as OutcomeRecord[]), ctx);
}

/** Creates the state from the log. Transactions that were in flight during a crash leave no trace. */
function start(
  options: TransactionalOptions,
  records: readonly OutcomeRecord[],
  ctx: Context,
): TransactionalState {
  const primary: NodeId = ctx.replicas[0]!;
  const isPrimary = ctx.self === primary;
  const state: TransactionalState = {
    options,
    observed: {},
    isPrimary,
    versions: new PersistentMap(),
    clock: 0,
    started: 0,
    active: new Map(),
    ended: new PersistentMap(),
    locks: createLockTable(),
    unsynced: [],
    syncing: [],
    aborts: 0,
    scanTotals: { scans: 0, phantoms: 0, duplicates: 0 },
    hasOverlap: false,
    newest: undefined,
  };
  replay(state, records);
  ctx.annotate("role", isPrimary ? "primary" : "spare", 0);
  return state;
}

/** Starts a transaction for a client request, unless the request is already finished or in flight. */
function onRequest(state: TransactionalState, from: NodeId, request: ClientRequest, ctx: Context): void {
  const steps = stepsOf(request);
  if (steps === undefined) {
    ctx.respond(from, unsupported(request));
    return;
  }
  if (!state.isPrimary) {
    ctx.send<Forward>(ctx.replicas[0]!, { kind: "Forward", client: from, request });
    return;
  }
  if (respondIfFinished(state.ended, request, from, ctx) || isInFlight(state, request)) return;
  begin(state, from, request, steps, ctx);
}

function isInFlight({ active }: TransactionalState, { session, id }: ClientRequest): boolean {
  for (const { request } of active.values()) if (request.session === session && request.id >= id) return true;
  return false;
}

function begin(
  state: TransactionalState,
  client: NodeId,
  request: ClientRequest,
  steps: readonly MicroOperation[],
  ctx: Context,
): void {
  const number = ++state.started;
  const transaction: Transaction = {
    number,
    client,
    request,
    steps,
    results: [],
    writes: new Map(),
    snapshot: state.clock,
    status: "running",
  };
  if (state.active.size > 0) state.hasOverlap = true;
  state.active.set(number, transaction);
  scheduleStep(state, transaction, ctx);
}
