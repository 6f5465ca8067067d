import { execFileSync, spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { chownSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { databaseUser } from "../../setup/programs.ts";

/** A SQL isolation level. */
export type Isolation = "read committed" | "repeatable read" | "serializable";

/** A database connection. `ask` returns the rows of a statement, and throws if the server rejects it. */
export interface Session {
  ask(sql: string): Promise<readonly Record<string, unknown>[]>;
  end(): Promise<void>;
}

/** A real database server with its own directory, which holds its data and its socket. */
export interface Database {
  connect(): Promise<Session>;
  /** Returns the statements that begin a transaction. */
  begin(isolation: Isolation): readonly string[];
  stop(): Promise<void>;
}

/** The parent of the data directory. Root's temporary directory may not be accessible to the database user. */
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

  /** Starts the server and resolves once it accepts a connection. */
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
