import { expect } from "vitest";
import { browserTest } from "./browser.ts";
import { waitForRun } from "./run-page-steps.ts";
import { scenarioUrl } from "./scenario-url.ts";

browserTest("zooms the call graph, fits it again, and expands a group in place", async ({ visit }) => {
  const { page, problems } = await visit("#/run/overload/metastable-failure");
  const name = page.locator(".group-name", { hasText: "orders" });
  const width = async (): Promise<number> => Math.round((await name.boundingBox())!.width);
  const fitted = await width();
  await expect
    .poll(async () => {
      await page.getByRole("button", { name: "Zoom the topology in" }).click();
      return width();
    })
    .toBeGreaterThan(fitted * 1.4);
  await page.getByRole("button", { name: "Fit the topology" }).click();
  await expect.poll(width).toBe(fitted);
  await page.getByRole("button", { name: "Show nodes of store" }).press("Enter");
  await expect.poll(() => page.locator(".topology .node").count()).toBe(5);
  expect(await name.count()).toBe(1);
  expect(problems).toEqual([]);
});

browserTest("previews where a new component goes", async ({ visit }) => {
  const { page, problems } = await visit("#/new/microservices");
  await page
    .locator(".pieces")
    .getByRole("button", { name: /^Cache/ })
    .hover();
  await page.locator('.call-group.new[data-group="cache"]').waitFor();
  await page.mouse.move(0, 0);
  await page.locator(".call-group.new").waitFor({ state: "detached" });
  expect(problems).toEqual([]);
});

browserTest("shows the same rates in the topology and in the charts", async ({ visit }) => {
  const source = `lightcone: 2
title: Rates
services: { api: { serviceTime: 5ms } }
clients: { users: { calls: api, rate: 40/s } }
run: { until: 20s }
`;
  const { page, problems } = await visit(await scenarioUrl("rates.yaml", source, 7_300_000));
  await waitForRun(page);
  const chart = page.getByRole("slider", { name: "Load and goodput over time" });
  await expect.poll(() => chart.getAttribute("aria-valuetext")).toMatch(/^7 s/);
  const [, offered, goodput] = /Offered load (\d+).*Goodput (\d+)/.exec(
    (await chart.getAttribute("aria-valuetext"))!,
  )!;
  await page.locator(".call > text").getByText(`${offered} req/s`, { exact: true }).waitFor();
  await page.locator(".call-drawing").getByText(`Goodput ${goodput}/s`, { exact: true }).waitFor();
  expect(problems).toEqual([]);
});
