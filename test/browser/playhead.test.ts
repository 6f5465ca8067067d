import type { Locator, Page } from "playwright-core";
import { expect } from "vitest";
import { axeFindings, browserTest } from "./browser.ts";
import { findLayoutProblems } from "./layout-rules.ts";
import {
  escape,
  clock,
  inspector,
  nodeButton,
  waitForRun,
  playSlowly,
  predict,
  scrubTo,
  waitForClock,
  timeline,
  until,
  landing,
  playedEvent,
  clickPlaybackOption,
  setSpeed,
} from "./run-page-steps.ts";

const button = (page: Page, name: string): Locator => page.getByRole("button", { name, exact: true });
const announced = (page: Page): Promise<string | null> => page.locator("output.announcer").textContent();
const searchField = (page: Page): Locator => page.getByRole("combobox", { name: "Search" });

browserTest("reverse playback stops at the start of the run", async ({ visit }) => {
  const { page, problems } = await visit(landing);
  await waitForRun(page);
  await predict(page);
  await scrubTo(page, 0.3);
  const from = await clock(page);
  await playSlowly(page);
  await clickPlaybackOption(page, "Play backwards");
  await until("it is earlier", async () => (await clock(page)) < from);
  await button(page, "Pause").click();
  const at = await clock(page);
  await page.waitForTimeout(200);
  expect(await clock(page)).toBe(at);
  await until("n4 leads", async () =>
    ((await nodeButton(page, "n4").getAttribute("aria-label")) ?? "").includes("leader"),
  );

  // At 1000× speed, playback reaches the start quickly.
  await setSpeed(page, 3);
  expect(await page.locator(".speed-now").textContent()).toBe("1000×");
  await timeline(page).focus();
  await page.keyboard.press("j");
  await until("it is at the start", async () => (await clock(page)) === 0);
  await until("it stopped", () => button(page, "Play").isVisible());
  expect(await playedEvent(page)).toBe(-1);
  expect(problems).toEqual([]);
});

browserTest("plays no faster than the displayed speed of 1/1000×", async ({ visit }) => {
  const { page } = await visit(landing);
  await waitForRun(page);
  await scrubTo(page, 0.1);
  await playSlowly(page);
  expect(await page.locator(".speed-now").textContent()).toBe("1/1000×");
  const from = await clock(page);
  const startMs = performance.now();
  await button(page, "Play").click();
  await until("it plays", async () => (await clock(page)) > from);
  await button(page, "Pause").click();
  const elapsedS = (performance.now() - startMs) / 1_000;
  // Allow for the clock's resolution of one microsecond.
  expect((await clock(page)) - from).toBeLessThan(elapsedS / 1_000 + 0.000_002);
});

browserTest("steps to and stops at the selected kinds of key events", async ({ visit }) => {
  const { page, problems } = await visit(landing);
  await waitForRun(page);
  await predict(page);
  await scrubTo(page, 0.19);
  await clickPlaybackOption(page, "To the next key event");
  await until("it is said", async () => /partition/.test((await announced(page)) ?? ""));
  await waitForClock(page, 2);
  await page.getByRole("button", { name: /and playback options$/ }).click();
  for (const kind of ["another role changes", "an entry is committed", "an operation is completed"])
    await page.getByRole("checkbox", { name: kind }).uncheck();
  await page.getByRole("checkbox", { name: "stop at each of them" }).check();
  await escape(page);
  await timeline(page).focus();
  await page.keyboard.press("PageDown");
  await until("n4 leads", async () => /n4 leads/.test((await announced(page)) ?? ""));
  const elected = await clock(page);
  await page.keyboard.press("PageUp");
  await waitForClock(page, 2);
  await setSpeed(page, -1);
  await timeline(page).focus();
  await page.keyboard.press("l");
  await until(
    "it stops there",
    async () => (await button(page, "Play").count()) === 1 && (await clock(page)) > 2,
  );
  await waitForClock(page, elected);
  expect(problems).toEqual([]);
});

browserTest("a key event's label seeks to it on click and scrubs on drag", async ({ visit }) => {
  const { page, problems } = await visit(landing);
  await waitForRun(page);
  await predict(page);
  await scrubTo(page, 0.9);
  const words = page.locator(".key-event-mark").filter({ hasText: "n4 leads" }).locator("text");
  const box = (await words.boundingBox())!;
  const [x, y] = [box.x + box.width - 6, box.y + box.height / 2];
  await page.mouse.click(x, y);
  const startTime = await clock(page);
  await page.mouse.move(x, y);
  await page.mouse.down();
  await page.mouse.move(x + 200, y, { steps: 4 });
  await until("it was taken along", async () => (await clock(page)) > startTime + 1);
  await page.mouse.up();
  expect(await clock(page)).toBeGreaterThan(startTime + 1);
  expect(problems).toEqual([]);
});

