import { err, ok, unknownName, type InputError, type Result } from "../base/index.ts";

/** The kind of history that a level applies to: single-object operations or multi-object transactions. */
export type Family = "objects" | "transactions";

/** A consistency model and its position in the hierarchy of its family. */
export interface ConsistencyLevel {
  /** The name used on the command line and in scenarios. Unique within a family. */
  readonly name: string;
  readonly title: string;
  readonly family: Family;
  /** A short description of the guarantee. */
  readonly definition: string;
  readonly source: string;
  /** The directly implied weaker levels. Every history that satisfies this level also satisfies them. */
  readonly implies: readonly string[];
}

/** How the session guarantees order values. See "older" in `docs/decisions.md`. */
const OLDER =
  "A value is older than a write if it is the initial value or the same process wrote it earlier. Real time is ignored: to test it, use the `linearizable` check or the `stale-reads` metric.";

/** Levels for single-object operations, such as those on registers, strongest first. */
export const OBJECT_LEVELS: readonly ConsistencyLevel[] = [
  {
    name: "linearizable",
    title: "Linearizable",
    family: "objects",
    definition:
      "Every operation takes effect atomically between its invocation and its completion. The store behaves like a single copy and respects real-time order.",
    source: "Herlihy & Wing, TOPLAS 1990",
    implies: ["sequential"],
  },
  {
    name: "sequential",
    title: "Sequential",
    family: "objects",
    definition:
      "All operations fit one total order that preserves each process's order. Real-time order between processes is ignored: reads may be stale, as long as all processes observe the same order.",
    source: "Lamport, IEEE Transactions on Computers 1979",
    implies: ["causal-memory", "causal-convergence"],
  },
  {
    name: "causal-memory",
    title: "Causal memory",
    family: "objects",
    definition:
      "Each process sees all writes in some order that preserves causality and explains all of its reads. Two processes may see concurrent writes in different orders.",
    source: "Ahamad et al., Distributed Computing 1995; CM of Bouajjani et al., POPL 2017",
    implies: ["causal", "pram"],
  },
  {
    name: "causal-convergence",
    title: "Causal convergence",
    family: "objects",
    definition:
      "All concurrent writes are ordered in the same way everywhere, and each read returns the last write in its causal past. Replicas that have seen the same writes agree.",
    source: "CCv of Bouajjani et al., POPL 2017; causal+ of Lloyd et al., SOSP 2011",
    implies: ["causal", "monotonic-reads"],
  },
  {
    name: "causal",
    title: "Causal",
    family: "objects",
    definition:
      "An effect is never visible without its cause: a process that observes an operation also observes everything that operation observed. The order of concurrent writes may differ from read to read.",
    source: "CC of Bouajjani et al., POPL 2017",
    implies: ["read-your-writes", "monotonic-writes", "writes-follow-reads"],
  },
  {
    name: "pram",
    title: "PRAM",
    family: "objects",
    definition:
      "Every process sees the writes of each process in the order they were issued. Readers may see the writes of different processes interleaved differently.",
    source: "Lipton & Sandberg, Princeton CS-TR-180-88, 1988",
    implies: ["read-your-writes", "monotonic-reads", "monotonic-writes"],
  },
  {
    name: "writes-follow-reads",
    title: "Writes follow reads",
    family: "objects",
    definition:
      "If a process reads a value and then writes, the write is never visible without the value it read. For example, a reply never appears before the question. Writes are not ordered by real time.",
    source: "Terry et al., PDIS 1994",
    implies: [],
  },
  {
    name: "monotonic-reads",
    title: "Monotonic reads",
    family: "objects",
    definition: `A process that has read a value never reads an older one afterward, and never returns to a value after reading a different one. ${OLDER}`,
    source: "Terry et al., PDIS 1994",
    implies: [],
  },
  {
    name: "monotonic-writes",
    title: "Monotonic writes",
    family: "objects",
    definition:
      "The writes of one process take effect in the order they were issued. A process that sees the later write also sees the earlier one. Writes of different processes are not ordered, even by real time.",
    source: "Terry et al., PDIS 1994",
    implies: [],
  },
  {
    name: "read-your-writes",
    title: "Read your writes",
    family: "objects",
    definition: `A process that has written a value never reads an older one afterward, including a value that it read before the write. ${OLDER}`,
    source: "Terry et al., PDIS 1994",
    implies: [],
  },
];

