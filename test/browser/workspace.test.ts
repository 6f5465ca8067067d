import type { Page } from "playwright-core";
import { expect } from "vitest";
import { axeFindings, browserTest } from "./browser.ts";
import {
  clock,
  fingerprintOf,
  openTab,
  openYaml,
  until,
  waitForRun,
  waitForFingerprint,
  scrubTo,
  waitForClock,
  openFaults,
} from "./run-page-steps.ts";

const currentTab = (page: Page, name: string): Promise<void> =>
  page.getByRole("navigation", { name: "Workspace" }).locator("[aria-current]", { hasText: name }).waitFor();

const urlIncludes = (page: Page, part: string): Promise<void> =>
  until(`the URL includes ${part}`, async () => Promise.resolve(page.url().includes(part)));

browserTest(
  "only the Lesson tab waits for a prediction, and a reload restores the tab",
  async ({ visit }) => {
    const { page, problems } = await visit("#/lesson/consensus/lease-read");
    await waitForRun(page);
    await currentTab(page, "Lesson");
    expect(await page.locator(".workspace-bar .run-result").count()).toBe(0);
    await openTab(page, "Run");
    await page.getByRole("button", { name: "Result: Not linearizable (expected)" }).click();
    await page.locator(".timeline").press("End");
    const endUs = Number(await page.locator(".timeline").getAttribute("aria-valuemax"));
    expect(await clock(page)).toBe(endUs / 1e6);
    expect(await page.getByRole("region", { name: "This run" }).textContent()).toContain(
      await fingerprintOf(page),
    );
    for (const [selector, side, px] of [
      [".workspace-bar", "height", 44],
      [".playback", "height", 52],
      [".inspector", "width", 296],
    ] as const)
      expect((await page.locator(selector).boundingBox())![side], selector).toBe(px);
    expect(await axeFindings(page)).toEqual([]);
    await openYaml(page);
    await urlIncludes(page, "editor=yaml");
    await page.reload();
    await currentTab(page, "Edit");
    await page.locator(".cm-content").waitFor();
    expect(problems).toEqual([]);
  },
);

browserTest("invalid YAML survives a tab switch, another scenario, and a reload", async ({ openPage }) => {
  const { page, problems } = await openPage("#/new/raft", { reducedMotion: "reduce" });
  await waitForRun(page);
  await openYaml(page);
  const editor = page.locator(".cm-content");
  await editor.press("Control+End");
  await page.keyboard.insertText("unfinished: thought");
  await openTab(page, "Run");
  await openYaml(page);
  await editor.getByText("unfinished").waitFor();
  await page.evaluate(() => void (location.hash = "#/new/quorum"));
  await page.getByRole("heading", { level: 1, name: "Quorum store" }).waitFor();
  await openYaml(page);
  expect(await editor.textContent()).not.toContain("unfinished");
  await page.goBack();
  await page.getByRole("heading", { level: 1, name: "Raft cluster" }).waitFor();
  await page.reload();
  await openYaml(page);
  await editor.getByText("unfinished").waitFor();
  expect(problems).toEqual([]);
});

browserTest(
  "experiments keep their form and results, and lead back to the edited run",
  async ({ openPage }) => {
    const { page, problems } = await openPage("#/run/consensus/first-election", { reducedMotion: "reduce" });
    const original = await waitForFingerprint(page);
    await scrubTo(page, 0.5);
    await openFaults(page.locator(".node").first());
    await page.getByRole("menuitem", { name: "Crash", exact: true }).click();
    const edited = await waitForFingerprint(page, original);
    await openTab(page, "Experiments");
    const seeds = page.getByRole("spinbutton", { name: "Seeds per combination" });
    await seeds.fill("1");
    const kinds = page.getByRole("navigation", { name: "Experiments" }).getByRole("link");
    // A cluster without a request rate has no recovery threshold.
    expect(await kinds.allTextContents()).toEqual([
      "Sweep",
      "Trade-off study",
      "Sensitivity analysis",
      "Optimization",
      "Fuzz",
      "Model checking",
    ]);
    await kinds.getByText("Optimization").click();
    await page.getByLabel("Constraint").waitFor();
    expect(await axeFindings(page)).toEqual([]);
    await kinds.getByText("Sweep").click();
    expect(await seeds.inputValue()).toBe("1");
    await page.locator(".sweep-form").getByRole("button", { name: "Run", exact: true }).click();
    await page.getByText(/^\d+ runs in/).waitFor();
    await openTab(page, "Run");
    expect(await waitForFingerprint(page)).toBe(edited);
    await page.getByRole("button", { name: /^Show branch main/ }).waitFor();
    await openTab(page, "Experiments");
    await page
      .getByText(/^\d+ runs$/)
      .first()
      .waitFor();
    expect(problems).toEqual([]);
  },
);

browserTest("restarting a crashed engine keeps the user's branches", async ({ openPage }) => {
  const { page } = await openPage("#/run/consensus/first-election", { reducedMotion: "reduce" });
  const original = await waitForFingerprint(page);
  await scrubTo(page, 0.5);
  await openFaults(page.locator(".node").first());
  await page.getByRole("menuitem", { name: "Crash", exact: true }).click();
  const edited = await waitForFingerprint(page, original);
  await urlIncludes(page, "#/x/");
  await page.workers()[0]!.evaluate(() => {
    setTimeout(() => {
      throw new Error("planted");
    });
  });
  await page.getByRole("button", { name: "Restart the engine" }).click();
  await page.getByRole("button", { name: /^Show branch main/ }).waitFor();
  expect(await waitForFingerprint(page)).toBe(edited);
  await waitForClock(page, 0.5);
});
