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

/** Levels for single-object operations, such as those on registers, strongest first. */
export const OBJECT_LEVELS: readonly ConsistencyLevel[] = [
  {
    name: "linearizable",
    title: "Linearizable",
    family: "objects",
    definition:
      "Every operation takes effect at one moment between its invocation and its completion. The store behaves like a single copy, and the clock on the wall agrees.",
    source: "Herlihy & Wing, TOPLAS 1990",
    implies: ["sequential"],
  },
  {
    name: "sequential",
    title: "Sequential",
    family: "objects",
    definition:
      "All operations can be put in one order that keeps each process's own order. The clock between processes does not count: everybody may see the past, as long as it is the same past.",
    source: "Lamport, IEEE Transactions on Computers 1979",
    implies: ["causal-memory", "causal-convergence"],
  },
  {
    name: "causal-memory",
    title: "Causal memory",
    family: "objects",
    definition:
      "Each process sees all writes in some order that keeps causality and explains everything that it has read. Two processes may see concurrent writes in different orders.",
    source: "Ahamad et al., Distributed Computing 1995; CM of Bouajjani et al., POPL 2017",
    implies: ["causal", "pram"],
  },
  {
    name: "causal-convergence",
    title: "Causal convergence",
    family: "objects",
    definition:
      "All concurrent writes are ordered in the same way everywhere, and each read returns the last one of its causal past. Replicas that have seen the same writes agree.",
    source: "CCv of Bouajjani et al., POPL 2017; causal+ of Lloyd et al., SOSP 2011",
    implies: ["causal", "monotonic-reads"],
  },
  {
    name: "causal",
    title: "Causal",
    family: "objects",
    definition:
      "Nobody sees an answer without the question: what an operation saw is seen by whoever sees the operation. How concurrent writes are ordered may differ from read to read.",
    source: "CC of Bouajjani et al., POPL 2017",
    implies: ["read-your-writes", "monotonic-writes", "writes-follow-reads"],
  },
  {
    name: "pram",
    title: "PRAM",
    family: "objects",
    definition:
      "Everybody sees the writes of each single process in the order in which it made them. How the writes of different processes interleave is each reader's own.",
    source: "Lipton & Sandberg, Princeton CS-TR-180-88, 1988",
    implies: ["read-your-writes", "monotonic-reads", "monotonic-writes"],
  },
  {
    name: "writes-follow-reads",
    title: "Writes follow reads",
    family: "objects",
    definition:
      "A write that a process made after it had read something is not seen without what it had read. The reply comes after the question.",
    source: "Terry et al., PDIS 1994",
    implies: [],
  },
  {
    name: "monotonic-reads",
    title: "Monotonic reads",
    family: "objects",
    definition:
      "A process that has read a value never reads an older one afterwards. Time does not run backwards for it.",
    source: "Terry et al., PDIS 1994",
    implies: [],
  },
  {
    name: "monotonic-writes",
    title: "Monotonic writes",
    family: "objects",
    definition:
      "The writes of one process take effect in the order in which it made them. Whoever has seen the later one does not miss the earlier one.",
    source: "Terry et al., PDIS 1994",
    implies: [],
  },
  {
    name: "read-your-writes",
    title: "Read your writes",
    family: "objects",
    definition:
      "A process that has written a value reads that value or a newer one. What it has just saved does not vanish from its own screen.",
    source: "Terry et al., PDIS 1994",
    implies: [],
  },
];

/**
 * Levels for multi-object transactions, strongest first. A level constrains session order (the order of one process's
 * transactions) only if its name says so. The exceptions are causal and prefix, which are defined in terms of session
 * order. See decision 25.
 */
