import { existsSync } from "node:fs";
import { expect, test } from "vitest";
import { findTerms, termNamed } from "../../../../src/ui/views/glossary/find-terms.ts";
import { allTerms, studyTerms } from "../../../../src/ui/views/glossary/study-terms.ts";
import { terms } from "../../../../src/ui/views/glossary/terms.ts";
import { describeChecks } from "../../../../src/scenario/index.ts";

test("defines each term once, in at most two sentences, with a link to an existing lesson or study", () => {
  const names = allTerms.flatMap((term) => term.names.map((name) => name.toLowerCase()));
  expect(new Set(names).size).toBe(names.length);
  for (const term of allTerms) {
    const {
      names: [name],
      description,
      lesson,
    } = term;
    expect(description.match(/[.](?= |$)/g)?.length ?? 0, name).toBeLessThanOrEqual(2);
    expect(existsSync(`scenarios/${lesson}.${studyTerms.includes(term) ? "yaml" : "md"}`), name).toBe(true);
  }
});

test("names only existing invariants", () => {
  const invariants = terms.flatMap(({ names }) => names.filter((name) => /^\S+\/\S+$/.test(name)));
  expect(invariants.length).toBeGreaterThan(0);
  expect(describeChecks().map(([name]) => name)).toEqual(expect.arrayContaining(invariants));
});

test("marks only the first occurrence of a term and prefers the longest match", () => {
  const known = new Set<(typeof terms)[number]>();
  const pieces = findTerms("A sloppy quorum is no quorum. Two quorums, or a Quorum.", known);
  expect(pieces.map((piece) => (typeof piece === "string" ? piece : [piece.text]))).toEqual([
    "A ",
    ["sloppy quorum"],
    " is no ",
    ["quorum"],
    ". Two quorums, or a Quorum.",
  ]);
  expect(findTerms("quorum", known)).toEqual(["quorum"]);
  expect(termNamed("Raft/Log-Matching")?.names).toEqual(["raft/log-matching"]);
});

test.each([
  ["A network partition separates the stream from its consumers.", ["partition"]],
  ["There are six stream partitions. Each worker reads two partitions.", ["stream partition"]],
  ["Network partitions stall a stream partition.", ["partition", "stream partition"]],
  ["The stream is unreachable until the partition heals.", []],
  ["Each DynamoDB server asks which partitions it holds.", []],
  ["Kafka takes the partition offline.", []],
  ["Partitions make the upstream server unreachable.", ["partition"]],
])('explains "partition" only if its meaning is unambiguous: %s', (lesson, names) => {
  const pieces = findTerms(lesson, new Set());
  expect(pieces.flatMap((piece) => (typeof piece === "string" ? [] : piece.term.names[0]))).toEqual(names);
});

test.each(["It proposes quorum queues.", "It has a primary key.", "It uses sequential writes."])(
  "does not explain a word that has another meaning: %s",
  (text) => {
    expect(findTerms(text, new Set())).toEqual([text]);
  },
);

test('does not explain "sync" as a disk flush, because it also names synchronous replication', () => {
  const pieces = findTerms("With sync, it waits for both backups to call fsync.", new Set());
  expect(pieces.flatMap((piece) => (typeof piece === "string" ? [] : piece.text))).toEqual(["fsync"]);
});

test.each(["replica", "primary"])('defines "%s" for stateless services too', (name) => {
  const [general, forStores] = termNamed(name)!.description.split(". ");
  expect(general).not.toMatch(/data|write/);
  expect(forStores).toMatch(/^In a data store/);
});
