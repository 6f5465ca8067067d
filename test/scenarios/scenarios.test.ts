import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, it } from "vitest";
import * as z from "zod";
import { formatInputError } from "../../src/base/index.ts";
import { Cluster } from "../../src/runtime/index.ts";
import { Trace } from "../../src/kernel/index.ts";
import { compile, createRun, ENGINE, hasOtherSettings, parseScenario, programs, warningsOf, type CheckResult, type Scenario } from "../../src/scenario/index.ts";
import { splitLesson } from "../../src/ui/views/lesson/lesson-sections.ts";
import { compareScenarios, describeTopic } from "../../src/ui/views/scenario-list/entries.ts";
import { isThorough, sample } from "../thorough.ts";
import { evaluate } from "../scenario/open.ts";

/** Every file under scenarios/ serves as a gallery entry, documentation, fixture and regression test. */
const folder = "scenarios";
const files = readdirSync(folder, { recursive: true, encoding: "utf8" })
  .filter((file) => file.endsWith(".yaml"))
  .sort();

/** The scenarios that are run a second time to check determinism. */
const repeated = new Set(sample(files));

function open(file: string, set: Scenario["set"] = []): Scenario {
  const path = join(folder, file);
  const readLesson = (lesson: string): string | undefined => {
    const lessonPath = join(dirname(path), lesson);
    return existsSync(lessonPath) ? readFileSync(lessonPath, "utf8") : undefined;
  };
  const parsed = parseScenario(readFileSync(path), path, { readLesson, set });
  if (!parsed.ok) throw new Error(parsed.error.map(formatInputError).join("\n"));
  return parsed.value;
}

/** The fingerprint of each unmodified scenario, by file. */
const fingerprints = new Map<string, () => string>();

/** The unmodified scenarios, by file. */
const scenarios = new Map(files.map((file) => [file, open(file)]));

/** Returns a function that calls `make` on first use and caches the result. */
function lazily<T>(make: () => T): () => T {
  let made: { readonly value: T } | undefined;
  return () => (made ??= { value: make() }).value;
}

/** A step has about 50 words, so that it fits the lesson column of a projector. */
const MAX_STEP_WORDS = 65;

function isKept({ verdict }: CheckResult): boolean {
  return verdict === "valid" || verdict === "inapplicable";
}

it("finds the scenario files", () => {
  expect(files.length).toBeGreaterThan(10);
});

it.each([
  ["overload/retry-storm.yaml", "rate", "100/s", "Before the pause, every request succeeds."],
  ["overload/retry-storm.yaml", "rate", "250/s", "Before the pause, every request succeeds."],
] as const)("%s with %s=%s satisfies the claim: %s", (file, name, value, say) => {
  // The claims for this variant would take the place of the scenario's general claims.
  const claims = scenarios.get(file)!.document.claims.filter(({ description }) => description === say);
  const written = claims.map((claim) => ({ description: say, expect: claim.expect }));
  const run = createRun(open(file, [[name, value], ["claims", JSON.stringify(written)]]));
  run.advance();
  expect(evaluate(run).claims.find((claim) => claim.description === say)?.verdict).toBe("valid");
});

