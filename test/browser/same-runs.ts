import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { build } from "vite";
import { beforeAll, expect, inject, test } from "vitest";
import { createRun, parseScenario, reportedChecks } from "../../src/scenario/index.ts";
import type { ScenarioSource } from "../../src/session/index.ts";
import type { BrowserName, DrivenPage } from "./driven-page.ts";
import { isThorough } from "../thorough.ts";
import { mathDigest } from "./math-digest.ts";
import { differences, toSummary, type RunSummary } from "./run-summary.ts";

const folder = "fingerprints";
export const gallery = readdirSync("scenarios", { recursive: true, encoding: "utf8" })
  .filter((file) => file.endsWith(".yaml"))
  .map((file) => file.replaceAll("\\", "/"))
  .sort();

/** One short run per program. `npm run test:all` runs the whole gallery. */
export const sample = [
  "known-bad/forget-vote-on-restart.yaml",
  "replication/text-merge.yaml",
  "messages/poison-message.yaml",
  "overload/outlier-ejection.yaml",
  "caches/write-behind.yaml",
  "clocks/hybrid-logical-clock.yaml",
  "consistency/causal-order.yaml",
  "known-bad/abd-minority-quorum.yaml",
  "known-bad/paxos-forget-promise.yaml",
  "known-bad/transactional-moving-snapshot.yaml",
  "messages/consumer-lag.yaml",
  "replication/async-failover.yaml",
  "replication/chain-tail-fails.yaml",
  "replication/sloppy-quorum.yaml",
  "transactions/commit-wait.yaml",
  "transactions/two-phase-commit-blocking.yaml",
  "validation/backoff-and-jitter.yaml",
  "validation/sentinel-failover.yaml",
  "services/dns-failover.yaml",
  "services/deployment-strategies.yaml",
  "known-bad/reshard-skip-freeze.yaml",
  "replication/planned-switchover.yaml",
  "services/pooler-backoff.yaml",
  "outages/galera-no-first-committer.yaml",
  "storage/erased-user-returns.yaml",
  "storage/secondary-indexes.yaml",
  "messages/polling-or-push.yaml",
  "network/head-of-line-blocking.yaml",
  "services/reused-field-number.yaml",
];

/**
 * Returns the scenarios to run in a browser. Chromium and Node both use V8, so a few runs suffice to detect differences
 * between their builds.
 */
const filesOf = (name: BrowserName): readonly string[] => {
  if (isThorough) return gallery;
  return name === "chromium" ? sample.slice(0, 4) : sample;
};

/**
 * Returns the text of a scenario. Outside the full test suite, shortens the longest run and removes the question that
 * would follow its end.
 */
function textOf(file: string): string {
  const text = readFileSync(`scenarios/${file}`, "utf8");
  return isThorough ? text : text.replace("until: 120s", "until: 25s").replace(/^predict:[^]*/m, "");
}

/** Defines tests that run scenarios in the production worker of a browser and compare the results with Node. */
export function testSameRuns(name: BrowserName, page: () => DrivenPage): void {
  beforeAll(async () => {
    await pageWithSession();
    await page().goto(`${inject("pageUrl")}${folder}/`);
  });

  test("computes bit-identical math results", async () => {
    expect(await page().evaluate("mathDigest()")).toBe(mathDigest());
  });

  test.each(filesOf(name))("%s gives the same result as in Node", async (file) => {
    const source = { file: `scenarios/${file}`, text: textOf(file) };
    const call = `runScenario(${JSON.stringify(deliveredWorker())}, ${JSON.stringify(source)})`;
    const there = (await page().evaluate(call)) as RunSummary;
    expect(differences(runInNode(source), there), file).toEqual([]);
  });
}

/** Builds the page that runs scenarios, unless it was already built for another browser. */
async function pageWithSession(): Promise<void> {
  const outDir = `${inject("pageFolder")}/${folder}`;
  if (existsSync(`${outDir}/index.html`)) return;
  await build({
    configFile: false,
    logLevel: "warn",
    build: {
      outDir,
      copyPublicDir: false,
      target: "es2022",
      rolldownOptions: {
        input: { session: "test/browser/session-in-page.ts" },
        output: { entryFileNames: "[name].js" },
      },
    },
  });
  writeFileSync(`${outDir}/index.html`, `<!doctype html><script type="module" src="./session.js"></script>`);
}

const inNode = new Map<string, RunSummary>();

/** Returns the result from Node, cached so that every browser is compared with the same run. */
function runInNode(source: ScenarioSource): RunSummary {
  const summary = inNode.get(source.file) ?? computeInNode(source);
  inNode.set(source.file, summary);
  return summary;
}

function computeInNode({ file, text }: ScenarioSource): RunSummary {
  const scenario = parseScenario(text, file);
  if (!scenario.ok) throw new Error(`${file}: ${scenario.error.map(({ problem }) => problem).join("; ")}`);
  const run = createRun(scenario.value);
  while (run.advance() === "running");
  const { fingerprint, events, metrics, checks, skippedChecks = [], claims } = run.result();
  return toSummary(fingerprint, events, {
    checks: [...reportedChecks(checks), ...skippedChecks],
    claims,
    metrics: Object.entries(metrics),
  });
}

/** Returns the URL of the built app's session worker. */
function deliveredWorker(): string {
  const assets = readdirSync(`${inject("pageFolder")}/assets`);
  const worker = assets.find((file) => /^session\.worker-.*\.js$/.test(file));
  if (worker === undefined) throw new Error("the built page has no worker");
  return `${inject("pageUrl")}assets/${worker}`;
}
