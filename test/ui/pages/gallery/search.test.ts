import { expect, test } from "vitest";
import { matches, matchesSearch, shownEntries } from "../../../../src/ui/views/scenario-list/entries.ts";
import { findPairs } from "../../../../src/ui/pages/gallery/pairs.ts";

test("matches texts that contain all search words, in any order or inflection", () => {
  const texts = ["Known bad: a vote is forgotten in a crash", undefined, "Linearizable"];
  for (const search of ["", "vote is forgotten", "CRASH vote", "linearizability", "linear"])
    expect(matchesSearch(texts, search), search).toBe(true);
  for (const search of ["vote lease", "serializability"])
    expect(matchesSearch(texts, search), search).toBe(false);
});

test.each(
  (
    "CAP, PACELC, Dynamo, DynamoDB, Cassandra, etcd, Consul, Kubernetes, CockroachDB, Redis, Postgres, MongoDB, ZooKeeper, Spanner, " +
    "eventual, sequential, linearizable, strong consistency, split-brain, split brain, stale read, retry, outage, two-phase commit"
  ).split(", "),
)('has a result for "%s"', (search) => {
  const found = shownEntries.filter((entry) => matches(entry, search)).length + findPairs(search).length;
  expect(found).toBeGreaterThan(0);
});