browserTest(
  "Ctrl+K finds and opens events, times, nodes, operations, views and scenarios",
  async ({ visit }) => {
    const { page, problems } = await visit(landing);
    await waitForRun(page);
    await predict(page);
    await scrubTo(page, 0.4);
    const find = async (text: string): Promise<void> => {
      await page.keyboard.press("Control+k");
      // The placeholder changes once the run's commands have loaded.
      await page.getByPlaceholder(/commands, nodes/).fill(text);
      await page.getByRole("option").first().waitFor();
      await page.keyboard.press("Enter");
      await page.getByRole("dialog").waitFor({ state: "detached" });
    };
    await find("n4 leads");
    await until("the playhead is at the event", async () => Math.abs((await clock(page)) - 2.133) < 0.001);
    await inspector(page)
      .getByRole("heading", { name: /^Event / })
      .waitFor();
    await find("2.1s");
    await waitForClock(page, 2.1);
    await find("#100");
    await inspector(page)
      .getByRole("heading", { name: /^Event 100/ })
      .waitFor();
    await find("n3 node");
    await until(
      "the node is selected",
      async () => (await nodeButton(page, "n3").getAttribute("aria-pressed")) === "true",
    );
    await find("write x 5");
    await inspector(page)
      .getByRole("heading", { name: /^write x 5/ })
      .waitFor();
    await find("charts");
    await page.locator(".charts .plot").first().waitFor();
    await page.keyboard.press("Control+k");
    await searchField(page).fill("zzzzz");
    await page.getByText("No results.").waitFor();
    await escape(page);
    await find("split vote lesson");
    await until("the other scenario is open", async () =>
      /split/i.test((await page.getByRole("heading", { level: 1 }).textContent()) ?? ""),
    );
    expect(problems).toEqual([]);
  },
);

browserTest("M adds a bookmark that can be named, revisited and deleted", async ({ visit }) => {
  const { page, problems } = await visit(landing);
  await waitForRun(page);
  await scrubTo(page, 0.35);
  await timeline(page).focus();
  await page.keyboard.press("m");
  const marks = page.getByRole("region", { name: "Bookmarks" });
  const name = marks.getByRole("textbox");
  await name.fill("my bookmark");
  const at = await clock(page);
  // Typing in a field must not trigger the shortcut.
  await name.press("m");
  expect(await marks.getByRole("listitem").count()).toBe(1);
  await scrubTo(page, 0.1);
  await marks.getByRole("button", { name: /go to my bookmark/ }).click();
  await waitForClock(page, at);
  await scrubTo(page, 0.1);
  await page.locator(".mark-flag").click();
  await waitForClock(page, at);
  await marks.getByRole("button", { name: "Delete my bookmark" }).click();
  expect(await page.locator(".mark-flag").count()).toBe(0);

  // With single-key shortcuts disabled, the key does nothing.
  await timeline(page).focus();
  await page.keyboard.press("?");
  await page.getByRole("checkbox", { name: /Enable single-key shortcuts/ }).uncheck();
  await escape(page);
  await timeline(page).focus();
  await page.keyboard.press("m");
  expect(await page.locator(".mark-flag").count()).toBe(0);
  expect(problems).toEqual([]);
});

browserTest(
  "a stale frame stays readable, and its note does not overlap the captions of a partition",
  async ({ openPage }) => {
    const { page } = await openPage(landing);
    await waitForRun(page);
    await predict(page);
    await scrubTo(page, 0.3);
    const caption = page.locator(".side-caption").first();
    await caption.waitFor();
    // Drop all further requests to the worker, so that the frame stays stale.
    await page.evaluate(() => void (Worker.prototype.postMessage = () => undefined));
    await scrubTo(page, 0.4);
    const note = page.locator(".topology-drawing > text", { hasText: "Updating…" });
    await note.waitFor();
    expect(await caption.isVisible()).toBe(true);
    const found = await page.evaluate(findLayoutProblems);
    expect(found.filter((problem) => problem.includes("Updating…"))).toEqual([]);
    await inspector(page).locator(".stale-note").waitFor();
    expect(await axeFindings(inspector(page), "colors")).toEqual([]);
  },
);
