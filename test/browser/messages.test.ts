import { expect } from "vitest";
import { axeFindings, browserTest, screenshot } from "./browser.ts";
import { clock, waitForFingerprint, inspector, waitForRun } from "./run-page-steps.ts";

browserTest("traces a message from its client to every node that processed it", async ({ visit }) => {
  const { page, problems } = await visit("#/run/messages/duplicate-delivery?at=7.2s");
  await waitForRun(page);
  await waitForFingerprint(page);
  await page
    .locator(".call-drawing")
    .getByRole("button", { name: /^payments, .*(queued|empty)/ })
    .waitFor();
  await page.getByRole("tab", { name: "History" }).click();
  await page.getByRole("searchbox", { name: "Find operations" }).fill("write k2 197");
  await page.getByRole("table", { name: "History" }).getByRole("button", { name: "write k2 197" }).click();
  const hops = inspector(page).getByRole("list", { name: "Downstream processing" }).getByRole("button");
  await hops.nth(3).waitFor();
  const ways = (await hops.allInnerTexts()).map((text) => /\w+ → \w+/.exec(text)?.[0]);
  expect(ways).toEqual([
    "payments1 → workers1",
    "payments1 → workers2",
    "workers2 → bank1",
    "workers1 → bank1",
  ]);
  await hops.nth(3).click();
  expect(await clock(page)).toBeGreaterThan(7);
  // The list stays open so that another hop can be selected.
  expect(await hops.nth(3).getAttribute("aria-current")).toBe("true");
  await inspector(page).getByText("Request history of k2").click();
  await inspector(page).getByRole("list", { name: "Requests for k2" }).getByRole("button").first().waitFor();
  expect(await axeFindings(inspector(page))).toEqual([]);
  await screenshot(page, "messages");
  expect(problems).toEqual([]);
});
