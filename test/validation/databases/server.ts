import { execFileSync, spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { chownSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { databaseUser } from "../../setup/programs.ts";

/** The levels of isolation that SQL names. */
export type Isolation = "read committed" | "repeatable read" | "serializable";

/** One connection: answers the rows of a statement, or throws what the server refuses. */
export interface Session {
  ask(sql: string): Promise<readonly Record<string, unknown>[]>;
  end(): Promise<void>;
}

/** A real server that keeps its data in a folder of its own, and listens on a socket in it. */
export interface Database {
  connect(): Promise<Session>;
  /** The statements that begin a transaction. */
  begin(isolation: Isolation): readonly string[];
  stop(): Promise<void>;
}

/** A folder of root's may be closed to others. */
const base = databaseUser === undefined ? tmpdir() : "/tmp";

export class ServerProcess {
  readonly folder: string;
  readonly #env = { ...process.env, TMPDIR: base };
  #process: ChildProcess | undefined;

  constructor() {
    this.folder = mkdtempSync(join(base, "lightcone-database-"));
    if (databaseUser !== undefined) chownSync(this.folder, databaseUser.uid, databaseUser.gid);
  }

  prepare(program: string, words: readonly string[]): void {
    execFileSync(program, words, { ...databaseUser, env: this.#env, cwd: this.folder, stdio: "ignore" });
  }

  /** Returns when a connection succeeds. */
  async start(program: string, words: readonly string[], connect: () => Promise<Session>): Promise<void> {
    const server = spawn(program, words, {
      ...databaseUser,
      env: this.#env,
      cwd: this.folder,
      stdio: "ignore",
    });
    this.#process = server;
    for (;;) {
      if (server.exitCode !== null) throw new Error(`${program} ended with ${server.exitCode}`);
      try {
        return await (await connect()).end();
      } catch {
        await new Promise((resolve) => setTimeout(resolve, 50));
      }
    }
  }

  async stop(): Promise<void> {
    const server = this.#process;
    if (server !== undefined && server.exitCode === null) {
      server.kill("SIGTERM");
      await once(server, "exit");
    }
    rmSync(this.folder, { recursive: true, force: true });
  }
}