/**
 * Levels for multi-object transactions, strongest first.
 *
 * Only these levels require each process's transactions to take effect in the order in which it ran them (session
 * order):
 * - Levels whose names start with "strict" or "strong".
 * - Causal and prefix, whose definitions include session order.
 *
 * See decision 25 in `docs/decisions.md`.
 */
export const TRANSACTION_LEVELS: readonly ConsistencyLevel[] = [
  {
    name: "strict-serializable",
    title: "Strict serializable",
    family: "transactions",
    definition:
      "All transactions fit one serial order that explains every result, and a transaction that ended before another began precedes it. This combines serializability and linearizability.",
    source: "Papadimitriou, JACM 1979; Herlihy & Wing, TOPLAS 1990",
    implies: ["strong-session-serializable", "strong-snapshot-isolation"],
  },
  {
    name: "strong-session-serializable",
    title: "Strong session serializable",
    family: "transactions",
    definition:
      "All transactions fit one serial order that explains every result and preserves each process's order. Real-time order between processes is ignored.",
    source: "Daudjee & Salem, ICDE 2004; SER of Biswas & Enea, OOPSLA 2019",
    implies: ["serializable", "strong-session-snapshot-isolation"],
  },
  {
    name: "serializable",
    title: "Serializable",
    family: "transactions",
    definition:
      "All transactions fit one serial order that explains every result. It need not be the order in which they ran: a transaction may precede others that had already ended, even those of its own process.",
    source: "Papadimitriou, JACM 1979; PL-3 of Adya, MIT 1999",
    implies: ["repeatable-read", "snapshot-isolation"],
  },
  {
    name: "strong-snapshot-isolation",
    title: "Strong snapshot isolation",
    family: "transactions",
    definition:
      "Snapshot isolation in which a snapshot includes everything committed before the transaction began. Snapshots are never stale.",
    source: "Daudjee & Salem, VLDB 2006",
    implies: ["strong-session-snapshot-isolation"],
  },
  {
    name: "strong-session-snapshot-isolation",
    title: "Strong session snapshot isolation",
    family: "transactions",
    definition:
      "Snapshot isolation in which a snapshot includes everything the same process has committed. It may omit recent commits of other processes.",
    source: "Daudjee & Salem, VLDB 2006; SI of Biswas & Enea, OOPSLA 2019",
    implies: ["snapshot-isolation", "prefix"],
  },
  {
    name: "snapshot-isolation",
    title: "Snapshot isolation",
    family: "transactions",
    definition:
      "A transaction reads from one snapshot of the store, and if two concurrent transactions write the same object, only one commits. Two transactions that each read what the other writes may both commit (write skew).",
    source: "Berenson et al., SIGMOD 1995; generalized SI of Elnikety et al., SRDS 2005",
    implies: ["read-atomic", "cursor-stability"],
  },
  {
    name: "repeatable-read",
    title: "Repeatable read",
    family: "transactions",
    definition:
      "Items that a transaction has read are not overwritten before it ends: no dependency cycle contains an item anti-dependency. Only a repeated predicate read may return new items (phantoms). These histories have no predicate reads, so this is equivalent to serializable.",
    source: "PL-2.99 of Adya, MIT 1999",
    implies: ["read-atomic", "cursor-stability"],
  },
  {
    name: "prefix",
    title: "Prefix",
    family: "transactions",
    definition:
      "Every transaction reads from a prefix of a single commit order, and that prefix includes all earlier transactions of its process. Two observers never see two writes in opposite orders.",
    source: "Burckhardt et al., ECOOP 2015; Biswas & Enea, OOPSLA 2019",
    implies: ["causal"],
  },
  {
    name: "causal",
    title: "Causal",
    family: "transactions",
    definition:
      "A transaction that observes another also observes, in full, every transaction that the other observed, and a process observes its own transactions. Concurrent transactions may be seen in different orders by different observers.",
    source: "Lloyd et al., SOSP 2011; Biswas & Enea, OOPSLA 2019",
    implies: ["read-atomic"],
  },
  {
    name: "read-atomic",
    title: "Read atomic",
    family: "transactions",
    definition: "A transaction sees all of another's writes or none of them. Half a transfer is never seen.",
    source: "Bailis et al., SIGMOD 2014",
    implies: ["monotonic-atomic-view"],
  },
  {
    name: "cursor-stability",
    title: "Cursor stability",
    family: "transactions",
    definition:
      "Between a transaction's read of an object and its write of the same object, no other transaction writes it, so no update is lost. Objects that are only read may change at any time.",
    source: "Berenson et al., SIGMOD 1995; PL-CS of Adya, MIT 1999",
    implies: ["read-committed"],
  },
  {
    name: "monotonic-atomic-view",
    title: "Monotonic atomic view",
    family: "transactions",
    definition:
      "Once a transaction has observed one write of another, its later reads observe all of that transaction's writes. Its earlier reads may have missed them.",
    source: "Bailis et al., VLDB 2014; PL-2L of Adya, MIT 1999",
    implies: ["read-committed"],
  },
  {
    name: "read-committed",
    title: "Read committed",
    family: "transactions",
    definition:
      "A transaction reads only data that others have committed, never an intermediate version that its writer overwrote before committing. Values may change between two reads.",
    source: "PL-2 of Adya, MIT 1999",
    implies: ["read-uncommitted"],
  },
  {
    name: "read-uncommitted",
    title: "Read uncommitted",
    family: "transactions",
    definition:
      "The writes of two transactions are ordered the same way on every object that both write (no dirty writes). Reads may return uncommitted data.",
    source: "PL-1 of Adya, MIT 1999",
    implies: [],
  },
];

