import { readdirSync, readFileSync } from "node:fs";
import { concepts, readConcept } from "virtual:concepts";
import { describe, expect, it } from "vitest";
import { parseConcept, type Catalog } from "../../scripts/vite/concept-file.ts";
import { standardMitigations } from "../../src/experiments/mitigations/standard.ts";
import { parseScenario } from "../../src/scenario/index.ts";
import { parseRunUrlParams } from "../../src/ui/shared/navigation/route.ts";
import { termNamed } from "../../src/ui/views/glossary/find-terms.ts";

// Importing `virtual:concepts` parses every page, and fails if one is invalid. scenarios.test.ts executes the claims.

it("has a page for every file in concepts/", () => {
  expect(concepts.map(({ name }) => `${name}.md`).toSorted()).toEqual(readdirSync("concepts").toSorted());
  expect(concepts.length).toBeGreaterThanOrEqual(23);
});

it("links each glossary term to at most one concept, by its display name", () => {
  const terms = concepts.flatMap((concept) => concept.terms);
  expect(terms.map((term) => termNamed(term)?.names[0])).toEqual(terms);
  expect(terms.filter((term, index) => terms.indexOf(term) !== index)).toEqual([]);
});

it("adds only mitigations that the Compare tab tries", () => {
  const file = "scenarios/overload/retry-storm.yaml";
  const parsed = parseScenario(readFileSync(file), file);
  const known = parsed.ok ? standardMitigations(parsed.value, undefined).map(({ name }) => name) : [];
  const added = concepts.flatMap(({ adds }) => (adds !== undefined && "mitigation" in adds ? adds.mitigation : []));
  expect(known).toEqual(expect.arrayContaining(added));
});

/** Returns the descriptions of the claims that the engine checks in the run that a URL opens. */
function claimsOf(name: string, set: readonly (readonly [string, string])[]): string[] {
  const file = `scenarios/${name}.yaml`;
  const parsed = parseScenario(readFileSync(file), file, { set });
  const claims = parsed.ok ? parsed.value.claims : [];
  return claims.filter((claim) => claim.isForOtherSettings !== true).map((claim) => claim.description);
}

