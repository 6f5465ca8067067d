import { expect } from "vitest";
import type { Locator, Page } from "playwright-core";
import { axeFindings, browserTest, screenshot } from "./browser.ts";
import { waitForUrlState } from "./scenario-url.ts";
import {
  waitForFingerprint,
  waitForRun,
  openFaults,
  scrubTo,
  until,
  openTab,
  openYaml,
} from "./run-page-steps.ts";

const address = "#/exercise/database-1";

const panelOf = (page: Page): Locator => page.getByRole("complementary", { name: "Find the bug" });

browserTest(
  "on a phone, the exercise is shown first, and a violated check links back to the question",
  async ({ visit }) => {
    const { page, problems } = await visit(address, { viewport: { width: 390, height: 844 } });
    await panelOf(page).getByText("No check is violated").waitFor();
    await openTab(page, "Run");
    await losePower(page);
    await page.getByRole("button", { name: "Identify the bug" }).click();
    await panelOf(page).getByText("Which rule does the code break?").waitFor();
    expect(await page.getByRole("button", { name: "Identify the bug" }).count()).toBe(0);
    await screenshot(page, "find-the-bug-phone");
    expect(problems).toEqual([]);
  },
);

browserTest(
  "completes an exercise: injects faults, answers the question and marks it as solved in the gallery",
  async ({ visit }) => {
    const { page, problems } = await visit(address);
    const panel = panelOf(page);
    await panel.getByText("No check is violated").waitFor();
    await openYaml(page);
    await page.getByText("so it is hidden until you find it").waitFor();
    expect(await page.locator("body").textContent()).not.toMatch(/ack-before-sync|Known bad/);

    await openTab(page, "Lesson");
    await losePower(page);
    await panel.getByText("This run violates strict-serializable").waitFor();
    await panel.getByLabel("A commit is acknowledged before it is on disk.").check();
    await panel.getByRole("button", { name: "Answer" }).click();
    await panel.getByText(/^Correct: /).waitFor();
    expect(await panel.textContent()).toContain("fsync");
    expect(await axeFindings(panel)).toEqual([]);
    await screenshot(page, "find-the-bug");
    await openYaml(page);
    await page.locator(".cm-content").getByText("ack-before-sync").waitFor();
    await openTab(page, "Lesson");
    await waitForUrlState(page, "the tab", ({ position }) =>
      JSON.stringify(position.view).includes('"workspace":"lesson"'),
    );

    await page.reload();
    await until("it stays found", async () => (await panel.getByText(/^Correct: /).count()) > 0);
    await panel.getByRole("link", { name: "All exercises" }).click();
    await page.getByRole("link", { name: "Transactions 1 (found)" }).waitFor();
    expect(await axeFindings(page.locator(".exercises"))).toEqual([]);
    expect(problems).toEqual([]);
  },
);

/** Crashes n1 after its response to the client but before its fsync completes, then restarts it. */
async function losePower(page: Page): Promise<void> {
  await waitForRun(page);
  const first = await waitForFingerprint(page);
  const node = page.locator(".node").filter({ hasText: "n1" });
  await scrubTo(page, 0.12);
  await openFaults(node);
  await page.getByRole("menuitem", { name: "Crash" }).click();
  const crashed = await waitForFingerprint(page, first);
  await scrubTo(page, 0.3);
  await openFaults(node);
  await page.getByRole("menuitem", { name: "Restart" }).click();
  await waitForFingerprint(page, crashed);
}
