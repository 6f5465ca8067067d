import { toCanonicalJson, type Context } from "../../runtime/index.ts";
import type { Copy } from "./copies.ts";

/** Annotates a write that created siblings because its client had not seen all of the coordinator's versions. */
export function noteSiblings(key: string, { versions }: Copy, ctx: Context): void {
  if (versions.length === 1) return;
  ctx.annotate(
    "conflict",
    `${key}: a write creates a sibling, keeps ${formatValues(versions)}`,
    versions.length,
  );
}

/** Annotates the merge of two concurrent writes on this replica. */
export function noteConflict(
  held: Copy | undefined,
  arrived: Copy,
  key: string,
  merged: Copy,
  ctx: Context,
): void {
  if (held === undefined || merged === arrived) return;
  const lost = merged.versions.length === 1 ? ", the last write wins" : "";
  ctx.annotate(
    "conflict",
    `${key}: concurrent writes, keeps ${formatValues(merged.versions)}${lost}`,
    merged.versions.length,
  );
}

function formatValues(versions: Copy["versions"]): string {
  return versions.map(({ value }) => toCanonicalJson(value)).join(" and ");
}
