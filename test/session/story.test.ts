import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { createSession, type StoryLine } from "../../src/session/index.ts";
import { finish } from "./small-run.ts";

/** Returns the formatted lines that explain a violated check in a scenario's run. */
async function storyOf(scenario: string, name: string, set: [string, string][] = []): Promise<string[]> {
  const file = `scenarios/${scenario}.yaml`;
  const session = createSession(() => performance.now());
  const opened = await session.open({ file, text: readFileSync(file, "utf8"), set });
  expect(opened.ok).toBe(true);
  await finish(session);
  const { checks } = await session.evaluate();
  const check = checks.find((one) => one.name === name)!;
  expect(check.verdict).toBe("invalid");
  return (await session.story(check)).map(lineText);
}

const lineText = ({ timeUs, text }: StoryLine): string => `${timeUs / 1e6} ${text}`;

test("explains a stale read with the fault, both leaders and the location of the missed write", async () => {
  expect(await storyOf("consensus/lease-read", "linearizable")).toEqual([
    "0 n1 leads",
    "0.5 c2 requests: write x 1",
    "0.512 n1 responds to c2: ok",
    "0.99 clock of n1 runs 90% slow",
    "1 partition n1 c1 | n2 n3 n4 n5 c2",
    "1.165752 n3 leads, too",
    "1.48 c2 requests: write x 2",
    "1.488 n3 responds to c2: ok",
    "1.55 c1 requests: read x",
    "1.552 x = 1 at n1; x = 2 at n2 n3 n4 n5",
    "1.554 n1 responds to c1: 1",
  ]);
});

test("does not present the leaders of different systems as rivals", async () => {
  const story = await storyOf("messages/outbox", "at-most-once", [["idempotency", "1ms"]]);
  expect(story.filter((line) => line.includes("leads"))).toEqual(["0 warehouse1 leads", "6 database1 leads"]);
});

test("explains an invariant violation with all earlier faults, including those that have ended", async () => {
  const story = await storyOf("known-bad/ack-before-sync", "raft/leader-completeness");
  expect(story.map((line) => line.replace(/^\S+ /, ""))).toEqual([
    "crash all for 100 ms [n1 n2 n3 n4 n5]",
    "n4 leads",
  ]);
});

test("explains divergent replicas with the updates to the first key on which they differ", async () => {
  const story = await storyOf("known-bad/multi-leader-tie-by-arrival", "convergence");
  expect(story.at(-1)).toBe("2 x = 2 at n1 n3; x = 1 at n2");
  expect(story.filter((line) => line.includes("write x"))).toHaveLength(2);
});
