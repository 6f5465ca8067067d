import { createHash } from "node:crypto";
import { statSync } from "node:fs";
import { relative, sep } from "node:path";
import { err, ok, type Result } from "../../base/index.ts";
import { fileProblem } from "../io-error.ts";
import { historyPathsIn, readParts } from "./history-input.ts";

const CHUNK_BYTES = 1024 * 1024;

/** Returns the SHA-256 hash of the concatenated chunks, in hexadecimal. */
export function hashChunks(chunks: Iterable<Uint8Array>): string {
  const hash = createHash("sha256");
  for (const chunk of chunks) hash.update(chunk);
  return hash.digest("hex");
}

/**
 * Returns the SHA-256 hash of a file, or the reason why it has none. The hash of a directory covers the relative names
 * and the contents of its history files.
 *
 * The path may come from an untrusted result file, so this never opens a pipe or a device.
 */
export function hashInput(path: string): Result<string, string> {
  try {
    const members = historyPathsIn(path);
    if (members === undefined) return hashFile(path);
    const lines: string[] = [];
    for (const member of members) {
      const hash = hashFile(member);
      if (!hash.ok) return hash;
      lines.push(`${hash.value}  ${relative(path, member).replaceAll(sep, "/")}\n`);
    }
    return ok(hashChunks(lines.toSorted().map((line) => Buffer.from(line))));
  } catch (error) {
    return err(fileProblem(error as NodeJS.ErrnoException));
  }
}

function hashFile(file: string): Result<string, string> {
  const stats = statSync(file);
  if (!stats.isFile()) return err("it is not a regular file");
  const hash = createHash("sha256");
  let bytes = 0;
  for (const chunk of readParts(file, CHUNK_BYTES)) {
    bytes += chunk.length;
    // Files in /proc report a size of 0, and some of them are practically endless.
    if (bytes > stats.size) return err("it grew while it was being read");
    hash.update(chunk);
  }
  return ok(hash.digest("hex"));
}
