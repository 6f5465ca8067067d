import { expect } from "vitest";
import { axeFindings, browserTest } from "./browser.ts";
import { toMyWork, until } from "./run-page-steps.ts";

browserTest("a concept page draws both runs and opens the selected one", async ({ visit }) => {
  const { page, problems } = await visit("#/learn/queues-and-streams");
  await page.getByRole("heading", { level: 1, name: "Queues and streams" }).waitFor();
  const drawing = page.locator(".concept-drawing");
  await drawing
    .getByText(/With a delivery limit/)
    .first()
    .waitFor();
  await drawing.getByRole("progressbar").waitFor({ state: "detached" });
  expect(await axeFindings(page)).toEqual([]);
  await page.getByRole("button", { name: "With a delivery limit" }).click();
  await page.getByText("After five deliveries, the message is set aside.").waitFor();
  await page.getByRole("link", { name: "Open this run" }).click();
  await page.waitForURL(/#\/run\/messages\/poison-message\?.*set=maxDeliveries%3D5/);
  expect(problems).toEqual([]);
});

browserTest("the contents list scrolls to a section, and a term leads to its concept", async ({ visit }) => {
  const { page, problems } = await visit("#/learn/circuit-breakers");
  await page.getByRole("button", { name: "Metrics to watch" }).click();
  await page.locator("#metrics-to-watch:focus").waitFor();
  await page.getByRole("button", { name: "Goodput", exact: true }).click();
  await page.getByRole("dialog").getByRole("link", { name: "Backpressure" }).click();
  await page.getByRole("heading", { level: 1, name: "Backpressure" }).waitFor();
  expect(await page.evaluate(() => scrollY)).toBe(0);
  expect(problems).toEqual([]);
});

browserTest("a concept is added to a new system, and then to that draft", async ({ openPage }) => {
  const { page, problems } = await openPage("#/learn/caching");
  const chooser = page.getByRole("combobox", { name: "Add to my system" });
  await chooser.selectOption("#/new/single-service");
  await page.locator('[data-group="cache"]').first().waitFor();
  await until("the URL has the edit", async () => page.url().includes("#/x/"));
  await toMyWork(page);
  await page.evaluate(() => void (location.hash = "#/learn/circuit-breakers"));
  await chooser.locator("option", { hasText: "(draft)" }).waitFor({ state: "attached" });
  await chooser.selectOption({ index: 1 });
  await page.getByText(/^Choose Apply next to “Circuit breaker”/).waitFor();
  await page.getByRole("button", { name: "Apply: Circuit breaker" }).waitFor();
  await page.evaluate(() => void (location.hash = "#/learn/cap-theorem"));
  await page.locator(".concept-drawing svg").first().waitFor();
  expect(await chooser.count()).toBe(0);
  expect(problems).toEqual([]);
});

browserTest("an unknown concept is reported", async ({ visit }) => {
  const { page } = await visit("#/learn/astrology");
  await page.getByText('There is no concept "astrology"').waitFor();
});
