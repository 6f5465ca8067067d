import type { Database, Isolation, Session } from "./server.ts";

const RANGE = "select id from rows where id between 1 and 9 order by id";

/** Runs the schedules of `scan-schedules.ts` on a real database. */
export async function observeScans(
  database: Database,
  isolation: Isolation,
): Promise<{ seesPhantom: boolean; commitsWriteSkew: boolean; duplicates: number }> {
  const [one, other] = [await database.connect(), await database.connect()];
  const askAll = async (session: Session, ...statements: string[]): Promise<void> => {
    for (const statement of statements) await session.ask(statement);
  };
  const begin = async (): Promise<void> => {
    await askAll(one, "drop table if exists rows", "create table rows (id int primary key)");
    await askAll(one, "insert into rows values (2), (4), (6), (8)", ...database.begin(isolation));
    await askAll(other, ...database.begin(isolation));
  };
  /** Returns the IDs of two queries, between which the other session inserts a row. */
  const aroundInsert = async (first: string, id: number, second: string): Promise<unknown[][]> => {
    await begin();
    const before = await one.ask(first);
    await askAll(other, `insert into rows values (${id})`, "commit");
    const after = await one.ask(second);
    await one.ask("commit");
    return [before, after].map((rows) => rows.map((row) => row["id"]));
  };
  try {
    const [before, after] = await aroundInsert(RANGE, 3, RANGE);
    const [page, next] = await aroundInsert(`${RANGE} limit 2`, 1, `${RANGE} limit 2 offset 2`);
    await begin();
    for (const session of [one, other]) await session.ask(RANGE);
    await askAll(one, "insert into rows values (3)", "commit");
    const commitsWriteSkew = await askAll(other, "insert into rows values (5)", "commit").then(
      () => true,
      (error: Error) => {
        if (!error.message.includes("could not serialize")) throw error;
        return false;
      },
    );
    const duplicates = next!.filter((id) => page!.includes(id)).length;
    return { seesPhantom: after!.length > before!.length, commitsWriteSkew, duplicates };
  } finally {
    await Promise.all([one.end(), other.end()]);
  }
}
