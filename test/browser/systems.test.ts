import type { Page } from "playwright-core";
import { expect } from "vitest";
import { axeFindings, browserTest, screenshot, type OpenedPage, type Visit } from "./browser.ts";
import { documentAddress } from "./document-address.ts";
import { nodeButton, scrubTo, until } from "./lab-steps.ts";

/** A run of a Raft of three and a primary with its backup, each with clients of its own. */

const text = `lightcone: 2
title: A store and its backup
run: { until: 4s }
services:
  store: { program: raft, nodes: 3 }
  backup: { program: primary-backup, nodes: 2 }
clients:
  people: { calls: store, count: 2, rate: 50/s, keys: 2 }
  robots: { calls: backup, count: 2, rate: 50/s, keys: 2 }
faults:
  - { at: 1s, crash: store.leader, for: 800ms }
  - { at: 2s, partition: [[store, people], rest], for: 1s }
`;

async function openSystems(visit: Visit): Promise<OpenedPage> {
  const opened = await visit(await documentAddress("systems.yaml", text));
  await opened.page.getByRole("button", { name: "store: faults" }).waitFor();
  return opened;
}

/** Distances of marks from the left, by the beginning of their names. */
function placesOf(page: Page, group: string): Promise<number[]> {
  return page
    .locator(`.stage-drawing [role=button][aria-label^="${group}"]:not([aria-haspopup=menu])`)
    .evaluateAll((marks) => marks.map((mark) => mark.getBoundingClientRect().x));
}

browserTest(
  "systems stand apart with their clients, and a partition's wall between them",
  async ({ visit }) => {
    const { page, problems } = await openSystems(visit);
    await scrubTo(page, 0.6);
    const edge = page.locator(".wall-edge");
    await edge.waitFor();
    const wall = (await edge.boundingBox())!.x;
    for (const group of ["store", "people"]) {
      const places = await placesOf(page, group);
      expect(places.length, group).toBeGreaterThan(1);
      expect(Math.max(...places), group).toBeLessThan(wall);
    }
    for (const group of ["backup", "robots"])
      expect(Math.min(...(await placesOf(page, group))), group).toBeGreaterThan(wall);
    expect(await axeFindings(page.locator(".stage"))).toEqual([]);
    await screenshot(page, "systems");
    expect(problems).toEqual([]);
  },
);

browserTest("a system has faults of its own, and one node more", async ({ visit }) => {
  const { page, problems } = await openSystems(visit);
  await scrubTo(page, 0.4);
  await page.getByRole("button", { name: "store: faults" }).click();
  await page.getByRole("menuitem", { name: "Partition from backup" }).click();
  await page.locator(".wall-edge").waitFor();
  await page.getByRole("button", { name: "Edit cluster" }).click();
  await page.getByRole("button", { name: "Add: select a node" }).waitFor();
  await nodeButton(page, "store 1").click();
  await page.getByRole("button", { name: "Add to store" }).click();
  await until("store has four nodes", async () => (await nodeButton(page, "store 4").count()) === 1);
  expect(problems).toEqual([]);
});

browserTest("the map of consistency models says why several systems have none", async ({ visit }) => {
  const { page, problems } = await openSystems(visit);
  await page.getByRole("button", { name: "Models" }).click();
  await page.getByText("the clients of this run call several").waitFor();
  expect(problems).toEqual([]);
});
