import { readdirSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";

/** Phrases that always stand for a standard term, and the term to use instead. */
const REPLACEMENTS: readonly (readonly [RegExp, string])[] = [
  [/\bunless given\b/i, "Default: X"],
  [/\btime-outs?\b/i, "timeout"],
  [/\b(?:nobody|somebody|whoever)\b/i, "the client, the caller, no node"],
  [/\banew\b/i, "again"],
  [/\bunder way\b/i, "in flight"],
  [/\bfor good\b/i, "permanently"],
  [/\bstands? still\b/i, "stall"],
  [/\bturn(?:s|ed)? away\b/i, "reject"],
  [/\bprocessor time\b/i, "CPU time"],
  [/\bfor want of\b/i, "for lack of"],
  [/\bluck\b/i, "randomness, seed"],
  [/\bmend(?:s|ed)?\b/i, "fix"],
  [/\bcarr(?:y|ies|ied) out\b/i, "execute"],
  [/\bhand(?:s|ed) on\b/i, "propagate"],
  [/\bjudge?ments?\b/i, "report, verdict"],
  [/\bremed(?:y|ies)\b/i, "mitigation"],
  [/\b(?:requests|calls|messages|events) a second\b/i, "per second"],
  [/underWay|[cC]arriedOut|\b(?:MOST|LEAST|FEWEST|USUAL)_/, "inFlight, executed, MAX_, MIN_, DEFAULT_"],
  [/\b(?:behaviour|neighbour|colour|cancelled)/i, "American spelling"],
];

/** The conversion from version 1, its tests and this file must name the old terms. */
const EXEMPT = /^(?:src|test)\/scenario\/migrate\/|^test\/architecture\/vocabulary\.test\.ts$/;

function findPhrases(file: string, text: string): string[] {
  return text.split("\n").flatMap((line, index) =>
    REPLACEMENTS.flatMap(([pattern, term]) => {
      const found = pattern.exec(line)?.[0];
      return found === undefined ? [] : `${file}:${index + 1}: replace "${found}" with: ${term}`;
    }),
  );
}

it("reports a nonstandard phrase with its location and replacement", () => {
  expect(findPhrases("a.md", "A timeout.\nThe time-out is 1 s.")).toEqual([
    'a.md:2: replace "time-out" with: timeout',
  ]);
});

it.each([
  "src",
  "test",
  "workers",
  "scenarios",
  "concepts",
  "courses",
  "docs",
  "examples",
  "bench",
  "scripts",
  ".",
])("%s uses standard terms", (folder) => {
  const files = readdirSync(folder, { recursive: folder !== ".", encoding: "utf8" })
    .map((file) => `${folder}/${file.replaceAll("\\", "/")}`)
    .filter((file) => /\.(?:tsx?|js|css|md|yaml|html|tsv)$/.test(file) && !EXEMPT.test(file));
  expect(files).not.toEqual([]);
  expect(files.flatMap((file) => findPhrases(file, readFileSync(file, "utf8")))).toEqual([]);
});
