/** Aliases for the operations that the models support. Names are lowercase, without `_` or `-`. */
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

/** Returns the canonical operation name for an alias, or the lowercased name if it is not an alias. */
export function operationName(name: string): string {
  const lower = name.toLowerCase();
  return OPERATIONS[lower.replace(/[_-]/g, "")] ?? lower;
}
