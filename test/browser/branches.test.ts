import { expect } from "vitest";
import type { Page } from "playwright-core";
import { browserTest, screenshot } from "./browser.ts";
import {
  waitForFrame,
  escape,
  waitForFingerprint,
  openFaults,
  clock,
  waitForRun,
  scrubTo,
  until,
} from "./run-page-steps.ts";

const scenario = "#/run/consensus/leader-partition?seed=7";

const rows = (page: Page): ReturnType<Page["locator"]> => page.locator(".branch-name:not(.shown)");

async function crash(page: Page, node: number): Promise<void> {
  await openFaults(page.locator(".node").nth(node));
  await page.getByRole("menuitem", { name: "Crash" }).click();
}

browserTest(
  "editing the past preserves the original run as a branch, which is restored at the same time with the same fingerprint",
  async ({ visit }) => {
    const { page, problems } = await visit(scenario);
    await waitForRun(page);
    const first = await waitForFingerprint(page);
    await scrubTo(page, 0.3);
    await crash(page, 1);
    const second = await waitForFingerprint(page, first);
    const at = await clock(page);
    const main = page.getByRole("button", { name: /^Show branch main/ });
    await main.click();
    expect(await waitForFingerprint(page, second)).toBe(first);
    expect(await clock(page)).toBe(at);
    await rows(page).first().click();
    expect(await waitForFingerprint(page, first)).toBe(second);
    expect(problems).toEqual([]);
  },
);

browserTest("lists branches with their fork time, and renames and deletes them", async ({ visit }) => {
  const { page, problems } = await visit(scenario);
  await waitForRun(page);
  const first = await waitForFingerprint(page);
  await scrubTo(page, 0.3);
  await crash(page, 1);
  await waitForFingerprint(page, first);
  await page.getByRole("button", { name: /list of branches/ }).click();
  const list = page.getByRole("dialog", { name: "Branches of this run" });
  await list.getByText("from 3.000 s").waitFor();
  await list.getByRole("button", { name: /^Rename crash/ }).click();
  await list.getByRole("textbox").fill("without n2");
  await page.keyboard.press("Enter");
  await list.getByRole("button", { name: "without n2", exact: true }).waitFor();
  await screenshot(page, "branches-list");
  await list.getByRole("button", { name: "Delete without n2" }).click();
  await until("main is shown", async () => (await waitForFingerprint(page)) === first);
  await until("it is gone", async () => (await rows(page).count()) === 0);
  expect(problems).toEqual([]);
});

browserTest("shows only a few branch rows and lists all branches in the dialog", async ({ visit }) => {
  const { page } = await visit(scenario);
  await waitForRun(page);
  const first = await waitForFingerprint(page);
  for (const share of [0.1, 0.2, 0.3, 0.4, 0.5]) {
    await scrubTo(page, share);
    await crash(page, 0);
    await waitForFingerprint(page, first);
    await page.getByRole("button", { name: /^Show branch main/ }).click();
    await until("main again", async () => (await waitForFingerprint(page)) === first);
  }
  expect(await rows(page).count()).toBeLessThanOrEqual(3);
  await rows(page).last().click();
  const list = page.getByRole("dialog", { name: "Branches of this run" });
  await until("all are listed", async () => (await list.getByRole("listitem").count()) === 6);
});

