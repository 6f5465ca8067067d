import { join } from "node:path";
import pg from "pg";
import type { DatabasePaths } from "../../setup/programs.ts";
import { ServerProcess, type Database, type Session } from "./server.ts";

export async function startPostgresql(paths: DatabasePaths): Promise<Database> {
  const server = new ServerProcess();
  const { folder } = server;
  const data = join(folder, "data");
  const connect = async (): Promise<Session> => {
    const client = new pg.Client({ host: folder, user: "postgres", database: "postgres" });
    await client.connect();
    return { ask: async (sql) => (await client.query(sql)).rows, end: () => client.end() };
  };
  server.prepare(paths.initializer, ["--username=postgres", "--auth=trust", "--no-sync", "-D", data]);
  const settings = [
    "listen_addresses=",
    `unix_socket_directories=${folder}`,
    "fsync=off",
    "deadlock_timeout=10ms",
  ];
  await server.start(paths.server, ["-D", data, ...settings.flatMap((one) => ["-c", one])], connect);
  return {
    connect,
    begin: (isolation) => [`begin isolation level ${isolation}`],
    stop: () => server.stop(),
  };
}
