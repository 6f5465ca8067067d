import { expect, it } from "vitest";
import { measureStaleness } from "../../../src/checkers/index.ts";
import { checkHistory } from "../../../src/checkers/report/index.ts";
import { toOperations, writeJsonLines, type HistoryEntry } from "../../../src/history/index.ts";
import { createDraw } from "../random-history.ts";

/** Returns a sequential history on three keys, in which some reads of `k0` return an old or unwritten value. */
function generate(seed: number): { entries: HistoryEntry[]; unwritten: number } {
  const draw = createDraw(seed);
  const values = [[], [], []] as number[][];
  let unwritten = 0;
  const entries = Array.from({ length: 60 }, (_, index): HistoryEntry[] => {
    const key = draw(3);
    const f = draw(2) === 0 ? "read" : "write";
    if (f === "write") values[key]!.push(index);
    const flaw = f === "read" && key === 0 ? draw(12) : -1;
    if (flaw === 0) unwritten++;
    const value = flaw === 0 ? -1 : (values[key]!.at(flaw === 1 ? 0 : -1) ?? null);
    const common = { process: index % 2, f, key: `k${key}` };
    return [
      { ...common, type: "invoke", value: f === "read" ? null : value, timeUs: 2 * index },
      { ...common, type: "ok", value, timeUs: 2 * index + 1 },
    ];
  }).flat();
  return { entries, unwritten };
}

it("counts the reads of linearizable keys without examining them", () => {
  const verdicts = new Set<string>();
  for (let seed = 0; seed < 100; seed++) {
    const { entries, unwritten } = generate(seed);
    const all = measureStaleness(toOperations(entries));
    const versions = all.map((one) => one.versions).sort((a, b) => a - b);
    const stale = versions.filter((behind) => behind > 0).length;
    const report = checkHistory(writeJsonLines(entries));
    verdicts.add(report.verdict);
    expect(report.staleness).toMatchObject({
      reads: all.length,
      stale,
      versions: { p90: versions[Math.ceil(0.9 * all.length - 1e-9) - 1], max: versions.at(-1) },
    });
    expect(report.occurrences.map(({ name, count, of }) => [name, count, of])).toEqual([
      ...(stale > 0 ? [["stale read", stale, all.length]] : []),
      ...(unwritten > 0 ? [["unwritten value", unwritten, all.length + unwritten]] : []),
      ...(stale + unwritten > 0 ? [["key not linearizable", 1, 3]] : []),
    ]);
  }
  expect(verdicts).toEqual(new Set(["valid", "invalid"]));
});
