/** How each model differs from the next weaker one by definition, keyed by `stronger>weaker` IDs. */
const RELAXATIONS: Readonly<Record<string, string>> = {
  "linearizable>sequential":
    "Sequential asks less: its one order keeps the order of each process, not that of the clock between processes.",
  "sequential>causal-memory":
    "Causal memory asks less: each process may order concurrent writes in its own way.",
  "sequential>causal-convergence":
    "Causal convergence asks less: a read has to answer only for what is in its causal past.",
  "causal-memory>causal":
    "Causal asks less: a process may order concurrent writes differently from read to read.",
  "causal-memory>pram":
    "PRAM asks less: the order of each single process counts, not what one process has learned from another.",
  "causal-convergence>causal": "Causal asks less: concurrent writes need not be ordered alike everywhere.",
  "causal-convergence>monotonic-reads":
    "Monotonic reads asks less: it looks at one reader and one key at a time.",
  "causal>read-your-writes":
    "Read your writes asks less: it looks only at what a process reads of the keys that it has written itself.",
  "causal>monotonic-writes":
    "Monotonic writes asks less: it looks at the writes of one process at a time, not at what that process has read.",
  "causal>writes-follow-reads":
    "Writes follow reads asks less: it looks only at what a writer had read before it wrote.",
  "pram>read-your-writes":
    "Read your writes asks less: it looks only at what a process reads of the keys that it has written itself.",
  "pram>monotonic-reads": "Monotonic reads asks less: it looks at one reader and one key at a time.",
  "pram>monotonic-writes":
    "Monotonic writes asks less: it looks only at reads that follow the sight of a later write of the same process.",
  "transactions.strict-serializable>transactions.serializable":
    "Serializable asks less: its one order need not be that of the clock, nor that of a process.",
  "transactions.strict-serializable>transactions.prefix":
    "Prefix asks less: a transaction may read the past, as long as that holds what its own process has done.",
  "transactions.serializable>transactions.snapshot-isolation":
    "Snapshot isolation asks less: of two transactions that each read what the other writes both may commit.",
  "transactions.serializable>transactions.repeatable-read":
    "Repeatable read asks less: a search that is repeated may find something new (a phantom). Here nobody searches, and the two agree.",
  "transactions.snapshot-isolation>transactions.read-atomic":
    "Read atomic asks less: a transaction may see others of different times, as long as it sees each of them whole.",
  "transactions.repeatable-read>transactions.read-atomic":
    "Read atomic asks less: what a transaction has read may be overwritten before it ends.",
  "transactions.prefix>transactions.causal":
    "Causal asks less: two observers may see concurrent transactions in opposite orders.",
  "transactions.causal>transactions.read-atomic":
    "Read atomic asks less: what a transaction had seen itself need not be seen with it.",
  "transactions.read-atomic>transactions.read-committed":
    "Read committed asks less: a part of a transaction may be seen without the rest.",
  "transactions.read-committed>transactions.read-uncommitted":
    "Read uncommitted asks less: what is read need not have been committed.",
};

/** Returns a sentence on how the weaker model relaxes the stronger one, or undefined if there is none for the pair. */
export function describeRelaxation(stronger: string, weaker: string): string | undefined {
  return RELAXATIONS[`${stronger}>${weaker}`];
}

const OLDER =
  "Without a common clock, a value is certainly older than a write when it is the initial one, or when the same process had written it before";
const NEWER = "Everything else counts as newer.";
const ALONE =
  "Each of the four session guarantees is judged by itself: together they are weaker here than causal.";

/** Definition of "older" for each session guarantee. */
const SESSION_DEFINITIONS: Readonly<Record<string, string>> = {
  "read-your-writes": `${OLDER}. ${NEWER} ${ALONE}`,
  "monotonic-writes": `${OLDER}. ${NEWER} ${ALONE}`,
  "monotonic-reads": `${OLDER}. A reader that comes back to a value after another one has gone back as well. ${NEWER} ${ALONE}`,
  "writes-follow-reads": `${OLDER}. So is what a writer had read of a key before it wrote over it. ${NEWER} ${ALONE}`,
};

/** Returns the definition used to check a session guarantee, or undefined for other models. */
export function sessionGuaranteeDefinition(id: string): string | undefined {
  return SESSION_DEFINITIONS[id];
}