export const TRANSACTION_LEVELS: readonly ConsistencyLevel[] = [
  {
    name: "strict-serializable",
    title: "Strict serializable",
    family: "transactions",
    definition:
      "All transactions can be put in one order that explains every answer, and one that ended before another began comes before it. It is serializable and linearizable at once.",
    source: "Papadimitriou, JACM 1979; Herlihy & Wing, TOPLAS 1990",
    implies: ["strong-session-serializable", "strong-snapshot-isolation"],
  },
  {
    name: "strong-session-serializable",
    title: "Strong session serializable",
    family: "transactions",
    definition:
      "All transactions can be put in one order that explains every answer and keeps each process's own order. The clock between processes does not count.",
    source: "Daudjee & Salem, ICDE 2004; SER of Biswas & Enea, OOPSLA 2019",
    implies: ["serializable", "strong-session-snapshot-isolation"],
  },
  {
    name: "serializable",
    title: "Serializable",
    family: "transactions",
    definition:
      "All transactions can be put in one order that explains every answer. It need not be the order in which they ran: a transaction may come before others that had ended, even before those of its own process.",
    source: "Papadimitriou, JACM 1979; PL-3 of Adya, MIT 1999",
    implies: ["repeatable-read", "snapshot-isolation"],
  },
  {
    name: "strong-snapshot-isolation",
    title: "Strong snapshot isolation",
    family: "transactions",
    definition:
      "Snapshot isolation in which a snapshot holds all that had been committed when the transaction began. Nobody reads the past.",
    source: "Daudjee & Salem, VLDB 2006",
    implies: ["strong-session-snapshot-isolation"],
  },
  {
    name: "strong-session-snapshot-isolation",
    title: "Strong session snapshot isolation",
    family: "transactions",
    definition:
      "Snapshot isolation in which a snapshot holds all that the process itself had committed. Others may be seen as they were some time ago.",
    source: "Daudjee & Salem, VLDB 2006; SI of Biswas & Enea, OOPSLA 2019",
    implies: ["snapshot-isolation", "prefix"],
  },
  {
    name: "snapshot-isolation",
    title: "Snapshot isolation",
    family: "transactions",
    definition:
      "A transaction reads from one snapshot of the store, and of two concurrent ones that write the same object only one commits. Two that read what the other writes may both commit: write skew.",
    source: "Berenson et al., SIGMOD 1995; generalized SI of Elnikety et al., SRDS 2005",
    implies: ["read-atomic", "cursor-stability"],
  },
  {
    name: "repeatable-read",
    title: "Repeatable read",
    family: "transactions",
    definition:
      "What a transaction has read no other overwrites before it ends: no cycle of dependencies contains such an overwriting. Only a search by predicate may find something new when it is repeated (a phantom). Histories here have no searches, so it is the same as serializable.",
    source: "PL-2.99 of Adya, MIT 1999",
    implies: ["read-atomic", "cursor-stability"],
  },
  {
    name: "prefix",
    title: "Prefix",
    family: "transactions",
    definition:
      "Every transaction reads from a prefix of one order of all commits, which holds all that its process had done. Two observers never see two writes in opposite orders.",
    source: "Burckhardt et al., ECOOP 2015; Biswas & Enea, OOPSLA 2019",
    implies: ["causal"],
  },
  {
    name: "causal",
    title: "Causal",
    family: "transactions",
    definition:
      "Who sees a transaction sees all that it had seen, whole, and a process sees what it has done itself. Concurrent transactions may be seen in different orders by different observers.",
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
      "Between a transaction's read of an object and its write of the same object nobody else writes it: no update is lost. What is only read may change at any time.",
    source: "Berenson et al., SIGMOD 1995; PL-CS of Adya, MIT 1999",
    implies: ["read-committed"],
  },
  {
    name: "monotonic-atomic-view",
    title: "Monotonic atomic view",
    family: "transactions",
    definition:
      "Once a transaction has seen something of another, its later reads miss nothing of that other. Its earlier reads may have.",
    source: "Bailis et al., VLDB 2014; PL-2L of Adya, MIT 1999",
    implies: ["read-committed"],
  },
  {
    name: "read-committed",
    title: "Read committed",
    family: "transactions",
    definition:
      "A transaction reads only what others have committed, and no version that was overwritten before the commit. From one read to the next everything may change.",
    source: "PL-2 of Adya, MIT 1999",
    implies: ["read-uncommitted"],
  },
  {
    name: "read-uncommitted",
    title: "Read uncommitted",
    family: "transactions",
    definition:
      "The writes of two transactions do not cross: all objects that both write end in the same order. What is read may never have been committed.",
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
