import { readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, inject, test } from "vitest";
import { programs } from "../setup/programs.ts";
import { needs } from "../setup/skips.ts";
import { isThorough } from "../thorough.ts";
import { browserNames, openDrivenPage, type DrivenPage } from "./driven-page.ts";
import { testRunPage } from "./run-page-suite.ts";
import { fingerprintInNode, singleFileAppUrl } from "./single-file-app.ts";
import { differences, toSummary } from "./run-summary.ts";
import { gallery, sample, testSameRuns } from "./same-runs.ts";
import { until } from "./run-page-steps.ts";

/** Cross-browser tests. Each browser is launched once, because launching takes longer than most of its tests. */
for (const name of browserNames) {
  const launch = inject(name);
  describe(`in ${name}`, needs(programs[name], launch), () => {
    let page: DrivenPage;
    beforeAll(async () => {
      page = await openDrivenPage(name, launch!);
    });
    afterAll(() => page?.close());

    describe("a scenario", () => {
      testSameRuns(name, () => page);
    });
    // All other browser tests already cover Chromium.
    if (name === "chromium" && !isThorough) return;
    describe("the run page", () => {
      testRunPage(name, () => page);
    });
    test("an experiment worker computes a result that is not precomputed", async () => {
      await page.goto(`${inject("pageUrl")}#/study/studies/checkout?seeds=1&set=rate=20/s`);
      const cells = "Array.from(document.querySelectorAll('td button'), (cell) => cell.textContent).join()";
      await until("a cell is computed", async () => String(await page.evaluate(cells)).includes("%"));
      expect(await page.evaluate(cells)).toMatch(/availability > 99.5% 100%/);
    });
    test.runIf(name === "firefox")(
      "the single-file app runs the first lesson with the same fingerprint as Node",
      async () => {
        await page.goto(`${await singleFileAppUrl()}#/lesson/consensus/leader-partition`);
        const shown = "document.querySelector('[data-fingerprint]')?.dataset.fingerprint";
        await until("it is computed", async () => /^[0-9a-f]{16}$/.test(String(await page.evaluate(shown))));
        expect(await page.evaluate(shown)).toBe(fingerprintInNode());
      },
    );
  });
}

test("the sample covers every program in the gallery", () => {
  const programsOf = (files: readonly string[]): string[] => {
    const texts = files.map((file) => readFileSync(`scenarios/${file}`, "utf8")).join("\n");
    // Ignore `service`, which is the default and is rarely named.
    return Array.from(new Set(texts.match(/\bprogram: (?!service)[\w-]+/g))).sort();
  };
  expect(programsOf(sample)).toEqual(programsOf(gallery));
});

test("the comparison detects differences", () => {
  const report = { checks: [], claims: [] };
  const one = toSummary("a", 1, {
    ...report,
    metrics: [
      ["x", 1],
      ["y", null],
      ["z", 0],
    ],
  });
  const other = toSummary("b", 1, {
    ...report,
    metrics: [
      ["x", 1 + 2 ** -52],
      ["z", -0],
    ],
  });
  expect(differences(one, other)).toEqual([
    "fingerprint: a in Node, b in the browser",
    "metric x: 1 in Node, 1.0000000000000002 in the browser",
    "metric y: null in Node, nothing in the browser",
    "metric z: 0 in Node, -0 in the browser",
  ]);
});
