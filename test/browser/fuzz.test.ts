import { expect } from "vitest";
import { axeFindings, browserTest, screenshot } from "./browser.ts";
import { clickWhenPresent, clickIfPresent, waitForRun, openInspector } from "./run-page-steps.ts";

browserTest("fuzzing finds a bug and opens the run at the violation", async ({ visit }) => {
  const { page, problems } = await visit(
    "#/fuzz/consensus/leader-partition?set=cluster.options.bug=skip-log-check",
  );
  const open = page.getByRole("button", { name: /^Open at/ }).first();
  await open.waitFor();
  await clickIfPresent(page, "Cancel");
  expect(await axeFindings(page)).toEqual([]);
  await screenshot(page, "failures");
  await open.click();
  await waitForRun(page);
  await openInspector(page, "Results");
  await page.getByText("invalid, as expected").first().waitFor();
  await page.goBack();
  // The result is cached, so the search does not run again.
  await page.getByRole("button", { name: "Try another seed" }).click();
  await clickWhenPresent(page, "Cancel");
  expect(problems).toEqual([]);
});
