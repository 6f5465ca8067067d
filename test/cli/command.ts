import { spawn, spawnSync, type ChildProcess } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, vi } from "vitest";
import { execute } from "../../src/cli/command-line.ts";

export interface Answer {
  readonly code: number | null;
  /** The signal that terminated the process, if any. */
  readonly signal?: NodeJS.Signals;
  readonly out: string;
  readonly err: string;
}

/** A folder for one test file, and `lightcone` run in it. */
export interface Workplace {
  /** In this process: starting one takes many times longer than most commands. */
  readonly run: (...args: readonly string[]) => Promise<Answer>;
  /** As users do: the built command in a process of its own, with its threads. */
  readonly runAlone: (...args: readonly string[]) => Answer;
  /** As `runAlone`, with a text as its standard input. */
  readonly runOn: (input: string, ...args: readonly string[]) => Answer;
  /** As `runAlone`, with a piece of JavaScript executed first in every thread. */
  readonly runAfter: (script: string, ...args: readonly string[]) => Answer;
  readonly write: (name: string, content: string | Uint8Array) => string;
  readonly mkdir: (name: string) => void;
  readonly link: (to: string, name: string) => void;
  /** Starts it and does not wait. */
  readonly start: (...args: readonly string[]) => ChildProcess;
  /** As `runAlone`, with Ctrl+C pressed after the command has listened for it for `afterMs` of CPU time. */
  readonly interrupt: (afterMs: number, ...args: readonly string[]) => Answer;
  readonly files: () => string[];
  /** The folder itself. */
  readonly path: () => string;
}

const command = new URL("../../dist/node/cli.js", import.meta.url).pathname;

export function workplace(): Workplace {
  let folder = "";
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), "lightcone-"));
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  const start = (words: readonly string[], input = ""): Answer => {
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
 * A script that sends SIGINT from another thread, because the main thread may be busy. The time counts from the second
 * listener: the first is installed before the commands are loaded.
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

/** What would have been printed is caught; one command at a time. */
async function runHere(folder: string, args: readonly string[]): Promise<Answer> {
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

/** What is written to a stream until `end`, which gives it. */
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
