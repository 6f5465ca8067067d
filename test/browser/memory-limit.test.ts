import { expect } from "vitest";
import { browserTest } from "./browser.ts";
import { inspector, openInspector } from "./run-page-steps.ts";
import { scenarioUrl } from "./scenario-url.ts";

const SOURCE = `lightcone: 2
title: An unbounded queue
services: { api: { serviceTime: 1s } }
clients: { users: { calls: api, rate: 20000/s, policy: { timeout: 10ms } } }
run: { until: 1000s, limits: { memory: 10MB } }
`;

browserTest("shows the partial results of a run that exceeds its memory limit", async ({ visit }) => {
  const { page, problems } = await visit(await scenarioUrl("queue.yaml", SOURCE));
  await openInspector(page, "Results");
  await page.getByText("The run stopped: it exceeded its limit of 10 MB of memory.").waitFor();
  await expect.poll(() => inspector(page).innerText()).toMatch(/Stopped early.*[\d,]+ failed or timed out/s);
  expect(problems).toEqual([]);
});
