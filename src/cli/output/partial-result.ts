/** Keeps the partial result of an interrupted command from replacing a complete one. `NAME.incomplete` marks a file as partial. */
import { existsSync, readFileSync, rmSync, statSync } from "node:fs";
import { AtomicFile } from "./atomic-file.ts";

/** Returns a message if `out` may hold a complete result, or undefined if a partial result may overwrite it. */
export function checkPartialOverwrite(out: string): string | undefined {
  const existing = statSync(out, { throwIfNoEntry: false });
  if (existing?.isFile() !== true || existing.size === 0) return undefined;
  const marker = markerOf(out);
  if (existsSync(marker) && readFileSync(marker, "utf8") === stampOf(out)) return undefined;
  return `${out} is unchanged: a partial result does not replace an earlier result.`;
}

/**
 * Marks the current content of `out` as partial.
 *
 * @throws IoError if the marker cannot be written.
 */
export function markPartial(out: string): void {
  AtomicFile.save("--out", markerOf(out), stampOf(out));
}

export function unmarkPartial(out: string): void {
  rmSync(markerOf(out), { force: true });
}

function markerOf(out: string): string {
  return `${out}.incomplete`;
}

/** Identifies one version of a file, so that a marker does not apply to a file that replaced it. */
function stampOf(file: string): string {
  const { size, mtimeMs } = statSync(file);
  return `${size} ${mtimeMs}\n`;
}
