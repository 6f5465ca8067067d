import { expect } from "vitest";
import { browserTest } from "./browser.ts";
import {
  chooseFiles,
  escape,
  clock,
  waitForFingerprint,
  placeCursorAfter,
  predict,
  waitForRun,
  openShare,
  until,
  openTab,
  openYaml,
  openInspector,
} from "./run-page-steps.ts";
import { fingerprintInNode, singleFileAppUrl } from "./single-file-app.ts";

browserTest(
  "the single-file app has lessons, previews, a study and editor completions, but no share link",
  async ({ openPage }) => {
    const address = await singleFileAppUrl();
    const { page, problems } = await openPage(`${address}#/lesson/consensus/leader-partition`, {
      reducedMotion: "reduce",
    });
    await waitForRun(page);
    await predict(page);
    expect(await waitForFingerprint(page)).toBe(fingerprintInNode());
    await page.locator(".timeline").press("End");
    await until("the lesson is at its end", async () => (await clock(page)) === 10);
    await openTab(page, "Run");
    await openInspector(page, "Results");
    await page.locator(".strongest", { hasText: "Strongest model" }).waitFor();

    const dialog = await openShare(page);
    await dialog.getByText("others cannot open a link to it").waitFor();
    const download = page.waitForEvent("download");
    await dialog.getByRole("button", { name: "Download run for a class" }).click();
    const forClass = await (await download).path();
    await escape(page);

    await openYaml(page);
    await page.getByRole("textbox", { name: "Scenario as YAML" }).waitFor();
    await placeCursorAfter(page, "faults:");
    await page.keyboard.press("Enter");
    await page.keyboard.press("Control+Space");
    await page.locator(".cm-tooltip-autocomplete").waitFor();

    // This load has no precomputed results, so it needs an experiment worker.
    await page.goto(`${address}#/study/studies/checkout?seeds=1&set=rate=20/s`);
    await page
      .getByRole("button", { name: /^monolith, normal: / })
      .filter({ hasText: "%" })
      .waitFor();
    await page.goto(`${address}#/docs/tutorial`);
    await page.getByRole("heading", { level: 1, name: /^Tutorial/ }).waitFor();
    await page.goto(`${address}#/learn`);
    await page.locator(".learn-thumbnail img").first().waitFor();
    await chooseFiles(page, forClass);
    await page.getByText("Prepared for a class").waitFor();
    expect(problems).toEqual([]);
  },
);
