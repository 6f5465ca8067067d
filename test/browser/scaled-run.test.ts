import { expect } from "vitest";
import { EXPERIMENT_TOOLS } from "../../src/ui/shared/catalog/tools.ts";
import { axeFindings, browserTest } from "./browser.ts";
import { waitForRun } from "./run-page-steps.ts";
import { scenarioUrl } from "./scenario-url.ts";

const fleet = (replicas: number, rate: string, run: string): string => `lightcone: 2
title: A fleet
services: { shop: { replicas: ${replicas}, concurrency: 4, serviceTime: exponential(100ms) } }
clients: { people: { calls: shop, rate: ${rate}, target: random, mix: { read: 1 } } }
run: ${run}
`;

browserTest("a large run warns at its start, and leads to a scaled run", async ({ visit }) => {
  const text = fleet(1_000, "10000/s", "{ until: 40s, limits: { memory: 150MB } }");
  const { page, problems } = await visit(await scenarioUrl("fleet.yaml", text));
  await page.getByText(/^Warning: The run will stop early: a history of about 400,000/).waitFor();
  await page.getByText("A full-size run is slow: it simulates about 400,000 requests.").waitFor();
  await page.getByRole("button", { name: "Run scaled" }).click();
  await page.getByRole("heading", { name: /^Estimated .*goodput .*±/ }).waitFor();
  await page.getByText("1/200 (shop: 5 of 1,000) and 1/66.7 (shop: 15 of 1,000)").waitFor();
  expect(await page.locator(".notice").count()).toBe(0);
  expect(problems).toEqual([]);
});

browserTest("confirms a scaled run at full size, and says why a scale is refused", async ({ visit }) => {
  const { page, problems } = await visit(
    await scenarioUrl("fleet.yaml", fleet(50, "500/s", "{ until: 5s }")),
  );
  await waitForRun(page);
  await page.keyboard.press("Control+k");
  await page.getByRole("combobox", { name: "Search" }).fill("estimate this scenario");
  await page.getByRole("option", { name: /^Scaled run: estimate/ }).click();
  const run = page.getByRole("complementary").getByRole("button", { name: "Run", exact: true });
  await page.getByLabel("Confirm at full size").check();
  await run.click();
  await page.getByText("Confirmed: a full-size run lies within the errors.").waitFor();
  await page.getByRole("columnheader", { name: "Full-size run" }).waitFor();
  expect(await axeFindings(page)).toEqual([]);
  await page.getByLabel("Scale", { exact: true }).fill("1/50");
  await run.click();
  await page.getByText(/shop would have fewer than 3 replicas/).waitFor();
  expect(problems).toEqual([]);
});

browserTest("draws many closed-loop users as one group with a request rate", async ({ visit }) => {
  const text = fleet(2, "1/s", "{ until: 2s }").replace(
    "rate: 1/s",
    "count: 20000, thinkTime: exponential(1000s)",
  );
  const { page, problems } = await visit(await scenarioUrl("users.yaml", text, 2_000_000));
  await waitForRun(page);
  await page.locator('[data-call="people shop"]', { hasText: "req/s" }).waitFor({ state: "attached" });
  expect(problems).toEqual([]);
});

browserTest("the example of the Analyze page has a result", async ({ visit }) => {
  const { page, problems } = await visit(
    EXPERIMENT_TOOLS.find(({ title }) => title === "Scaled run")!.example,
  );
  await page.getByRole("heading", { name: /^Estimated .*goodput .*±/ }).waitFor();
  expect(problems).toEqual([]);
});
