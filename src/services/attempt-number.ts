import type { Cancel, ClientRequest } from "../runtime/index.ts";

/** A number for each attempt of a call that is under way; attempts far apart may share one, and so do calls of a session. */
export function attemptNumber({ session, attempt = 1 }: ClientRequest | Cancel): number {
  return session * 64 + (attempt % 64);
}
