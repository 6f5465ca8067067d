import { expect } from "vitest";
import { axeFindings, browserTest } from "./browser.ts";
import { goToStep } from "./lesson-steps.ts";
import { clock, waitForRun, predict, timeline, until, withPlaybackOptions } from "./run-page-steps.ts";

browserTest(
  "narrates the run during playback, and accepts remote keys after the speed is set",
  async ({ visit }) => {
    const { page, problems } = await visit("#/run/consensus/leader-partition?select=n1&at=1.9s");
    await waitForRun(page);
    await predict(page);
    await withPlaybackOptions(page, async (options) => {
      await options.getByRole("slider", { name: "Speed" }).fill("0");
      await page.keyboard.press("PageDown");
    });
    await until("it goes to the partition", async () => (await clock(page)) === 2);
    await timeline(page).focus();
    await page.keyboard.press("l");
    const story = page.getByRole("log", { name: "Story of the run" });
    await until("n4's election is narrated", async () => /n4 leads/.test((await story.textContent()) ?? ""));
    await page.keyboard.press("k");
    expect(problems).toEqual([]);
  },
);

browserTest(
  "shows replicated text in the topology view, and turns the lesson's suggested settings into buttons",
  async ({ visit }) => {
    const { page, problems } = await visit("#/lesson/replication/text-merge?step=watch&at=1.95s");
    await waitForRun(page);
    const stage = page.locator(".topology-drawing");
    await until("each side has its own text", async () => {
      const words = (await stage.textContent()) ?? "";
      return words.includes("Hello my dear!") && words.includes("Hello old");
    });
    await goToStep(page, "Try");
    const state = page
      .getByRole("complementary", { name: "Lesson" })
      .getByRole("button", { name: "state", exact: true });
    await state.click();
    await until("the run has it", async () => (await state.getAttribute("aria-pressed")) === "true");
    expect(await axeFindings(page.getByRole("complementary", { name: "Lesson" }))).toEqual([]);
    expect(problems).toEqual([]);
  },
);

browserTest("shows clients and replicas at the same instant during playback", async ({ visit }) => {
  const { page } = await visit("#/lesson/replication/quorum-too-small?step=watch&at=1.5s");
  await waitForRun(page);
  await page.getByRole("button", { name: "Play", exact: true }).click();
  const frames = await page.evaluate(async () => {
    const found: { written: string; values: string[] }[] = [];
    const texts = (selector: string) =>
      Array.from(document.querySelectorAll(selector), (one) => one.textContent);
    for (let frame = 0; frame < 300; frame++) {
      await new Promise(requestAnimationFrame);
      const written = /Writes x = (\d+) acknowledged/.exec(texts(".caller text").join(" "))?.[1];
      if (written !== undefined) found.push({ written, values: texts(".replica text") });
    }
    return found;
  });
  expect(new Set(frames.map(({ written }) => written)).size).toBeGreaterThan(1);
  // A replica stores a write before the client learns of it.
  const holds = (values: string[], written: string) =>
    values.some((text) => text.split(" ").at(-1) === written);
  expect(frames.filter(({ written, values }) => !holds(values, written))).toEqual([]);
});

browserTest("names both faults that share a time span in a figure", async ({ visit }) => {
  const { page } = await visit("#/lesson/consensus/lease-read?step=explain");
  await page
    .locator(".plot-faults text", { hasText: /slow; Partition/ })
    .first()
    .waitFor();
});
