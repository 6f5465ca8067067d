import { expect } from "vitest";
import { axeFindings, browserTest } from "./browser.ts";
import { waitForRun } from "./run-page-steps.ts";

browserTest("model checking opens its counterexample as a run, and keeps the result", async ({ visit }) => {
  const { page, problems } = await visit("#/model-check/transactions/two-phase-commit-blocking?run=true");
  const headline = page.getByRole("heading", { name: /is violated after/ });
  await headline.waitFor();
  expect(await axeFindings(page)).toEqual([]);
  await page.getByRole("button", { name: "Open as a run" }).click();
  await waitForRun(page);
  await page.getByRole("button", { name: "Back to the results" }).click();
  await headline.waitFor();
  await page.getByLabel("Max crashes").fill("0");
  await page.getByText("The result is for earlier values.").waitFor();
  await page.reload();
  expect(await page.getByLabel("Max crashes").inputValue()).toBe("0");
  expect(problems).toEqual([]);
});

browserTest("a rare-event search can be canceled, and opens a run with the event", async ({ visit }) => {
  const { page, problems } = await visit(
    "#/rare-event/overload/utilization-and-latency?precision=50&splits=100000&run=true",
  );
  await page.getByRole("button", { name: "Cancel" }).click();
  await page.getByRole("heading", { name: /^Canceled/ }).waitFor();
  await page.getByLabel("Splits per level").fill("30");
  await page.getByLabel("Threshold").fill("6");
  await page.getByRole("button", { name: "Run", exact: true }).last().click();
  const open = page.getByRole("button", { name: "Open a run with the event" });
  await open.waitFor();
  expect(await axeFindings(page)).toEqual([]);
  await open.click();
  await waitForRun(page);
  await page.getByText(/^A run in which queue-length of till reaches 6/).waitFor();
  expect(problems).toEqual([]);
});
