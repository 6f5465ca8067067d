import type { ProtocolExercises } from "./exercise-bug.ts";

const NOT_DURABLE = "A commit is acknowledged before it is on disk.";
const DIRTY = "A transaction reads values that another one has not committed.";
const EARLY_RELEASE = "A transaction releases its write locks before it ends.";
const NO_READ_LOCKS = "A transaction takes no locks on what it reads.";
const MOVING = "A transaction reads the newest committed versions, not those in its snapshot.";
const BOTH_COMMIT = "A transaction commits although another one has changed the same key since its start.";

/** Hal Berenson et al., "A Critique of ANSI SQL Isolation Levels", SIGMOD 1995. */
export const transactional: ProtocolExercises = {
  name: "database",
  title: "Transactions",
  distractors: [],
  bugs: [
    {
      scenario: "transactional-ack-before-sync",
      description: NOT_DURABLE,
      correctRule: "commit:\n  write the transaction to the log\n  fsync\n  respond to the client",
      buggyRule: "commit:\n  write the transaction to the log\n  respond to the client",
      source: "Durability, with a write-ahead log",
      hint: "Crash the database right after it has acknowledged a commit.",
      distractors: [DIRTY, EARLY_RELEASE, NO_READ_LOCKS],
    },
    {
      scenario: "transactional-no-read-locks",
      description: NO_READ_LOCKS,
      correctRule: "read(key):\n  hold a shared lock until the end of the transaction\n  return the value",
      buggyRule: "read(key):\n  return the value",
      source: "Berenson et al., Table 2: serializable",
      hint: "No fault is needed. Look for two transactions that each write what the other one has read.",
      distractors: [NOT_DURABLE, DIRTY, EARLY_RELEASE],
    },
    {
      scenario: "transactional-dirty-read",
      description: DIRTY,
      correctRule: "read(key):\n  return the newest committed version",
      buggyRule: "read(key):\n  return the newest version",
      source: "Berenson et al., §3: P1, dirty read",
      hint: "No fault is needed. Look for a value that was read and that no transaction committed.",
      distractors: [NOT_DURABLE, EARLY_RELEASE, "A transaction that has committed loses its last write."],
    },
    {
      scenario: "transactional-no-write-conflict-check",
      description: BOTH_COMMIT,
      correctRule: "commit:\n  abort if a written key has a version\n  newer than this transaction's start",
      buggyRule: "commit:\n  install the writes",
      source: "Berenson et al., §4.2: first committer wins",
      hint: "No fault is needed. Look for two transactions that update the same key at the same time.",
      distractors: [MOVING, NOT_DURABLE, DIRTY],
    },
    {
      scenario: "transactional-moving-snapshot",
      description: MOVING,
      correctRule:
        "read(key):\n  return the newest version that was committed\n  before the transaction's start",
      buggyRule: "read(key):\n  return the newest version that was committed",
      source: "Berenson et al., §4.2: snapshot isolation",
      hint: "No fault is needed. Compare what one transaction reads at its beginning and at its end.",
      distractors: [BOTH_COMMIT, NOT_DURABLE, DIRTY],
    },
  ],
};

/** James C. Corbett et al., "Spanner: Google's Globally-Distributed Database", OSDI 2012. */
export const spanner: ProtocolExercises = {
  name: "spanner",
  title: "Spanner",
  distractors: [
    "A commit is acknowledged before its timestamp has passed everywhere.",
    "A transaction commits although one of its shards has not prepared it.",
  ],
  bugs: [
    {
      scenario: "spanner-forget-prepared",
      description: "A shard loses its prepared transactions when it crashes.",
      correctRule: "on restart:\n  restore the prepared transactions\n  ask for their outcome",
      buggyRule: "on restart:\n  begin without prepared transactions",
      source: "Spanner, §4.2.1: prepare records",
      hint: "Crash a shard briefly between the two phases of a commit.",
    },
    {
      scenario: "spanner-read-past-prepared",
      description: "A read does not wait for a prepared transaction with an earlier timestamp.",
      correctRule:
        "read at time t:\n  wait while a transaction that writes the key\n  is prepared at or before t\n  return the version of t",
      buggyRule: "read at time t:\n  return the version of t",
      source: "Spanner, §4.1.3 and §4.2.4",
      hint: "No fault is needed. Look for a read that arrives while a commit is in progress.",
    },
  ],
};

/** Jim Gray and Leslie Lamport, "Consensus on Transaction Commit", 2006. */
export const twoPhase: ProtocolExercises = {
  name: "two-phase-commit",
  title: "Two-phase commit",
  distractors: [
    "A resource manager votes before its part is on disk.",
    "The coordinator commits when a majority has voted for it.",
  ],
  bugs: [
    {
      scenario: "two-phase-unilateral-abort",
      description: "A resource manager that has voted aborts after a timeout.",
      correctRule: "after a vote for commit:\n  wait for the decision, however long it takes",
      buggyRule: "after a vote for commit:\n  abort when no decision comes in time",
      source: "Consensus on Transaction Commit, §3",
      hint: "Cut one of them off from the coordinator just before the decision is sent.",
    },
    {
      scenario: "two-phase-send-before-sync",
      description: "The coordinator sends its decision before it is on disk.",
      correctRule: "with all votes:\n  write the decision, fsync\n  send it",
      buggyRule: "with all votes:\n  write the decision\n  send it",
      source: "Consensus on Transaction Commit, §3",
      hint: "Crash the coordinator right after it has sent its decision.",
    },
  ],
};
