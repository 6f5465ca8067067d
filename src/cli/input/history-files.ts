import { readdirSync, statSync } from "node:fs";
import { join, sep } from "node:path";
import { err, ok, type InputError, type Result } from "../../base/index.ts";
import { historyFilesOf, type HistoryFile, type TextChunks } from "../../history/index.ts";
import { readInput } from "../files.ts";
import { readHistoryInput } from "./history-input.ts";

/** Maximum directory depth to search for history files. */
const MAX_DEPTH = 2;

/** Reads a history from a file, or from the history files in a directory. */
export function readHistoryFiles(
  path: string,
): Result<Uint8Array | TextChunks | readonly HistoryFile[], readonly InputError[]> {
  const paths = historyPathsIn(path) ?? [path];
  if (paths.length === 1) return readHistoryInput(paths[0]!);
  if (paths.length > 0) return readAll(paths);
  const accepted = ["history.edn", "history.bincode", "jepsen.log", "T0.log", "client-1/operations.json"];
  return err([{ file: path, line: 0, column: 0, problem: "there is no history in this folder", accepted }]);
}

/** Returns the files that make up the history in a directory, or undefined if `path` is not a directory. */
export function historyPathsIn(path: string): string[] | undefined {
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) return undefined;
  const names = historyFilesOf(pathsIn(path, MAX_DEPTH).map((name) => name.replaceAll(sep, "/")));
  return names.map((name) => join(path, name));
}

function readAll(paths: readonly string[]): Result<readonly HistoryFile[], readonly InputError[]> {
  const files: HistoryFile[] = [];
  for (const name of paths) {
    const bytes = readInput(name);
    if (!bytes.ok) return bytes;
    files.push({ name, bytes: bytes.value });
  }
  return ok(files);
}

function pathsIn(folder: string, depth: number): string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    if (!entry.isDirectory()) return [entry.name];
    return depth === 1
      ? []
      : pathsIn(join(folder, entry.name), depth - 1).map((name) => join(entry.name, name));
  });
}
