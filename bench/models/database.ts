import type { HistoryEntry, MicroOperation } from "../../src/history/index.ts";
import { createDraw, type Draw } from "../../test/checkers/random-history.ts";

/** A step of a transaction. `update` is a read-modify-write. */
export type Step = readonly ["read" | "write" | "update", key: string];

/** Generates the steps of a session's next transaction. */
export type Workload = (draw: Draw, session: number) => readonly Step[];

/** An anomaly injected into some transactions. The rest run under snapshot isolation. */
export type Fault = "lost-update" | "long-fork" | "old-snapshot";

export interface Load {
  readonly sessions: number;
  /** Total number of committed transactions across all sessions. */
  readonly transactions: number;
  readonly workload: Workload;
  readonly seed: number;
  readonly fault?: Fault;
  /** The fault affects one in N transactions. Default: 500. */
  readonly faultEvery?: number;
  /** Whether commits also validate the read set, which makes the store serializable. */
  readonly isSerializable?: boolean;
}

interface Version {
  readonly value: number;
  readonly commit: number;
}

interface Call {
  readonly session: number;
  readonly steps: readonly Step[];
  /** The snapshot includes all commits up to this one, except `missed`. */
  readonly snapshot: number;
  readonly missed: number;
  readonly isFaulty: boolean;
  readonly begun: number;
}

/** A committed transaction, with its logical start and commit times and its results. */
interface Committed {
  readonly session: number;
  readonly begun: number;
  readonly ended: number;
  readonly value: readonly MicroOperation[];
}

/**
 * Simulates an MVCC store with snapshot reads and first-committer-wins, and returns the committed transactions. Aborted
 * transactions are not recorded.
 */
function runDatabase(load: Load): Committed[] {
  const { sessions, transactions, workload, seed, fault, faultEvery = 500, isSerializable = false } = load;
  const draw = createDraw(seed);
  const versions = new Map<string, Version[]>();
  const open = new Map<number, Call>();
  const committed: Committed[] = [];
  let commits = 0;
  let nextValue = 1;
  const begin = (session: number, begun: number): Call => {
    const isFaulty = fault !== undefined && draw(faultEvery) === 0;
    const isOld = isFaulty && fault === "old-snapshot";
    return {
      session,
      steps: workload(draw, session),
      snapshot: isOld ? Math.max(0, commits - 2 * sessions) : commits,
      missed: isFaulty && fault === "long-fork" ? Math.max(1, commits - draw(sessions)) : 0,
      isFaulty,
      begun,
    };
  };
  const readVersion = ({ snapshot, missed }: Call, key: string): number | null =>
    versions.get(key)?.findLast(({ commit }) => commit <= snapshot && commit !== missed)?.value ?? null;
  const hasConflict = (call: Call, key: string): boolean =>
    (versions.get(key)?.at(-1)?.commit ?? 0) > call.snapshot;
  const end = (call: Call, ended: number): void => {
    const isChecked = !(call.isFaulty && fault === "lost-update");
    const watched = call.steps.filter(([f]) => isSerializable || f !== "read");
    if (isChecked && watched.some(([, key]) => hasConflict(call, key))) return;
    const own = new Map<string, number>();
    const value = call.steps.flatMap(([f, key]): MicroOperation[] => {
      const read: MicroOperation = ["r", key, own.get(key) ?? readVersion(call, key)];
      if (f === "read") return [read];
      own.set(key, nextValue++);
      const write: MicroOperation = ["w", key, own.get(key)!];
      return f === "update" ? [read, write] : [write];
    });
    if (own.size > 0) commits++;
    for (const [key, written] of own) {
      const version = { value: written, commit: commits };
      if (versions.has(key)) versions.get(key)!.push(version);
      else versions.set(key, [version]);
    }
    committed.push({ session: call.session, begun: call.begun, ended, value });
  };
  for (let time = 0; committed.length < transactions; time++) {
    const session = draw(sessions);
    const call = open.get(session);
    if (call === undefined) open.set(session, begin(session, time));
    else {
      open.delete(session);
      end(call, time);
    }
  }
  return committed;
}

/**
 * Generates a history. With `hasClock`, entries are in real-time order. Otherwise they are grouped by session, and all
 * invocations precede all completions.
 */
export function recordDatabase(load: Load, hasClock: boolean): HistoryEntry[] {
  const committed = runDatabase(load);
  const entry = (type: "invoke" | "ok", { session, value }: Committed): HistoryEntry => ({
    type,
    process: session,
    f: "txn",
    value:
      type === "ok"
        ? value
        : value.map(([f, key, written]): MicroOperation => [f, key, f === "r" ? null : written]),
  });
  if (!hasClock) {
    const bySession = committed.toSorted((a, b) => a.session - b.session || a.ended - b.ended);
    return [...bySession.map((one) => entry("invoke", one)), ...bySession.map((one) => entry("ok", one))];
  }
  return committed
    .flatMap((one) => [
      { at: one.begun, entry: entry("invoke", one) },
      { at: one.ended, entry: entry("ok", one) },
    ])
    .sort((a, b) => a.at - b.at)
    .map((one) => one.entry);
}
