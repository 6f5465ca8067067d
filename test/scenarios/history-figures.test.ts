import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { createSession, historyOf, RunData } from "../../src/session/index.ts";
import { open } from "../scenario/open.ts";

/** The original run and the variants of each lesson whose key figure is the history of scripted clients. */
const runs = readdirSync("scenarios", { recursive: true, encoding: "utf8" })
  .filter((file) => file.endsWith(".md"))
  .flatMap((lesson) => {
    const file = lesson.replace(/md$/, "yaml");
    const text = readFileSync(`scenarios/${file}`, "utf8");
    if (!text.includes("kind: history") || !/^ {2}script:/m.test(text)) return [];
    return [[], ...open(text).variantClaims.map(({ set }) => set)].map((set) => [file, set, text] as const);
  });

async function figureOf(file: string, set: (typeof runs)[number][1], text: string) {
  const session = createSession(() => performance.now());
  const opened = await session.open({ file, text, set });
  if (!opened.ok) throw new Error(opened.error[0]!.problem);
  const info = opened.value;
  const data = new RunData(info);
  for (let done = false; !done;) {
    const progress = await session.advance(50);
    data.append(progress);
    done = progress.done;
  }
  const { checks } = await session.evaluate();
  return { checks, history: historyOf({ info, data, computedUs: info.untilUs, done: true }, info.figure!, info.untilUs, checks) };
}

test.each([
  ["caches/stale-set", "cache1", ["invalidates k1 during a fetch", "stores the fetched k1 = 74"]],
  ["consistency/or-set", "n1", ["add milk (n1#1)", "add eggs (n1#2)", "remove milk (n1#1)"]],
  ["consistency/or-set", "n2", ["add bread (n2#1)", "add tea (n2#2)", "add milk (n2#3)"]],
  ["consensus/leader-partition", "n1", ["leader, term 1"]],
])("the history of %s shows the mechanism at %s", async (lesson, lane, labels) => {
  const { history } = await figureOf(`${lesson}.yaml`, [], readFileSync(`scenarios/${lesson}.yaml`, "utf8"));
  expect(history.lanes.find(({ name }) => name === lane)?.bars.map(({ label }) => label)).toEqual(labels);
});

test.each(runs)("the history of %s with %j is legible and agrees with the verdict", async (file, set, text) => {
  const { checks, history } = await figureOf(file, set, text);
  const lanes = history.lanes.map(({ bars }) => bars.filter(({ operation }) => operation !== undefined));
  const covering = lanes.flatMap((bars) => bars.filter((bar, index) => bar.fromUs < (bars[index - 1]?.toUs ?? 0)));
  expect(covering, "operations that are drawn over another").toEqual([]);
  for (const { label } of lanes.flat()) expect(label).not.toMatch(/^write .*anomaly/);
  const verdict = checks.find(({ name }) => name === "linearizable")?.verdict;
  if (lanes.flat().length > 0 && (verdict === "valid" || verdict === "invalid"))
    expect(lanes.flat().some(({ kind }) => kind === "violation"), "marks a violation").toBe(verdict === "invalid");
});
