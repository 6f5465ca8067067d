import { spawn, type ChildProcess } from "node:child_process";

/**
 * Starts a command in a process group that is killed when this process exits, for any reason. A shell leads the group
 * and kills it when its stdin closes or the command ends. File descriptor 3 is a pipe to this process.
 */
export function startGroup(command: string, args: readonly string[], env = process.env): ChildProcess {
  const script = '("$@"; kill 0) & cat >/dev/null; kill 0';
  return spawn("/bin/sh", ["-c", script, "sh", command, ...args], {
    detached: true,
    env,
    stdio: ["pipe", "ignore", "ignore", "pipe"],
  });
}

/** Terminates process groups and waits for them to exit. Skips entries that are undefined or have already exited. */
export async function endGroups(groups: readonly (ChildProcess | undefined)[]): Promise<void> {
  for (const group of groups) {
    if (group === undefined || hasEnded(group)) continue;
    const ended = new Promise((resolve) => group.once("exit", resolve));
    group.stdin!.end();
    await ended;
  }
}

/**
 * Starts a watchdog that kills an existing process when this process exits, for any reason, or when `endGroups` is
 * called on it.
 */
export function killOnExit(pid: number): ChildProcess {
  const script = 'cat >/dev/null; kill "$1" 2>/dev/null';
  return spawn("/bin/sh", ["-c", script, "sh", String(pid)], {
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
  });
}

export function hasEnded({ exitCode, signalCode }: ChildProcess): boolean {
  return exitCode !== null || signalCode !== null;
}
