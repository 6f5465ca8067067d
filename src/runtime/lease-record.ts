/** The format in which services keep their leases in a key-value store. */
import type { Value } from "../history/index.ts";

/** A store keeps the record of a lease under this prefix and the lock's name. */
export const LEASE_KEY_PREFIX = "lock:";

/** The expiration time in the record of a lease that its holder has released. */
export const RELEASED_US = 0;

export interface LeaseRecord {
  /** The fencing token of the latest holder. */
  readonly token: number;
  readonly expiresUs: number;
}

export function formatLeaseRecord({ token, expiresUs }: LeaseRecord): string {
  return `${token}@${expiresUs}`;
}

/** Returns undefined if `value` is not a result of `formatLeaseRecord`. */
export function parseLeaseRecord(value: Value | undefined): LeaseRecord | undefined {
  if (typeof value !== "string") return undefined;
  const [token = NaN, expiresUs = NaN] = value.split("@").map(Number);
  return Number.isNaN(token) || Number.isNaN(expiresUs) ? undefined : { token, expiresUs };
}
