import { closeSync, constants, existsSync, openSync, readFileSync, realpathSync, statSync } from "node:fs";
import { dirname, isAbsolute, relative, resolve, sep } from "node:path";
import { buffer } from "node:stream/consumers";
import { Socket } from "node:net";
import type { Readable } from "node:stream";
import { isatty, ReadStream } from "node:tty";
import { err, nearestName, ok, type InputError, type Result } from "../base/index.ts";
import { migrateScenarioName } from "../scenario/migrate/v1-scenarios.ts";
import { StoppedAtStartup, withCancellation } from "./cancellation.ts";
import { listScenarios, scenarioFolder } from "./gallery.ts";
import { fileProblem } from "./io-error.ts";

/** Maximum size of an input file, in bytes. Larger files are rejected without being read. */
const MAX_FILE_BYTES = 256 * 1024 * 1024;

/**
 * Contents of piped inputs, by file name. A pipe can be read only once, but a command may open its input several times.
 */
export const pipedInputs = new Map<string, Uint8Array>();

/**
 * Reads every pipe in `files` into memory, so that `readInput` does not block.
 *
 * @throws StoppedAtStartup after a signal.
 */
export async function preloadPipes(files: readonly string[]): Promise<void> {
  for (const file of new Set(files)) {
    const pipe = pipedInputs.has(file) ? undefined : openPipe(file);
    if (pipe === undefined) continue;
    const bytes = await withCancellation((cancellation) => cancellation.race(buffer(pipe)));
    pipe.destroy();
    if (bytes === undefined) throw new StoppedAtStartup("interrupted");
    pipedInputs.set(file, bytes);
  }
}

/** Reads a file named by the user. Failures are returned as input errors. */
export function readInput(file: string): Result<Uint8Array, readonly InputError[]> {
  const inMemory = pipedInputs.get(file);
  if (inMemory !== undefined) return ok(inMemory);
  const location = { file, line: 0, column: 0 };
  try {
    const stats = statSync(file);
    if (stats.isFIFO())
      return err([
        { ...location, problem: "a pipe can be read only when it is passed directly on the command line" },
      ]);
    if (stats.isCharacterDevice()) return err([{ ...location, problem: "this is a device, not a file" }]);
    const { size } = stats;
    if (size > MAX_FILE_BYTES)
      return err([{ ...location, problem: `the file has ${size} bytes; the maximum is ${MAX_FILE_BYTES}` }]);
    return ok(readFileSync(file));
  } catch (error) {
    return err([{ ...location, problem: fileProblem(error as NodeJS.ErrnoException) }]);
  }
}

/** Reads a file like `readInput`, but also accepts a scenario name from `lightcone list`. */
export function readScenarioFile(
  name: string,
): Result<{ file: string; bytes: Uint8Array }, readonly InputError[]> {
  const file = scenarioPath(name);
  const bytes = readInput(file);
  if (bytes.ok) return ok({ file, bytes: bytes.value });
  const names = listScenarios().map((scenario) => scenario.name);
  const nearest = names.find((known) => baseName(known) === baseName(name)) ?? nearestName(name, names);
  return err(bytes.error.map((error) => ({ ...error, ...(nearest === undefined ? {} : { nearest }) })));
}

/** Resolves a name from `lightcone list` to its file, with or without `scenarios/` and `.yaml`. An existing path takes precedence. */
export function scenarioPath(name: string): string {
  const inGallery = `${scenarioFolder}/${migrateScenarioName(name.replaceAll(/^scenarios\/|\.yaml$/g, ""))}.yaml`;
  return !pipedInputs.has(name) && !existsSync(name) && existsSync(inGallery) ? inGallery : name;
}

/** Returns the base name without its extension, such as `first-election` for `consensus/first-election.yaml`. */
function baseName(name: string): string {
  return name.replace(/^.*\//, "").replace(/\.yaml$/, "");
}

/**
 * Returns a function that reads a lesson by its path relative to the scenario file.
 *
 * Scenarios are untrusted, so the path must stay inside the scenario's directory after symbolic links are resolved. The
 * function returns undefined if the path escapes it or the file does not exist.
 */
export function createLessonReader(file: string): (path: string) => string | undefined {
  // A scenario from a pipe or a result file has no directory, so its lesson is omitted.
  if (pipedInputs.has(file)) return () => "";
  return (path) => {
    if (isAbsolute(path) || path.includes("\\") || escapesDirectory(relative(".", path))) return undefined;
    const folder = dirname(resolve(file));
    const lesson = resolve(folder, path);
    if (!existsSync(lesson) || escapesDirectory(relative(realpathSync(folder), realpathSync(lesson))))
      return undefined;
    const bytes = readInput(lesson);
    return bytes.ok ? new TextDecoder().decode(bytes.value) : undefined;
  };
}

function escapesDirectory(path: string): boolean {
  return path === ".." || path.startsWith(`..${sep}`) || isAbsolute(path);
}

// Reads pipes and terminals on the event loop. A blocking read cannot be interrupted, and even keeps the process from exiting.

/** Opens a pipe or terminal without waiting for a writer. Returns undefined for any other file, or if it cannot be opened. */
export function openPipe(file: string): Readable | undefined {
  try {
    const stats = statSync(file);
    if (!stats.isFIFO() && !stats.isCharacterDevice()) return undefined;
    const fd = openSync(file, constants.O_RDONLY | constants.O_NONBLOCK);
    if (stats.isFIFO()) return new Socket({ fd, readable: true, writable: false });
    if (isatty(fd)) return new ReadStream(fd);
    closeSync(fd);
    return undefined;
  } catch {
    // Ignore the error. The caller then tries to read `file` as a regular file, and that attempt reports the problem.
    return undefined;
  }
}
