import type { Cancel, ClientRequest } from "../runtime/index.ts";

/** Returns a key for an attempt in flight. Keys repeat every 64 attempts, and across the calls of a session. */
export function attemptKey({ session, attempt = 1 }: ClientRequest | Cancel): number {
  return session * 64 + (attempt % 64);
}