browserTest(
  "moves a fault marker by keyboard, edits, disables and deletes it, and undoes and redoes the steps",
  async ({ visit }) => {
    const { page, problems } = await visit(scenario);
    await waitForRun(page);
    const first = await waitForFingerprint(page);
    const partition = page.getByRole("button", { name: /^Fault partition/ });
    const prints = [first];
    const another = async (): Promise<void> => {
      prints.push(await waitForFingerprint(page, prints.at(-1)));
    };
    expect(await partition.getAttribute("aria-label")).toContain("at 2.000 seconds");
    await partition.focus();
    // Key presses in quick succession merge into one edit, so wait after each to keep the edits distinct.
    await page.keyboard.press("Shift+ArrowRight");
    await another();
    await page.keyboard.press("ArrowRight");
    await another();
    expect(await partition.getAttribute("aria-label")).toContain("at 2.011 seconds");
    expect(await partition.evaluate((element) => element === document.activeElement)).toBe(true);

    await page.keyboard.press("Enter");
    await page.getByRole("menuitem", { name: "Edit…" }).click();
    await page.getByLabel("at", { exact: true }).fill("soon");
    await page.getByRole("button", { name: "Apply" }).click();
    await page.getByRole("alert").getByText("not a duration").waitFor();
    await page.getByLabel("at", { exact: true }).fill("2.5s");
    await page.getByRole("button", { name: "Apply" }).click();
    await another();

    await partition.click();
    await page.getByRole("menuitem", { name: "Disable" }).click();
    await another();
    expect(await page.locator(".fault-disabled").count()).toBe(1);

    await partition.focus();
    await page.keyboard.press("Delete");
    await until("it is gone", async () => (await partition.count()) === 0);
    await waitForFingerprint(page);

    await page.keyboard.press("Control+z");
    await partition.waitFor();
    for (const print of prints.toReversed().slice(1)) {
      await page.keyboard.press("Control+z");
      await until(`undone to ${print}`, async () => (await waitForFingerprint(page)) === print);
    }
    await page.keyboard.press("Control+Shift+Z");
    await until("redone", async () => (await waitForFingerprint(page)) === prints[1]);
    expect(problems).toEqual([]);
  },
);

browserTest("shows the new time while a fault marker is dragged along the timeline", async ({ visit }) => {
  const { page } = await visit(scenario);
  await waitForRun(page);
  const first = await waitForFingerprint(page);
  const heal = page.getByRole("button", { name: /^Fault heal/ });
  const box = (await heal.boundingBox())!;
  await page.mouse.move(box.x + box.width / 2, box.y + 10);
  await page.mouse.down();
  await page.mouse.move(box.x + box.width / 2 - 110, box.y + 12, { steps: 4 });
  await waitForFrame(page);
  const shown = await page.locator(".fault-ghost output").textContent();
  await page.mouse.up();
  await waitForFingerprint(page, first);
  const seconds = /\d\.\d{3}/.exec(shown ?? "")![0];
  expect(Number(seconds)).toBeLessThan(5.5);
  await until("it is there", async () => (await heal.getAttribute("aria-label"))?.includes(seconds) === true);
});

browserTest("the menu of a fault links to other faults at the same time", async ({ visit }) => {
  const { page, problems } = await visit(scenario);
  await waitForRun(page);
  await scrubTo(page, 0.3);
  await crash(page, 1);
  await crash(page, 2);
  await page.getByRole("button", { name: /^Fault crash n3 at 3/ }).click();
  const menu = page.getByRole("menu");
  await menu.getByText("Also here").waitFor();
  await menu.getByRole("menuitem", { name: "crash n2 at 3.000 s" }).click();
  await menu.getByText("crash n2 at 3.000 s", { exact: true }).first().waitFor();
  await menu.getByRole("menuitem", { name: "crash n3 at 3.000 s" }).waitFor();
  await menu.getByRole("menuitem", { name: "Delete" }).click();
  await page.getByRole("button", { name: /^Fault crash n2 at 3/ }).waitFor({ state: "detached" });
  expect(await page.getByRole("button", { name: /^Fault crash n3 at 3/ }).count()).toBe(1);
  expect(problems).toEqual([]);
});

browserTest(
  "draws a partition across the topology view, and cancels drawing on Escape",
  async ({ visit }) => {
    const { page, problems } = await visit(scenario);
    await waitForRun(page);
    await waitForFingerprint(page);
    await scrubTo(page, 0.1);
    await page.getByRole("button", { name: "Inject fault" }).click();
    await page.getByRole("menuitem", { name: "Draw a partition" }).click();
    await page.getByText("Drag a line between the nodes").waitFor();
    await escape(page);
    expect(await page.locator(".partitioning").count()).toBe(0);

    const box = (await page.locator(".topology-drawing").boundingBox())!;
    await page.keyboard.down("Shift");
    await page.mouse.move(box.x + box.width / 2 - 30, box.y + 4);
    await page.mouse.down();
    await page.mouse.move(box.x + box.width / 2 + 30, box.y + box.height - 10, { steps: 6 });
    const sides = await page.locator(".partitioning text").textContent();
    expect(sides).toMatch(/^(\w+ )+\| \w+( \w+)*$/);
    await screenshot(page, "partition-drawn");
    expect(await page.evaluate(() => getSelection()?.toString() ?? "")).toBe("");
    await page.mouse.up();
    await page.keyboard.up("Shift");
    await page.getByRole("button", { name: `Fault partition ${sides} at 1.000 seconds, manual` }).waitFor();
    expect(problems).toEqual([]);
  },
);

