import { expect } from "vitest";
import { axeFindings, browserTest, screenshot } from "./browser.ts";
import { computed, opened, pageTool, predict } from "./lab-steps.ts";

const LEASE_READ = "#/run/consensus/lease-read";
const RESULT = "Result: Not linearizable (expected)";

browserTest(
  "the header states the result in words after the prediction, also when projected",
  async ({ visit }) => {
    const { page, problems } = await visit(LEASE_READ);
    await opened(page);
    await computed(page);
    const result = page.locator(".head .run-result");
    expect(await result.count()).toBe(0);
    await predict(page);
    await page.getByRole("button", { name: RESULT }).waitFor();
    await screenshot(page, "result");
    await pageTool(page, "Projector");
    await page.locator(".head span.run-result").waitFor();
    expect(await result.textContent()).toBe(RESULT);
    await page.getByRole("button", { name: "Projector" }).click();
    expect(problems).toEqual([]);
  },
);

browserTest("a phone shows the whole result", async ({ openPage }) => {
  const { page, problems } = await openPage(LEASE_READ, { viewport: { width: 390, height: 844 } });
  await opened(page);
  await page.getByRole("tab", { name: "Verdicts" }).click();
  await page.getByRole("button", { name: "Show them now" }).click();
  const words = page.locator(".head .run-result .verdict > span");
  await words.waitFor();
  expect(await words.evaluate((element) => element.scrollWidth <= element.clientWidth)).toBe(true);
  expect(await axeFindings(page.locator(".head"))).toEqual([]);
  expect(problems).toEqual([]);
});

browserTest("a handout states the result only with its answers", async ({ visit }) => {
  const { page, problems } = await visit("#/handout/consensus/lease-read");
  const answers = page.getByRole("checkbox", { name: "With answers" });
  await answers.check();
  expect(await page.locator(".sheet-result").textContent()).toBe(RESULT);
  await answers.uncheck();
  await page.locator(".sheet-result").waitFor({ state: "detached" });
  expect(problems).toEqual([]);
});
