import { expect, test } from "vitest";
import { rankItems } from "../../../../src/ui/views/search/rank.ts";
import { siteItems } from "../../../../src/ui/views/search/site-items.ts";

const items = siteItems();

test("gives every item its own ID", () => {
  expect(items.map(({ id }) => id).filter((id, index, all) => all.indexOf(id) !== index)).toEqual([]);
});

test.each(
  (
    "CAP, PACELC, Dynamo, DynamoDB, Cassandra, etcd, Consul, Kubernetes, CockroachDB, Redis, Postgres, MongoDB, ZooKeeper, Spanner, " +
    "eventual, sequential, linearizable, strong consistency, split-brain, split brain, stale read, retry, outage, two-phase commit, " +
    "2PC, rate limit, stampede"
  ).split(", "),
)('has a lesson for "%s"', (search) => {
  expect(rankItems(search, items).map(({ kind }) => kind)).toContain("lesson");
});

test.each([
  ["sweep", "Sweep"],
  ["optimize", "Optimization"],
  ["rare event", "Rare events"],
  ["model checking", "Model checking"],
  ["model checker", "Model checking"],
  ["fuzz", "Fuzz"],
  ["fuzzer", "Fuzz"],
  ["exam", "Exam sheet"],
  ["handout", "Handout"],
  ["sensitivity", "Sensitivity analysis"],
  ["breaking point", "Recovery threshold"],
  ["jepsen", "Check a history"],
  ["help", "Documentation"],
  ["tutorial", "Tutorial"],
  ["CAP", "CAP theorem"],
])('"%s" finds %s first', (search, title) => {
  expect(rankItems(search, items)[0]?.title).toContain(title);
});

test("finds only items that mention SLOs for SLO", () => {
  const found = rankItems("SLO", items);
  expect(found.length).toBeGreaterThan(0);
  for (const item of found) expect(JSON.stringify(item)).toMatch(/\bSLOs?\b/i);
});
