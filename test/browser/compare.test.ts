import { expect } from "vitest";
import type { Page } from "playwright-core";
import { axeFindings, browserTest } from "./browser.ts";
import { scenarioUrl, waitForUrlState, shownBranchIncludes } from "./scenario-url.ts";
import {
  escape,
  waitForFingerprint,
  openFaults,
  clock,
  openCompareChooser,
  openInspector,
  openTab,
  waitForRun,
  predict,
  scrubTo,
  until,
} from "./run-page-steps.ts";

const scenario = "#/run/consensus/leader-partition?seed=7";

/** Crashes a replica at a fraction of the run, which creates a branch and switches to it. */
async function crashed(page: Page, node: number, share: number): Promise<void> {
  const first = await waitForFingerprint(page);
  await scrubTo(page, share);
  await openFaults(page.locator(".node").nth(node));
  await page.getByRole("menuitem", { name: "Crash" }).click();
  await waitForFingerprint(page, first);
}

const begin = (page: Page): Promise<void> =>
  page.getByRole("dialog").getByRole("button", { name: "Compare" }).click();

browserTest(
  "two branches diverge at the time of the injected fault, and differences are highlighted from then on",
  async ({ visit }) => {
    const { page, problems } = await visit(scenario);
    await waitForRun(page);
    await predict(page);
    await crashed(page, 2, 0.15);
    await scrubTo(page, 0.24);
    await openCompareChooser(page);
    await begin(page);
    const bar = page.locator(".compare-parting");
    await bar.getByText("They diverge at 1.500 s").waitFor();
    expect(await bar.textContent()).toContain("A crash n3");
    expect(await page.getByRole("group", { name: /^Space-time diagram of run/ }).count()).toBe(2);
    expect(await page.locator(".topology-drawing").count()).toBe(2);

    const table = page.locator(".compare-table", { hasText: "status" });
    await table.getByRole("row", { name: "status down up" }).waitFor();
    expect(await page.locator(".node-differs").count()).toBeGreaterThan(0);
    await openInspector(page, "Results");
    await page.getByText("A and B over the whole run").waitFor();
    await openInspector(page, "Selection");

    await bar.getByRole("button", { name: "Go to the first divergence" }).click();
    expect(await clock(page)).toBe(1.5);
    await page.getByRole("button", { name: "Step back one event" }).click();
    await until("before it nothing differs", async () => (await page.locator(".node-differs").count()) === 0);
    await page.getByText("The same in A and B.").waitFor();

    await page.getByRole("button", { name: "Swap" }).click();
    await until("main is A now", async () =>
      /^A\s*main/.test((await page.locator(".run-name").first().textContent()) ?? ""),
    );
    await bar.getByText("They diverge at 1.500 s").waitFor();
    await page.getByRole("button", { name: "End the comparison" }).click();
    await until("one stage again", async () => (await page.locator(".topology-drawing").count()) === 1);
    expect(problems).toEqual([]);
  },
);

browserTest("explains that two seeds give different random values from the start", async ({ visit }) => {
  const { page, problems } = await visit("#/run/consensus/first-election?seed=7");
  await waitForRun(page);
  await waitForFingerprint(page);
  await openCompareChooser(page);
  await page.getByRole("textbox", { name: "Seed" }).fill("8");
  await begin(page);
  await page
    .getByText(/Seeds 7 and 8 give different random values from the start; the runs diverge at 0\.\d{3} s/)
    .waitFor();
  const names = await page.locator(".run-name").allTextContents();
  expect(names.map((name) => /seed (\d+)$/.exec(name)?.[1])).toEqual(["7", "8"]);
  expect(await page.getByText("Run A only").count()).toBe(0);
  await page.getByRole("tab", { name: "Charts" }).click();
  await page.getByText("Run A only").waitFor();
  expect(problems).toEqual([]);
});

browserTest(
  "compares two values of a parameter, and rejects an invalid value in the dialog",
  async ({ visit }) => {
    const { page, problems } = await visit(scenario);
    await waitForRun(page);
    await waitForFingerprint(page);
    await openCompareChooser(page);
    const dialog = page.getByRole("dialog");
    await dialog.getByRole("combobox", { name: "Parameter" }).selectOption({ label: "heartbeatInterval" });
    await dialog.getByRole("textbox", { name: "Value" }).fill("often");
    await begin(page);
    await dialog.getByRole("alert").waitFor();
    await dialog.getByRole("textbox", { name: "Value" }).fill("80ms");
    await begin(page);
    await page.getByText("They diverge at 0.0").waitFor();
    expect(await page.locator(".run-name").allTextContents()).toEqual([
      expect.stringContaining("main"),
      expect.stringContaining("heartbeat"),
    ]);
    expect(problems).toEqual([]);
  },
);