describe.each(files)("%s", (file) => {
  const scenario = scenarios.get(file)!;

  /** The run is computed once and shared by the tests below. */
  const whole = lazily(() => {
    const run = createRun(scenario, { trace: repeated.has(file) ? "full" : "off" });
    expect(run.advance()).toBe("done");
    return { result: evaluate(run), fingerprint: run.cluster.fingerprint(), events: run.cluster.events };
  });

  fingerprints.set(file, () => whole().fingerprint);

  it("has at least one claim, and all its claims hold", () => {
    const { claims } = whole().result;
    expect(claims.length).toBeGreaterThan(0);
    for (const claim of claims) {
      expect(`${claim.verdict}: ${claim.description} (found: ${claim.found})`).toMatch(/^valid/);
    }
  });

  const others = new Map(scenario.variantClaims.map(({ set }) => [JSON.stringify(set), set]));
  it.each(isThorough ? [...others] : [...others].slice(0, 1))("holds with %s", (_, set) => {
    const run = createRun(open(file, set));
    expect(run.advance()).toBe("done");
    const { claims } = evaluate(run);
    expect(claims.length).toBeGreaterThan(0);
    for (const { verdict, description, found } of claims)
      expect(`${verdict}: ${description} (found: ${found})`).toMatch(/^valid/);
  });

  it("has exactly the expected violations", () => {
    const { checks, verdict } = whole().result;
    const violated = checks.filter((check) => !isKept(check)).map(({ name }) => name);
    expect(violated.toSorted()).toEqual(scenario.violations.toSorted());
    expect(verdict).toBe("valid");
    // No check detects a liveness bug, so its scenario shows it with claims.
    if (file.startsWith("known-bad") && !scenario.document.keywords.includes("liveness")) expect(violated).not.toEqual([]);
  });

  it.runIf(repeated.has(file))("reproduces the run without a trace and from a midpoint checkpoint", () => {
    const { fingerprint, events } = whole();
    const spec = compile(scenario);
    const half = Cluster.create(spec, scenario.seed, "off");
    half.run(Infinity, Math.floor(events / 2));
    const rest = Cluster.restore(spec, scenario.seed, half.checkpoint(), new Trace("off"));
    rest.run(Infinity);
    expect(rest.fingerprint()).toBe(fingerprint);
  });

  it("has no warnings, and no skipped faults unless a claim expects them", () => {
    expect(warningsOf(scenario)).toEqual([]);
    const isClaimed = scenario.claims.some((claim) => claim.expect.includes("skipped-faults"));
    if (!isClaimed) expect(whole().result.skippedFaults).toEqual([]);
  });

  it.runIf(scenario.lesson !== undefined && scenario.document.pair === undefined)("states a result that says more than that its invariants hold", () => {
    expect(scenario.document.view?.result ?? whole().result.summary.title).not.toMatch(/^Invariant holds|^No invariant/);
  });

  it("has search keywords", () => {
    expect(scenario.document.keywords).not.toEqual([]);
  });

  it("offers only valid parameter values", () => {
    const path = join(folder, file);
    for (const { name, choices = [], range = [] } of scenario.params)
      for (const value of isThorough ? [...choices, ...range] : [...choices, ...range].slice(-1)) {
        const parsed = parseScenario(readFileSync(path), path, { set: [[name, value]] });
        expect(parsed.ok ? [] : parsed.error, `${name}: ${value}`).toEqual([]);
      }
  });

  it("has no prediction choice that YAML split at a comma", () => {
    // A split-off fragment starts with a lowercase letter. A node name is the only valid lowercase start.
    for (const choice of scenario.document.predict?.choices ?? []) expect(choice).toMatch(/^[\p{Lu}\p{N}"“]|^n\d/u);
  });

  it("has a summary and a lesson of reasonable length if it is in the gallery", () => {
    if (scenario.document.lesson === undefined) {
      expect(file).toMatch(/^(known-bad|outages|studies|validation)/);
      return;
    }
    const words = scenario.lesson!.split(/\s+/).length;
    expect(scenario.lesson).not.toMatch(/^# "/);
    expect(words).toBeGreaterThan(120);
    expect(words).toBeLessThan(320);
    expect(scenario.summary).not.toBe("");
  });

  it.runIf(scenario.lesson !== undefined)("has four short steps and a question", () => {
    expect(scenario.lesson!.match(/^## \w+/gm)).toEqual(["## Setup", "## Watch", "## Explain", "## Try"]);
    const { setup, watch, explain, try: tryIt, sources } = splitLesson(scenario.lesson!, true);
    for (const { text, headline = "", timeUs = 0 } of [setup, watch, explain, tryIt]) {
      expect(text).not.toBe("");
      expect(text.split(/\s+/).length, text).toBeLessThanOrEqual(MAX_STEP_WORDS);
      expect(headline, "an invalid time").not.toMatch(/^\(/);
      expect(timeUs).toBeLessThanOrEqual(scenario.untilUs);
    }
    expect(sources).not.toBe("");
    const { predict } = scenario.document;
    expect(predict).toBeDefined();
    expect(watch.timeUs ?? Infinity, "Watch shows the answer").toBeGreaterThanOrEqual(predict?.revealAt ?? 0);
  });

  it.runIf(scenario.lesson !== undefined)("has buttons to try, each with a claim about its outcome", () => {
    const { text } = splitLesson(scenario.lesson!, true).try;
    const { params, variantClaims } = scenario;
    const values = Array.from(text.matchAll(/`(.+?)`/g), ([, value]) => value!);
    const quotes = Array.from(text.matchAll(/\]\(claim:(.*?)\)/g), ([, quote]) => JSON.parse(quote!) as string);
    expect([...values, ...quotes], text).not.toEqual([]);
    for (const { name, label } of params.slice(0, 3)) expect(label, name).toBeDefined();
    for (const value of values) {
      // Inline code in the Try step becomes a button if exactly one parameter offers it as a value.
      const offering = params.filter(({ choices }) => choices?.includes(value) === true);
      expect(offering, value).toHaveLength(1);
      expect(variantClaims.map(({ set }) => set)).toContainEqual([[offering[0]!.name, value]]);
    }
    for (const quote of quotes)
      expect(variantClaims.filter(({ description }) => description.includes(quote)), quote).toHaveLength(1);
  });

  it.runIf(scenario.lesson !== undefined)("recognizes the run of each button to try as a changed run", () => {
    for (const { description, set } of scenario.variantClaims.filter((claim) => claim.set.length > 0))
      expect(hasOtherSettings(open(file, set).written, scenario.written), description).toBe(true);
  });

  it.runIf(scenario.lesson !== undefined)("has a Setup that a handout can print without the app's picture", () => {
    expect(splitLesson(scenario.lesson!, true).setup.text).not.toMatch(/\bpicture\b|shown here/);
  });

  it.runIf(scenario.document.pair !== undefined)("has a claim about the second side of its pair", () => {
    expect(scenario.document.claims.map((claim) => claim.with)).toContainEqual(scenario.document.pair!.sides[1].with);
  });
});

/**
 * Links, reports and saved runs contain fingerprints. `npm run fingerprints` regenerates the file, whose first line is the engine version.
 * A release that changes the run of an unchanged scenario bumps ENGINE once (docs/decisions.md, "The fingerprint covers events and history").
 */
it("runs have the fingerprints that this version of the engine gave them before", async () => {
  const lines = Array.from(fingerprints, ([file, fingerprint]) => `${fingerprint()} ${file}\n`);
  await expect(`${ENGINE}\n${lines.join("")}`).toMatchFileSnapshot("fingerprints.txt");
});

it("links every lesson into one sequence, in gallery order, starting at the landing scenario", () => {
  const lessons = [...scenarios.values()].filter(({ document }) => document.lesson !== undefined);
  const next = new Map(lessons.map(({ file, document }) => [file.slice("scenarios/".length, -".yaml".length), document.next]));
  const read = new Set<string>();
  for (let name: string | undefined = "consensus/leader-partition"; name !== undefined; name = next.get(name)) {
    expect(next.has(name), `there is a lesson ${name}`).toBe(true);
    expect(read.has(name), `${name} comes once`).toBe(false);
    read.add(name);
  }
  expect([...next.keys()].filter((name) => !read.has(name))).toEqual([]);
  for (const topic of new Set([...read].map((name) => name.slice(0, name.indexOf("/"))))) {
    const inTopic = [...read].filter((name) => name.startsWith(`${topic}/`));
    expect(inTopic.toSorted(compareScenarios), "as the gallery shows them").toEqual(inTopic);
  }
});

it("docs/gallery.md lists every lesson", async () => {
  const lessons = [...scenarios.values()]
    .filter(({ document }) => document.lesson !== undefined)
    .map(({ file, title, summary }) => ({ name: file.slice("scenarios/".length, -".yaml".length), title, summary }))
    .toSorted((a, b) => compareScenarios(a.name, b.name));
  const sections = Array.from(new Set(lessons.map(({ name }) => dirname(name))), (topic) => {
    const rows = lessons
      .filter(({ name }) => dirname(name) === topic)
      .map(({ name, title, summary }) => `| [\`${name}\`](../scenarios/${name}.yaml) | ${title} | ${summary} |\n`);
    return `## ${describeTopic(topic).title}\n\n| Scenario | Title | Summary |\n| --- | --- | --- |\n${rows.join("")}`;
  });
  await expect(`# Gallery

<!-- Generated by test/scenarios/scenarios.test.ts. Do not edit. -->

Each scenario below has a lesson. Open it in the [web app](web-app.md), or run it by name:

    npx lightcone run overload/retry-storm

${sections.join("\n")}
## Scenarios without a lesson

- [\`known-bad/\`](../scenarios/known-bad): deliberate bugs in every protocol, each with a schedule that exposes it.
- [\`studies/\`](../scenarios/studies): worked [trade-off studies](studies.md).
- [\`validation/\`](../scenarios/validation): reproductions of published and measured behavior of Raft, etcd, ZooKeeper and quorums.
`).toMatchFileSnapshot("../../docs/gallery.md");
});

describe("known-bad variants", () => {
  const bad = files.filter((file) => file.startsWith("known-bad"));

  it("cover every injectable bug of every protocol", () => {
    const shown = bad.map((file) => {
      const { cluster, services = {} } = scenarios.get(file)!.document;
      const { program, options } = (cluster ?? Object.values(services)[0]) as ProgramChoice;
      return `${program} ${JSON.stringify(options["bug"])}`;
    });
    const known = Object.entries(programs).flatMap(([name, { options }]) =>
      bugsOf(options).map((bug) => `${name} ${JSON.stringify(bug)}`),
    );
    expect(shown).toEqual(expect.arrayContaining(known));
  });

  it.each(bad)("%s: passes under the same schedule without its bug", (file) => {
    const path = join(folder, file);
    const [bug] = scenarios.get(file)!.params;
    const right: [string, string] = [bug!.name, bug!.choices![0]!];
    const parsed = parseScenario(readFileSync(path), path, { set: [right] });
    if (!parsed.ok) throw new Error(parsed.error.map(formatInputError).join("\n"));
    const run = createRun(parsed.value);
    run.advance();
    expect(evaluate(run).checks.filter((check) => !isKept(check))).toEqual([]);
  });
});

interface ProgramChoice {
  readonly program: string;
  readonly options: Readonly<Record<string, unknown>>;
}

/** Returns the values of the `bug` option, except `none`. */
function bugsOf(options: z.ZodType): readonly unknown[] {
  const { bug } = z.toJSONSchema(options, { io: "input", unrepresentable: "any" }).properties ?? {};
  const values = typeof bug === "object" ? (bug.enum ?? []) : [];
  return values.filter((value) => value !== "none");
}

it("evaluates every scenario before its first event, as the CLI does after Ctrl-C", () => {
  for (const [file, scenario] of scenarios) expect(createRun(scenario).result().verdict, file).toBe("unknown");
});
