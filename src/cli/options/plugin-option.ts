import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { basename, relative, resolve } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import type { Command } from "commander";
import { loadPlugin } from "../../../workers/plugins.node.ts";
import { InvalidInputError, type InputError } from "../../base/index.ts";
import type { Invoked } from "../results/result-record.ts";

type Location = Pick<InputError, "file" | "line" | "column">;

/**
 * Commands that load no plugins because they run no scenario themselves. `rerun` forwards `--plugin` to the
 * command that it repeats, and the web app that `serve` hosts never loads plugins.
 */
const WITHOUT_PLUGINS = ["list", "serve", "check", "cache-replay", "rerun"];

/**
 * Adds the `--plugin` option and a `preAction` hook that loads the plugins. The hook also lists the plugins in the
 * command's `invocation` value, which records how a result was computed.
 *
 * Call this function before adding any hook that parses a scenario, so that the plugins are loaded first.
 */
export function addPluginOption(command: Command): void {
  if (WITHOUT_PLUGINS.includes(command.name())) return;
  command.option(
    "--plugin <file>",
    "JavaScript module that exports custom programs; it runs with your permissions (repeatable)",
    (file: string, previous: readonly string[] | undefined) => [...(previous ?? []), file],
  );
  command.hook("preAction", async () => {
    const { plugin: files = [], invocation } = command.opts<{ plugin?: string[] } & Invoked>();
    if (files.length === 0) return;
    const plugins = [];
    for (const file of files) {
      const programs = await load(file);
      plugins.push({ file, sha256: hashPlugin(file)!, programs });
    }
    command.setOptionValue("invocation", { ...invocation, plugins } satisfies Invoked["invocation"]);
  });
}

/** Returns the SHA-256 hash of a plugin without executing it, or undefined if the file cannot be read. */
export function hashPlugin(file: string): string | undefined {
  try {
    return createHash("sha256").update(readFileSync(file)).digest("hex");
  } catch {
    return undefined;
  }
}

/**
 * Loads a plugin and returns the names of its programs.
 *
 * @throws InvalidInputError with the source location of the failure.
 */
async function load(file: string): Promise<string[]> {
  const fileLocation = { file, line: 0, column: 0 };
  if (!existsSync(file))
    throw new InvalidInputError([
      { ...fileLocation, problem: "cannot load the plugin: there is no such file" },
    ]);
  const url = pathToFileURL(resolve(file)).href;
  const done = new AbortController();
  // Node emits `beforeExit` if nothing is left to wait for, in which case the import can never finish.
  // oxlint-disable-next-line typescript/no-unsafe-class-instance-assignment -- `process` is an EventEmitter.
  const stalled = once(process, "beforeExit", done).then(() => {
    throw new Error("a top-level await never finished");
  });
  try {
    return await Promise.race([loadPlugin(url), stalled]);
  } catch (error) {
    const location = error instanceof Error ? locate(error, url) : undefined;
    const problem = `cannot load the plugin: ${error instanceof Error ? error.message : String(error)}`;
    throw new InvalidInputError([{ ...(location ?? fileLocation), problem }]);
  } finally {
    done.abort();
  }
}

function locate(error: Error, url: string): Location | undefined {
  const stack = error.stack ?? "";
  const location =
    locateExcerpt(stack) ??
    locateFrame(stack) ??
    locateImport(error.message) ??
    locateName(error.message, url);
  if (location !== undefined || error.name !== "SyntaxError") return location;
  // Import the plugin again in a child process, and read the position of the syntax error from its stderr. Node reveals
  // that position only if the error is uncaught.
  const args = ["--input-type=module", "--eval", `import ${JSON.stringify(url)}`];
  return locateExcerpt(spawnSync(process.execPath, args, { encoding: "utf8", timeout: 10_000 }).stderr);
}

/** Reads the header of a syntax error: `FILE:LINE`, the line of source code, and carets below the position. */
function locateExcerpt(text: string): Location | undefined {
  const [, file, line, indent] = /^(file:.+|\/.+|[A-Z]:\\.+):(\d+)\r?\n.*\r?\n([ \t]*)/m.exec(text) ?? [];
  return file === undefined ? undefined : toLocation(file, Number(line), indent!.length + 1);
}

/** Returns the innermost stack frame in the user's own code. */
function locateFrame(stack: string): Location | undefined {
  const ownFolder = new URL(".", import.meta.url).href;
  const frames = stack.matchAll(/^ +at (?:.*\()?(file:.+|\/.+|[A-Z]:\\.+):(\d+):(\d+)\)?$/gm);
  const frame = [...frames].find(([, file]) => !file!.startsWith(ownFolder) && !/node_modules/.test(file!));
  return frame && toLocation(frame[1]!, Number(frame[2]), Number(frame[3]));
}

/** Finds the import of a missing module. Node's message names only the module and the importing file. */
function locateImport(message: string): Location | undefined {
  const [, missing, importer] = /^Cannot find \w+ '(.+)' imported from (.+)$/m.exec(message) ?? [];
  if (importer === undefined || !existsSync(importer)) return undefined;
  const name = basename(missing!);
  const lines = readFileSync(importer, "utf8").split("\n");
  const index = lines.findIndex((text) => /\b(?:from|import)\s*\(?["']/.test(text) && text.includes(name));
  return toLocation(importer, index + 1, 1);
}

/** Finds where a plugin writes the name of the program that an error is about. Such an error has no stack frame in the plugin. */
function locateName(message: string, url: string): Location | undefined {
  const [, name] = /\bprogram (?:named )?"([a-z\d-]+)"/.exec(message) ?? [];
  if (name === undefined) return undefined;
  const pattern = new RegExp(`["'\`]${name}["'\`]`);
  const lines = readFileSync(new URL(url), "utf8").split("\n");
  const index = lines.findIndex((text) => pattern.test(text));
  return index < 0 ? undefined : toLocation(url, index + 1, lines[index]!.search(pattern) + 1);
}

function toLocation(pathOrUrl: string, line: number, column: number): Location {
  const path = pathOrUrl.startsWith("file:") ? fileURLToPath(pathOrUrl) : pathOrUrl;
  return { file: relative(".", path), line, column };
}