browserTest("preserves the comparison across an edit and a reload", async ({ visit }) => {
  const { page, problems } = await visit(scenario);
  await waitForRun(page);
  await crashed(page, 2, 0.15);
  await openCompareChooser(page);
  await begin(page);
  await page.getByText("They diverge at 1.500 s").waitFor();
  await page.getByRole("button", { name: /^Fault crash n3/ }).focus();
  await page.keyboard.press("PageUp");
  await page.getByText("They diverge at 1.600 s").waitFor();
  const names = await page.locator(".run-name").allTextContents();
  expect(names[1]).toContain("main");

  await waitForUrlState(
    page,
    "both runs",
    (packed) => shownBranchIncludes(packed, "1600000") && packed.position.compared === 0,
  );
  await page.reload();
  await page.getByText("They diverge at 1.600 s").waitFor();
  expect(await page.locator(".run-name").allTextContents()).toEqual(names);
  expect(problems).toEqual([]);
});

browserTest("deletes a compared branch from either side", async ({ visit }) => {
  const { page, problems } = await visit(scenario);
  await waitForRun(page);
  const first = await waitForFingerprint(page);
  for (const isShown of [true, false]) {
    await crashed(page, 2, 0.15);
    await openCompareChooser(page);
    await begin(page);
    await page.getByText("They diverge at 1.500 s").waitFor();
    if (!isShown) await page.getByRole("button", { name: "Swap" }).click();
    await page.getByRole("button", { name: /list of branches/ }).click();
    await page.getByRole("button", { name: /^Delete crash n3/ }).click();
    await escape(page);
    await until("one run", async () => (await page.locator(".topology-drawing").count()) === 1);
    await until("main is shown", async () => (await waitForFingerprint(page)) === first);
  }
  expect(await page.getByText("The engine stopped").count()).toBe(0);
  expect(problems).toEqual([]);
});

/** Serves 100 requests per second. Three attempts of 60 requests per second exceed that. */
const RETRY_STORM = `lightcone: 2
title: A small shop
services: { shop: { concurrency: 2, serviceTime: constant(20ms) } }
clients: { people: { calls: shop, rate: 60/s, policy: { timeout: 400ms, retry: { maxAttempts: 3 } } } }
faults: [{ at: 3s, pause: shop, for: 1s }]
run: { until: 12s }
`;

browserTest(
  "diagnoses a system, ranks its mitigations until canceled, and applies one",
  async ({ openPage }) => {
    const { page, problems } = await openPage(await scenarioUrl("shop.yaml", RETRY_STORM));
    await page.getByRole("heading", { name: "Retries keep shop saturated" }).waitFor();
    await openTab(page, "Compare");
    // With this many seeds, the comparison is still running when it is canceled.
    await page.getByRole("combobox", { name: "Seeds" }).selectOption("100");
    await page.getByRole("heading", { name: /leads so far$|recovers? fastest/ }).waitFor();
    await page.getByRole("button", { name: "Cancel" }).click();
    await page.getByRole("button", { name: "Resume" }).waitFor();
    expect(await page.getByRole("row", { name: /^Show Baseline/ }).textContent()).toContain("Not within 8 s");
    await page.locator(".plot-faults").getByText("shop paused").first().waitFor();
    expect(await axeFindings(page)).toEqual([]);
    await page.getByRole("button", { name: "Apply: Load shedding" }).click();
    await page
      .getByRole("heading", { name: /^Load shedding: Recovered.* main: No recovery within 8 s$/ })
      .waitFor();
    for (const name of ["Load shedding", "main"])
      expect(await page.locator(`.compare-overlay [data-series="${name}"]`).count()).toBe(2);
    await page.getByRole("button", { name: "Back to mitigations" }).click();
    await page.getByRole("button", { name: "Resume" }).waitFor();

    await page.getByRole("button", { name: "Apply: Load shedding" }).click();
    await page
      .getByRole("rowheader", { name: /^shop › / })
      .first()
      .waitFor();
    await openTab(page, "Run");
    await page.getByRole("slider", { name: "Latency at clients over time" }).waitFor();
    expect(await page.locator(".compare-stage").count()).toBe(0);
    expect(problems).toEqual([]);
  },
);