it.each(concepts.map(({ name }) => name))("%s: each link opens a run that checks its claim", async (name) => {
  const { sections, variants } = (await readConcept(name))!;
  const runs = sections.flatMap(({ title, text }) => [
    ...Array.from(text.matchAll(/\]\(#\/run\/([\w/-]+)\??([^)]*)\)/g), ([, scenario, query]) =>
      parseRunUrlParams(scenario!, query!),
    ),
    ...(title === "Key figure" ? variants : []),
  ]);
  const written = [...readFileSync(`concepts/${name}.md`, "utf8").matchAll(/\(claim:(\S+) "([^"]+)"\)/g)];
  expect(runs.map((run) => run.name)).toEqual(written.map(([, scenario]) => scenario));
  for (const [index, run] of runs.entries())
    expect(claimsOf(run.name, run.set ?? []).join("\n")).toContain(written[index]![2]);
});

it.each(concepts.map(({ name }) => name))("%s: the key figure can be drawn from each run", async (name) => {
  const { variants, figureSettings = [] } = (await readConcept(name))!;
  for (const variant of variants) {
    const file = `scenarios/${variant.name}.yaml`;
    const set = [...variant.set, ...figureSettings];
    const parsed = parseScenario(readFileSync(file), file, { set });
    expect(parsed.ok ? parsed.value.document.view?.figure?.kind : parsed.error).toMatch(/^(history|time-series)$/);
  }
});

describe("the format", () => {
  const catalog: Catalog = {
    scenario: (name) =>
      name === "caches/demo"
        ? {
            lesson: "./demo.md",
            claims: [
              { description: "Without a cache, the p99 is 1,200 ms." },
              { description: "With a cache, it is six seconds.", with: { ttl: "5s", limit: { size: 2 } } },
            ],
          }
        : undefined,
    hasConcept: (name) => name === "other",
  };
  const rest = [
    "How it works",
    "When to use",
    "When to avoid",
    "Guarantees",
    "Trade-offs",
    "Pitfalls",
    "Settings in real products",
    "Metrics to watch",
    "Checklist",
    "Sources",
  ];
  const page = `---
{ title: Demo, area: Operations, summary: A demo., synonyms: [], related: [other], lessons: [caches/demo] }
---
## Problem
PROBLEM
## Key figure
A caption.

- **Without:** [Slow.](claim:caches/demo "Without a cache")
- **With:** [Fast.](claim:caches/demo "With a cache")
${rest.map((title) => `## ${title}\nText of ${title}.\n`).join("")}`;
  const parse = (from: string, to: string): ReturnType<typeof parseConcept> =>
    parseConcept("demo.md", page.replace(from, to), catalog);

  it("turns a claim link into the URL of the run with the claim's settings", () => {
    const { sections, variants } = parse("PROBLEM", '[It takes 6 s](claim:caches/demo "six seconds").');
    expect(sections[0]?.text).toBe(
      "[It takes 6 s](#/run/caches/demo?set=ttl%3D5s&set=limit%3D%7B%22size%22%3A2%7D).",
    );
    expect(sections[1]?.text).toBe("A caption.");
    expect(variants[0]).toEqual({ label: "Without", result: "Slow.", name: "caches/demo", set: [] });
  });

  it.each([
    ["PROBLEM", "The p99 of 2PC and S3-FIFO with two leaders, or broken ones."],
    ["PROBLEM", '[1200 ms](claim:caches/demo "Without a cache")'],
    ["Text of Settings in real products.", "30 s"],
    ["Text of Sources.", "RFC 9111"],
  ])("accepts %s replaced with: %s", (from, to) => {
    expect(() => parse(from, to)).not.toThrow();
  });

  it.each([
    ["## Pitfalls\n", "", 'section "Pitfalls" is missing or empty'],
    ["Text of Checklist.", "", 'section "Checklist" is missing or empty'],
    ["PROBLEM", "Text.\n## Extra\nText.", "expected exactly these sections"],
    ["- **With:**", "With:", "requires two lines"],
    ["area: Operations", "area: Cooking", "area"],
    ["[other]", "[missing]", 'unknown concept "missing"'],
    ["[caches/demo]", "[caches/missing]", 'unknown lesson "caches/missing"'],
    ["PROBLEM", "[text](#/learn/missing)", 'unknown concept "missing"'],
    ["PROBLEM", "[text](#/run/caches/demo)", "invalid link"],
    ["PROBLEM", "[text](claim:caches/demo)", "invalid link"],
    ["PROBLEM", '[text](claim:caches/missing "cache")', 'unknown scenario "caches/missing"'],
    ["PROBLEM", '[text](claim:caches/demo "no such words")', "but matches 0"],
    ["PROBLEM", '[text](claim:caches/demo "a cache")', "but matches 2"],
    ["PROBLEM", "It takes 40 ms.", '"40 ms" must be inside a link to a claim'],
    ["PROBLEM", "It takes ten seconds.", '"ten seconds" must be inside a link to a claim'],
    ["PROBLEM", "It is 3x faster.", '"3x" must be inside a link to a claim'],
    ["A demo.", "Saves 50%.", '"50%" must be inside a link to a claim'],
    ["PROBLEM", '[200 ms](claim:caches/demo "Without a cache")', '"200 ms" is not stated'],
    ["PROBLEM", '[1,200 s](claim:caches/demo "Without a cache")', '"1,200 s" is not stated'],
    ["PROBLEM", '[seven seconds](claim:caches/demo "With a cache")', '"seven seconds" is not stated'],
  ])("rejects %j replaced with %j", (from, to, message) => {
    expect(() => parse(from, to)).toThrow(message);
  });
});
