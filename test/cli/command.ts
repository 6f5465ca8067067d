import { spawn, spawnSync, type ChildProcess } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, vi } from "vitest";
import { execute } from "../../src/cli/command-line.ts";

export interface CommandResult {
  readonly code: number | null;
  /** The signal that terminated the process, if any. */
  readonly signal?: NodeJS.Signals;
  readonly out: string;
  readonly err: string;
}

/** A temporary directory for one test file, with ways to run `lightcone` in it. */
export interface CliSandbox {
  /** Runs the command in this process, because starting a process takes much longer than most commands. */
  readonly run: (...args: readonly string[]) => Promise<CommandResult>;
  /** Runs the built command in its own process with real worker threads, as users do. */
  readonly runAlone: (...args: readonly string[]) => CommandResult;
  /** Runs the command like `runAlone`, with the given standard input. */
  readonly runOn: (input: string, ...args: readonly string[]) => CommandResult;
  /** Runs the command like `runAlone`, preloading a script in every thread. */
  readonly runAfter: (script: string, ...args: readonly string[]) => CommandResult;
  readonly write: (name: string, content: string | Uint8Array) => string;
  readonly mkdir: (name: string) => void;
  readonly link: (to: string, name: string) => void;
  /** Starts the command without waiting for it. */
  readonly start: (...args: readonly string[]) => ChildProcess;
  /** Runs the command like `runAlone`, and sends SIGINT `afterMs` of CPU time after it starts listening for signals. */
  readonly interrupt: (afterMs: number, ...args: readonly string[]) => CommandResult;
  readonly files: () => string[];
  /** Returns the path of the directory. */
  readonly path: () => string;
}

const command = new URL("../../dist/node/cli.js", import.meta.url).pathname;

export function createCliSandbox(): CliSandbox {
  let folder = "";
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), "lightcone-"));
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  const start = (words: readonly string[], input = ""): CommandResult => {
    const options = { cwd: folder, encoding: "utf8", timeout: 500_000, input } as const;
    const { status, signal, stdout, stderr } = spawnSync(process.execPath, words, options);
    return { code: status, out: stdout, err: stderr, ...(signal !== null && { signal }) };
  };
  return {
    run: (...args) => runHere(folder, args),
    runAlone: (...args) => start([command, ...args]),
    runOn: (input, ...args) => start([command, ...args], input),
    runAfter: (script, ...args) =>
      start(["--import", `data:text/javascript,${encodeURIComponent(script)}`, command, ...args]),
    interrupt: (afterMs, ...args) =>
      start([
        "--import",
        `data:text/javascript,${encodeURIComponent(interrupter(afterMs))}`,
        command,
        ...args,
      ]),
    write(name, content) {
      writeFileSync(join(folder, name), content);
      return name;
    },
    mkdir: (name) => mkdirSync(join(folder, name)),
    link: (to, name) => symlinkSync(to, join(folder, name)),
    start: (...args) => spawn(process.execPath, [command, ...args], { cwd: folder, stdio: "ignore" }),
    files: () => readdirSync(folder).sort(),
    path: () => folder,
  };
}

/**
 * Returns a script that sends SIGINT from another thread, because the main thread may be busy. The delay starts at the
 * second listener, because the first is installed before the commands are loaded.
 */
function interrupter(afterMs: number): string {
  const watch = `
    const usedMs = () => process.cpuUsage().user / 1000;
    require("node:worker_threads").parentPort.once("message", () => {
      const endMs = usedMs() + ${afterMs};
      const timer = setInterval(() => {
        if (usedMs() < endMs) return;
        clearInterval(timer);
        process.kill(process.pid, "SIGINT");
      }, 10);
    });`;
  return `
    import { isMainThread, Worker } from "node:worker_threads";
    if (isMainThread) {
      const watcher = new Worker(${JSON.stringify(watch)}, { eval: true, execArgv: [] });
      watcher.unref();
      process.on("newListener", (event) => event === "SIGINT" && process.listenerCount(event) > 0 && watcher.postMessage(0));
    }`;
}

/** Runs a command in this process and captures its output. Not safe for concurrent calls. */
async function runHere(folder: string, args: readonly string[]): Promise<CommandResult> {
  const before = process.cwd();
  const [out, err] = [catchText(process.stdout), catchText(process.stderr)];
  process.chdir(folder);
  try {
    const code = await execute(args);
    return { code, out: out.end(), err: err.end() };
  } finally {
    process.chdir(before);
    out.end();
    err.end();
  }
}

/** Captures writes to a stream until `end` is called, which returns the text. */
function catchText(stream: NodeJS.WriteStream): { readonly end: () => string } {
  let text = "";
  const spy = vi.spyOn(stream, "write").mockImplementation((part) => {
    text += String(part);
    return true;
  });
  return {
    end: () => {
      spy.mockRestore();
      return text;
    },
  };
}