/** Returns the center of a message that is not covered by a node. */
function messageInSight(page: Page): Promise<readonly [number, number] | undefined> {
  return page.evaluate(() => {
    const boxes = [...document.querySelectorAll(".topology .message:not(.dead) .glyph")].map((glyph) => ({
      glyph,
      box: glyph.getBoundingClientRect(),
    }));
    const middles = boxes.map(({ glyph, box }) => ({
      glyph,
      at: [box.x + box.width / 2, box.y + box.height / 2] as const,
    }));
    return middles.find(({ glyph, at }) => document.elementFromPoint(...at) === glyph)?.at;
  });
}

browserTest("drops and delays a message in flight", async ({ visit }) => {
  const { page, problems } = await visit(scenario);
  await waitForRun(page);
  const first = await waitForFingerprint(page);
  await scrubTo(page, 0.1);
  const step = page.getByRole("button", { name: "Step one event" });
  for (let at = await messageInSight(page); ; at = await messageInSight(page)) {
    if (at !== undefined) {
      await page.mouse.click(at[0], at[1]);
      await page.mouse.click(at[0], at[1]);
      break;
    }
    await step.click();
  }
  await page.getByRole("menuitem", { name: "Drop this message" }).click();
  const second = await waitForFingerprint(page, first);
  await page.getByRole("button", { name: /^Fault drop [A-Z]/ }).waitFor();
  await page.getByRole("button", { name: "Undo" }).click();
  await until("undone", async () => (await waitForFingerprint(page)) === first);

  await page.getByRole("button", { name: "Inject fault" }).click();
  await page.getByRole("menuitem", { name: "Messages in flight" }).press("ArrowRight");
  await page.getByRole("menuitem", { name: /sent / }).first().press("Enter");
  await page.getByRole("menuitem", { name: "Delay this message…" }).press("Enter");
  await page.getByRole("textbox", { name: "delay" }).fill("80ms");
  await page.getByRole("button", { name: "Inject", exact: true }).click();
  await page.getByRole("button", { name: /^Fault delay [A-Z]/ }).waitFor();
  expect(await waitForFingerprint(page, first)).not.toBe(second);
  expect(problems).toEqual([]);
});

browserTest("issues a manual operation from a client", async ({ visit }) => {
  const { page, problems } = await visit(scenario);
  await waitForRun(page);
  const first = await waitForFingerprint(page);
  await scrubTo(page, 0.1);
  await page.getByRole("button", { name: /^c1/ }).first().focus();
  await page.locator(".client-mark").first().press("Enter");
  await page.locator(".client-mark").first().press("Enter");
  await page.getByRole("menuitem", { name: "Issue an operation…" }).click();
  await page.getByLabel("value", { exact: true }).fill("77");
  await page.getByRole("button", { name: "Inject", exact: true }).click();
  await waitForFingerprint(page, first);
  await page.getByRole("button", { name: /^Manual operation: c1/ }).waitFor();
  await page.getByRole("button", { name: "Step one event" }).click();
  await page
    .locator(".topology-drawing")
    .getByText(/writes? x = 77/i)
    .waitFor();
  expect(problems).toEqual([]);
});

browserTest("creates a partition without drawing it", async ({ visit }) => {
  const { page, problems } = await visit(scenario);
  await waitForRun(page);
  await waitForFingerprint(page);
  await scrubTo(page, 0.1);
  await page.getByRole("button", { name: "Inject fault" }).click();
  await page.getByRole("menuitem", { name: "Partition by names…" }).click();
  const dialog = page.getByRole("dialog", { name: /^Partition at/ });
  await dialog.getByLabel("n2").uncheck();
  await dialog.getByLabel("n5").check();
  await dialog.getByText("n1 n5 | n2 n3 n4").waitFor();
  await dialog.getByRole("button", { name: "Inject" }).click();
  await page.getByRole("button", { name: /^Fault partition n1 n5 \| n2 n3 n4 at 1.000/ }).waitFor();
  expect(problems).toEqual([]);
});
