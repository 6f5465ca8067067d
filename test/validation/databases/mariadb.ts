import { join } from "node:path";
import { createConnection } from "mariadb";
import type { DatabasePaths } from "../../setup/programs.ts";
import { ServerProcess, type Database, type Session } from "./server.ts";

/**
 * Starts a MariaDB server. With `snapshots`, it rejects a transaction that would overwrite a version that it has not
 * seen. MariaDB 10 disables this by default.
 */
export async function startMariadb(
  paths: DatabasePaths,
  { snapshots }: { snapshots: boolean },
): Promise<Database> {
  const started = new ServerProcess();
  const { folder } = started;
  const socketPath = join(folder, "socket");
  const connect = async (): Promise<Session> => {
    const connection = await createConnection({ socketPath, user: "root" });
    return { ask: (sql) => connection.query(sql), end: () => connection.end() };
  };
  const data = `--datadir=${join(folder, "data")}`;
  started.prepare(paths.initializer, [
    "--no-defaults",
    "--auth-root-authentication-method=normal",
    "--skip-test-db",
    data,
  ]);
  await started.start(
    paths.server,
    [
      "--no-defaults",
      "--skip-networking",
      `--socket=${socketPath}`,
      `--innodb-snapshot-isolation=${snapshots ? "ON" : "OFF"}`,
      data,
    ],
    connect,
  );
  const setUp = await connect();
  await setUp.ask("create database tested");
  await setUp.end();
  return {
    connect: async () => {
      const session = await connect();
      await session.ask("use tested");
      return session;
    },
    begin: (isolation) => [`set transaction isolation level ${isolation}`, "start transaction"],
    stop: () => started.stop(),
  };
}