/** Returns all levels that the named level transitively implies, excluding the level itself. */
export function weakerThan(levels: readonly ConsistencyLevel[], name: string): readonly string[] {
  const found = new Set<string>();
  const visit = (one: string): void => {
    for (const weaker of levels.find((level) => level.name === one)?.implies ?? []) {
      if (found.has(weaker)) continue;
      found.add(weaker);
      visit(weaker);
    }
  };
  visit(name);
  return levels.map((level) => level.name).filter((one) => found.has(one));
}

const ALL_LEVELS = [...OBJECT_LEVELS, ...TRANSACTION_LEVELS];

const FAMILY_LABELS: Readonly<Record<Family, string>> = {
  objects: "single operations",
  transactions: "transactions",
};

/** Returns the levels of a family, strongest first. */
export function levelsOf(family: Family): readonly ConsistencyLevel[] {
  return family === "objects" ? OBJECT_LEVELS : TRANSACTION_LEVELS;
}

/**
 * Parses a comma-separated list of level names and returns them strongest first. `all` selects the whole family. A name
 * outside the family produces an input error that lists the valid names. If `family` is undefined, names from either
 * family are accepted.
 */
export function parseLevelList(
  list: string | undefined,
  family: Family | undefined,
  location = { file: "--consistency", line: 0, column: 0 },
): Result<readonly string[], InputError[]> {
  const levels = family === undefined ? ALL_LEVELS : levelsOf(family);
  const accepted = Array.from(new Set(levels.map(({ name }) => name)));
  const wanted = Array.from(new Set((list ?? "all").split(",").map((name) => name.trim())));
  const unknown = wanted.filter((name) => name !== "all" && !accepted.includes(name));
  if (unknown.length === 0)
    return ok(accepted.filter((name) => wanted.includes("all") || wanted.includes(name)));
  const choices = [...accepted, "all"];
  return err(
    unknown.map((name) => {
      const other = ALL_LEVELS.find((level) => level.name === name);
      if (other === undefined || family === undefined) return unknownName(location, "level", name, choices);
      const problem = `the level "${name}" applies to ${FAMILY_LABELS[other.family]}, but this history has ${FAMILY_LABELS[family]}`;
      return { ...location, problem, found: name, accepted: choices };
    }),
  );
}
