import { expect } from "vitest";
import { browserTest } from "./browser.ts";
import { scenarioUrl } from "./scenario-url.ts";
import { waitForRun } from "./run-page-steps.ts";

const SOURCE = `lightcone: 2
title: Without effect
services: { s: { warmUp: { duration: 1s } } }
clients: { p: { calls: s, rate: 20/s } }
faults: [{ at: 500ms, heal: all }]
run: { until: 1s }
`;

browserTest("shows a notice for settings and faults that have no effect", async ({ visit }) => {
  const { page, problems } = await visit(await scenarioUrl("a.yaml", SOURCE));
  await waitForRun(page);
  // The warning about the setting can appear before the run has ended.
  const text = await page.locator(".notice", { hasText: "heal all" }).innerText();
  expect(text).toContain("services.s.warmUp has no effect");
  expect(text).toContain('"heal all" at 500ms had no effect');
  expect(problems).toEqual([]);
});

browserTest("shortens the warnings on a phone", async ({ visit }) => {
  const { page } = await visit(await scenarioUrl("a.yaml", SOURCE), {
    viewport: { width: 390, height: 844 },
  });
  const more = page.getByRole("button", { name: "Show all 2" });
  await more.waitFor();
  expect(await page.locator(".notice").innerText()).not.toContain("heal all");
  await more.click();
  await page.locator(".notice", { hasText: "heal all" }).waitFor();
});
