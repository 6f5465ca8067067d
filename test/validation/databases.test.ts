import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { checkHistory } from "../../src/checkers/report/index.ts";
import { findMariadb, findPostgresql, programs } from "../setup/programs.ts";
import { needs, type SkipOptions } from "../setup/skips.ts";
import { isThorough } from "../thorough.ts";
import { commitsWriteSkew, countDuplicates, seesPhantom } from "../protocols/transactional/scan-schedules.ts";
import { startMariadb } from "./databases/mariadb.ts";
import { startPostgresql } from "./databases/postgresql.ts";
import { interleave, load, Recording, setUp, type Kind } from "./databases/record.ts";
import { observeScans } from "./databases/scans.ts";
import type { Database, Isolation } from "./databases/server.ts";

// Runs ten concurrent clients against real databases, and verifies that the checker finds exactly their known isolation
// levels.

const levels = [
  "serializable",
  "strong-snapshot-isolation",
  "monotonic-atomic-view",
  "read-committed",
] as const;
type Strongest = Readonly<Record<Isolation, (typeof levels)[number]>>;

const usual: Strongest = {
  serializable: "serializable",
  "repeatable read": "strong-snapshot-isolation",
  "read committed": "monotonic-atomic-view",
};

/**
 * Without snapshot isolation, a MariaDB transaction sees newer versions of the rows that it changes along with older
 * versions of the others. Jepsen found the same in MySQL 8.0.34 (2023). Registers hide this anomaly, because an
 * overwritten row shows only the transaction's own value.
 */
const mixed: Strongest = { ...usual, "repeatable read": "read-committed" };

const postgresql = findPostgresql();
const mariadb = findMariadb();
const needsMariadb = isThorough ? needs(programs.mariadb, mariadb) : { skip: true };

testDatabase("PostgreSQL", needs(programs.postgresql, postgresql), () => startPostgresql(postgresql!), usual);
testDatabase("MariaDB", needsMariadb, () => startMariadb(mariadb!, { snapshots: false }), mixed);
testDatabase(
  "MariaDB with snapshot isolation",
  needsMariadb,
  () => startMariadb(mariadb!, { snapshots: true }),
  usual,
);

describe("scans match PostgreSQL", needs(programs.postgresql, postgresql), () => {
  let database: Database;
  beforeAll(async () => {
    database = await startPostgresql(postgresql!);
  });
  afterAll(() => database?.stop());

  it.each<readonly [Isolation, string]>([
    ["read committed", "read-committed"],
    ["repeatable read", "snapshot-isolation"],
    ["serializable", "serializable"],
  ])("%s", async (isolation, level) => {
    const options = `isolation: ${level}`;
    expect({
      seesPhantom: seesPhantom(options),
      commitsWriteSkew: commitsWriteSkew(options),
      duplicates: countDuplicates(options, "offset"),
    }).toEqual(await observeScans(database, isolation));
  });
});

function testDatabase(
  name: string,
  options: SkipOptions,
  start: () => Promise<Database>,
  appends: Strongest,
): void {
  describe(`isolation levels of ${name}`, options, () => {
    let database: Database;
    beforeAll(async () => {
      database = await start();
    });
    afterAll(() => database?.stop());

    const tried = (Object.keys(usual) as Isolation[]).filter((one) => isThorough || one !== "read committed");
    it.each(tried)("%s", async (isolation) => {
      expect(strongest(await recorded(database, isolation, "append"))).toBe(appends[isolation]);
      const isHidden = appends[isolation] === "read-committed";
      expect(strongest(await recorded(database, isolation, "w"))).toBe(
        isHidden ? "monotonic-atomic-view" : appends[isolation],
      );
    });
  });
}

/** Returns the strongest level that holds, and asserts that all weaker levels hold too. */
function strongest(history: Recording["entries"]): string | undefined {
  const { verdicts } = checkHistory(history, undefined, levels.join());
  const known = levels.map((level) => verdicts[level]);
  const first = known.indexOf("valid");
  expect(known).toEqual(levels.map((_, at) => (at < first ? "invalid" : "valid")));
  return levels[first];
}

async function recorded(database: Database, isolation: Isolation, kind: Kind): Promise<Recording["entries"]> {
  const recording = new Recording(database, { isolation, kind });
  await setUp(database);
  await load(database, recording);
  // These interleavings reliably expose weaker levels. Under serializable isolation, the transactions would block on
  // each other's locks.
  if (isolation === "serializable") return recording.entries;
  const read = (row: string) => recording.read(row);
  const write = (row: string) => recording.write(row);
  const writeSkew = [
    [read("x"), read("y"), write("x")],
    [read("x"), read("y"), write("y")],
  ];
  const lostUpdate = [
    [read("z"), write("z")],
    [read("z"), write("z")],
  ];
  const mixedVersions = [
    [read("v"), write("w"), read("w"), read("v")],
    [write("v"), write("w")],
  ];
  await interleave(database, recording, "11221212", writeSkew);
  await interleave(database, recording, "121122", lostUpdate);
  await interleave(database, recording, "12221111", mixedVersions);
  return recording.entries;
}
