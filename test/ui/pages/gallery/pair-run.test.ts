import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { createSession, type RunInfo } from "../../../../src/session/index.ts";
import { differingOperation } from "../../../../src/session/analysis/compare/differences.ts";
import { findPairs, PAIR, pairRun, pairs } from "../../../../src/ui/pages/gallery/pairs.ts";
import { RunData } from "../../../../src/session/analysis/run-data.ts";

const source = (name: string): { file: string; text: string } => {
  const file = `scenarios/${name}.yaml`;
  return { file, text: readFileSync(file, "utf8") };
};

/**
 * The first operation whose outcome differs between the two runs, by pair title. Commit wait changes only the latency,
 * so it has no entry.
 */
const outcomes: Readonly<Record<string, { a: string; b: string }>> = {
  CAP: { a: "write x 2 has an unknown outcome", b: "write x 2 succeeds" },
  Fencing: { a: "write x 3 succeeds", b: "write x 3 has an unknown outcome" },
  "Last write wins, or a merge": { a: "read cart = milk", b: "read cart = bread, milk" },
  "Leases and clock drift": { a: "read x = 1", b: "read x fails" },
  PreVote: { a: "read x = 25", b: "read x = 17" },
};

test.each(pairs.map((pair) => [pair.title, pair] as const))(
  "%s: names both runs, and clients have seen different results by the initial time shown",
  async (title, pair) => {
    const session = createSession(() => performance.now());
    const [first, second] = pair.sides.map(({ scenario }) => source(scenario));
    const opened = await session.restore(pairRun(pair, first!, second!.text));
    if (!opened.ok) throw new Error(JSON.stringify(opened.error));
    const { branches } = opened.value;
    const ids = [PAIR.shown, PAIR.compared].map((at) => branches[at]!);
    expect(ids.map(({ name }) => name)).toEqual(pair.sides.map(({ name }) => name));
    const [a, b] = [await over(ids[0]!.id), await over(ids[1]!.id)];
    const found = differingOperation(a.operations, b.operations);
    expect({ a: found?.a, b: found?.b }).toEqual(outcomes[title] ?? { a: undefined, b: undefined });
    expect(toldUntil(pair.atUs, a)).not.toEqual(toldUntil(pair.atUs, b));

    async function over(branch: number): Promise<RunData> {
      const info: RunInfo = await session.show(branch, true);
      const data = new RunData(info);
      for (let done = false; !done;) {
        const progress = await session.advance(50, info.branch);
        data.append(progress);
        ({ done } = progress);
      }
      return data;
    }
  },
);

/** Returns the results that clients have received by `timeUs`. */
function toldUntil(timeUs: number, { operations }: RunData): unknown[] {
  const ended = operations.all.filter(({ completeUs }) => completeUs <= timeUs);
  return ended.map(({ node, outcome, output }) => [node, outcome, output]);
}

test("finds pairs by the concept that they compare", () => {
  expect(findPairs("cap").map(({ title }) => title)).toEqual(["CAP"]);
  expect(findPairs("prevote")).toHaveLength(1);
  expect(findPairs("no such thing")).toEqual([]);
});
