import type { Context, WrittenValue } from "../../runtime/index.ts";

/** Records that a write has received a timestamp. A write that is retried can receive several, and may lose with only some of them. */
export function noteVersion({ operationId }: WrittenValue, ctx: Context): void {
  if (operationId !== undefined) ctx.annotate("version", "assigns a timestamp to the write", operationId);
}
