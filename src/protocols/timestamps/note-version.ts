import type { Context, WrittenValue } from "../../runtime/index.ts";

/**
 * Records that a write has been assigned a timestamp. A retried write can get several timestamps, and conflict
 * resolution may discard only some of those versions.
 */
export function noteVersion({ operationId }: WrittenValue, ctx: Context): void {
  if (operationId !== undefined) ctx.annotate("version", "assigns a timestamp to the write", operationId);
}
