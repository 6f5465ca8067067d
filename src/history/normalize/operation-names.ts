/** Names that recorders give to operations which the models know, in lower case without `_` and `-`. */
const OPERATIONS: Readonly<Record<string, string>> = {
  set: "write",
  store: "write",
  load: "read",
  compareandset: "cas",
  compareandswap: "cas",
  cmpxchg: "cas",
  delete: "write",
  del: "write",
};

/** The operation that a recorder's own name means; any other name in lower case. */
export function operationName(name: string): string {
  const lower = name.toLowerCase();
  return OPERATIONS[lower.replace(/[_-]/g, "")] ?? lower;
}
