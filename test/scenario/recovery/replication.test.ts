import { expect, it } from "vitest";
import { verdictOf } from "./verdict.ts";

const ASYNC = "primary-backup, options: { mode: async, failover: manual }";

function verdictWith(program: string, fault: string): string {
  return verdictOf(
    `db: { nodes: 3, program: ${program} }`,
    "p: { calls: db, rate: 20/s, arrivals: constant, mix: { write: 1 }, policy: { timeout: 1s } }",
    `{ at: 3s, ${fault} }`,
    15,
  );
}

it.each([ASYNC, "redis"])("does not call %s recovered while a replica falls further behind", (program) => {
  // The replica misses all 20 writes per second, for 12 s.
  expect(verdictWith(program, "lossy: [db1, db3], probability: 100%")).toMatch(
    /^No recovery within 12 s: the replication backlog of "db" grew by 20 per second after 9 s, to 2(39|40|41) at 15 s/,
  );
});

it.each([ASYNC, "redis"])("reports the steady replication backlog of %s behind a slow link", (program) => {
  // By Little's law, 20 writes per second × 2 s are on their way.
  expect(verdictWith(program, "slow: [db1, db3], add: 2s")).toMatch(
    /^Keeping up: .* the replication backlog of "db" has a mean of 4[01] /,
  );
});

it.each(["crash", "pause", "isolate"])("tolerates a replica that stays out after %s", (kind) => {
  expect(verdictWith(ASYNC, `${kind}: db3`)).toBe("Keeping up: the fault or change persists");
});
