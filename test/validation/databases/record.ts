import type { RecordedEntry } from "../../../src/checkers/report/index.ts";
import { RandomStreams } from "../../../src/kernel/index.ts";
import type { Database, Isolation, Session } from "./server.ts";

/** One operation of a transaction on a row: a read, a write or a list append. */
type Step = readonly ["r", string, null] | readonly ["w" | "append", string, number];

/** The write operation, which determines whether a row is a register or a list. */
export type Kind = "w" | "append";

/** Records the history of transactions on one database table. */
export class Recording {
  readonly entries: RecordedEntry[] = [];
  readonly #begin: readonly string[];
  readonly #kind: Kind;
  #lastValue = 0;

  constructor(
    database: Database,
    { isolation, kind }: { readonly isolation: Isolation; readonly kind: Kind },
  ) {
    this.#begin = database.begin(isolation);
    this.#kind = kind;
  }

  read(row: string): Step {
    return ["r", row, null];
  }

  /** Returns a write of a unique value. */
  write(row: string): Step {
    return [this.#kind, row, ++this.#lastValue];
  }

  /**
   * Executes one transaction. Each call of `next` performs one step, and the last call commits. If the server rejects a
   * step, the transaction is rolled back and later calls do nothing.
   */
  async *transact(process: string, session: Session, steps: readonly Step[]): AsyncGenerator<undefined> {
    const note = (type: RecordedEntry["type"], value: unknown): void =>
      void this.entries.push({ type, process, f: "txn", value, timeUs: performance.now() * 1000 });
    note("invoke", steps);
    const results: unknown[] = [];
    try {
      for (const sql of this.#begin) await session.ask(sql);
      for (const step of steps) {
        results.push(await this.#perform(session, step));
        yield;
      }
      await session.ask("commit");
    } catch {
      await session.ask("rollback");
      return note("fail", steps);
    }
    note("ok", results);
  }

  async #perform(session: Session, [action, row, value]: Step): Promise<unknown> {
    if (action !== "r") {
      const next = action === "w" ? `'${value}'` : `concat(content, ' ${value}')`;
      await session.ask(`update tested set content = ${next} where name = '${row}'`);
      return [action, row, value];
    }
    const [found] = await session.ask(`select content from tested where name = '${row}'`);
    const values = String(found!["content"]).split(" ").filter(Boolean).map(Number);
    return [action, row, this.#kind === "append" ? values : (values[0] ?? null)];
  }
}

const ROWS = ["a", "b", "c", "d", "e", "f"];
const MORE = ["v", "w", "x", "y", "z"];

/** Creates a table with empty rows, some for the random load and some for the manual interleavings. */
export async function setUp(database: Database): Promise<void> {
  const session = await database.connect();
  await session.ask("drop table if exists tested");
  await session.ask("create table tested (name varchar(9) primary key, content text not null)");
  for (const name of [...ROWS, ...MORE]) await session.ask(`insert into tested values ('${name}', '')`);
  await session.end();
}

/** Runs ten concurrent clients, each with 40 transactions of one to four steps. */
export async function load(database: Database, recording: Recording): Promise<void> {
  const draw = new RandomStreams("1").get("load");
  const below = (count: number): number => Math.floor(draw() * count);
  const client = async (_: unknown, number: number): Promise<void> => {
    const session = await database.connect();
    for (let left = 40; left > 0; left--) {
      const steps = Array.from({ length: 1 + below(4) }, () => {
        const row = ROWS[below(ROWS.length)]!;
        return below(2) === 0 ? recording.read(row) : recording.write(row);
      });
      const running = recording.transact(`client ${number}`, session, steps);
      while (!(await running.next()).done);
    }
    await session.end();
  };
  await Promise.all(Array.from({ length: 10 }, client));
}

/**
 * Interleaves transactions. Each digit of `order` is the 1-based number of the transaction that runs next. A
 * transaction takes one turn per step and one more to commit.
 */
export async function interleave(
  database: Database,
  recording: Recording,
  order: string,
  transactions: readonly (readonly Step[])[],
): Promise<void> {
  const sessions = await Promise.all(transactions.map(() => database.connect()));
  const running = transactions.map((steps, at) => recording.transact(`${order} ${at}`, sessions[at]!, steps));
  for (const turn of order) await running[Number(turn) - 1]!.next();
  await Promise.all(sessions.map((session) => session.end()));
}
