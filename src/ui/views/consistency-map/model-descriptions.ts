/** How each model differs from the next weaker one by definition, keyed by `stronger>weaker` IDs. */
const RELAXATIONS: Readonly<Record<string, string>> = {
  "linearizable>sequential":
    "Sequential is weaker: its total order preserves each process's order, but not real-time order between processes.",
  "sequential>causal-memory":
    "Causal memory is weaker: each process may order concurrent writes in its own way.",
  "sequential>causal-convergence":
    "Causal convergence is weaker: a read must reflect only the writes in its causal past.",
  "causal-memory>causal":
    "Causal is weaker: a process may order concurrent writes differently from read to read.",
  "causal-memory>pram":
    "PRAM is weaker: it preserves each process's order, but not dependencies between processes.",
  "causal-convergence>causal":
    "Causal is weaker: concurrent writes need not be ordered the same way everywhere.",
  "causal-convergence>monotonic-reads":
    "Monotonic reads is weaker: it looks at one reader and one key at a time.",
  "causal>read-your-writes":
    "Read your writes is weaker: it looks only at what a process reads of the keys that it has written itself.",
  "causal>monotonic-writes":
    "Monotonic writes is weaker: it looks at the writes of one process at a time, not at what that process has read.",
  "causal>writes-follow-reads":
    "Writes follow reads is weaker: it looks only at what a writer had read before it wrote.",
  "pram>read-your-writes":
    "Read your writes is weaker: it looks only at what a process reads of the keys that it has written itself.",
  "pram>monotonic-reads": "Monotonic reads is weaker: it looks at one reader and one key at a time.",
  "pram>monotonic-writes":
    "Monotonic writes is weaker: it looks only at reads made after a later write of the same process was observed.",
  "transactions.strict-serializable>transactions.serializable":
    "Serializable is weaker: its total order need not respect real-time order or process order.",
  "transactions.strict-serializable>transactions.prefix":
    "Prefix is weaker: a transaction may read a stale snapshot, as long as it includes the process's own transactions.",
  "transactions.serializable>transactions.snapshot-isolation":
    "Snapshot isolation is weaker: two transactions that each read what the other writes may both commit.",
  "transactions.serializable>transactions.repeatable-read":
    "Repeatable read is weaker: a repeated predicate read may return new rows (a phantom). There are no predicate reads here, so the two are equivalent.",
  "transactions.snapshot-isolation>transactions.read-atomic":
    "Read atomic is weaker: a transaction may observe transactions from different times, as long as it sees all of the writes of each.",
  "transactions.repeatable-read>transactions.read-atomic":
    "Read atomic is weaker: what a transaction has read may be overwritten before it ends.",
  "transactions.prefix>transactions.causal":
    "Causal is weaker: two observers may see concurrent transactions in opposite orders.",
  "transactions.causal>transactions.read-atomic":
    "Read atomic is weaker: a transaction may be visible without the transactions that it observed.",
  "transactions.read-atomic>transactions.read-committed":
    "Read committed is weaker: a part of a transaction may be seen without the rest.",
  "transactions.read-committed>transactions.read-uncommitted":
    "Read uncommitted is weaker: what is read need not have been committed.",
};

/** Returns a sentence on how the weaker model relaxes the stronger one, or undefined if there is none for the pair. */
export function describeRelaxation(stronger: string, weaker: string): string | undefined {
  return RELAXATIONS[`${stronger}>${weaker}`];
}

const OLDER =
  "Without a common clock, a value is certainly older than a write when it is the initial one, or when the same process had written it before";
const NEWER = "Everything else counts as newer.";
const ALONE =
  "Each of the four session guarantees is checked separately: together they are weaker here than causal.";

/** For each session guarantee, the text that defines when one value counts as older than another. */
const SESSION_DEFINITIONS: Readonly<Record<string, string>> = {
  "read-your-writes": `${OLDER}. ${NEWER} ${ALONE}`,
  "monotonic-writes": `${OLDER}. ${NEWER} ${ALONE}`,
  "monotonic-reads": `${OLDER}. Reading a value again after reading a different one also counts as going backward. ${NEWER} ${ALONE}`,
  "writes-follow-reads": `${OLDER}. So is a value that the writer read before overwriting it. ${NEWER} ${ALONE}`,
};

/** Returns the definition used to check a session guarantee, or undefined for other models. */
export function sessionGuaranteeDefinition(id: string): string | undefined {
  return SESSION_DEFINITIONS[id];
}
