import { readFileSync } from "node:fs";
import type { Page } from "playwright-core";
import { expect } from "vitest";
import { createRun, parseScenario, type Run } from "../../src/scenario/index.ts";
import { isThorough } from "../thorough.ts";
import { axeFindings, browserTest, screenshot, thoroughTest } from "./browser.ts";
import {
  escape,
  clock,
  inspector,
  isFocused,
  landing,
  waitForRun,
  predict,
  until,
} from "./run-page-steps.ts";

const FILE = "scenarios/consensus/leader-partition.yaml";
const calm = { reducedMotion: "reduce" } as const;

function runInNode(): Run {
  const scenario = parseScenario(readFileSync(FILE, "utf8"), FILE);
  if (!scenario.ok) throw new Error("the scenario is not valid");
  const run = createRun(scenario.value, { trace: "full" });
  while (run.advance() === "running");
  return run;
}

/** Opens the standard scenario and moves the playhead to its end. */
async function whole(page: Page): Promise<void> {
  await waitForRun(page);
  await predict(page);
  await page.locator(".space-time-plot").focus();
  await page.keyboard.press("End");
  await until("the end is reached", async () => (await clock(page)) === 10);
}

/** Returns the time span that the diagram shows, in microseconds. */
async function shownUs(page: Page): Promise<number> {
  const text = (await page.locator(".view-tools > span").first().textContent()) ?? "";
  const [, value, unit] = /^([\d.]+) (min|s|ms|µs) shown$/.exec(text) ?? [];
  return Number(value) * { min: 60e6, s: 1e6, ms: 1e3, µs: 1 }[unit as "s"];
}

/** Returns the plot area within the canvas, for the desktop layout. */
async function plot(page: Page): Promise<{ left: number; width: number; top: number; middle: number }> {
  const box = (await page.locator(".space-time canvas").boundingBox())!;
  return { left: box.x + 44, width: box.width - 44 - 128, top: box.y + 26, middle: box.y + box.height / 2 };
}

/** Opens the filter bar if necessary. It stays open from one run to the next. */
async function openFilters(page: Page): Promise<void> {
  const isOpen = (await page.locator(".filter-search").count()) > 0;
  if (!isOpen) await page.getByRole("button", { name: "Filter" }).press("Enter");
  await page.locator(".filter-search").waitFor();
}

/** Returns the accessible description of an element. */
const description = (element: Element): string =>
  document.getElementById(element.getAttribute("aria-describedby") ?? "")?.textContent ?? "";

/** Returns the axe violations for the diagram and its controls. */
const findings = (page: Page): Promise<string[]> =>
  axeFindings(page.locator("main")).then((all) =>
    all.filter((one) => /filter|space-time|cone|view-tools/.test(one)),
  );

const isFollowing = (page: Page): Promise<boolean> =>
  page
    .getByRole("button", { name: "Follow", exact: true })
    .getAttribute("aria-pressed")
    .then((pressed) => pressed === "true");

browserTest(
  "zooms with the wheel, the keyboard and a selected area, and returns to following the playhead",
  async ({ visit }) => {
    const { page, problems } = await visit(landing);
    await whole(page);
    const defaultUs = await shownUs(page);
    expect(await isFollowing(page)).toBe(true);
    await page.keyboard.press("f");
    await until("all is shown", async () => (await shownUs(page)) === 10e6);
    expect(await page.locator(".space-time-plot").evaluate(description)).toBe(
      `It shows 7 nodes from 0.000 to 10.000 s: ${runInNode().cluster.kernel.trace.length.toLocaleString("en-US")} played events.`,
    );
    expect(await isFollowing(page)).toBe(false);
    const { left, width, middle } = await plot(page);

    await page.keyboard.down("Shift");
    await page.mouse.move(left + width * 0.2, middle);
    await page.mouse.down();
    await page.mouse.move(left + width * 0.3, middle, { steps: 4 });
    await page.locator(".space-time-area").waitFor();
    await page.mouse.move(left + width * 0.4, middle, { steps: 4 });
    await page.mouse.up();
    await page.keyboard.up("Shift");
    await until("a fifth is shown", async () => Math.abs((await shownUs(page)) - 2e6) < 3e4);

    await page.mouse.wheel(0, -240);
    await until("the wheel halves it", async () => Math.abs((await shownUs(page)) - 1e6) < 2e4);
    await page.keyboard.press("s");
    await until("S shows more", async () => (await shownUs(page)) > 1.4e6);
    await page.keyboard.press("0");
    await until(
      "following again",
      async () => (await isFollowing(page)) && (await shownUs(page)) === defaultUs,
    );
    expect(problems).toEqual([]);
  },
);

thoroughTest("zooming in stops at microsecond resolution", async ({ visit }) => {
  const { page } = await visit(landing);
  await whole(page);
  const { left, width, middle } = await plot(page);
  await page.mouse.move(left + width / 2, middle);
  // Browsers report a touchpad pinch as a wheel event with Ctrl.
  await page.keyboard.down("Control");
  for (let turn = 0; turn < 30; turn++) await page.mouse.wheel(0, -60);
  await page.keyboard.up("Control");
  await until("ten microseconds are shown", async () => (await shownUs(page)) === 10);
  await screenshot(page, "diagram-microseconds");
});

browserTest("when zoomed out, event counts under the pointer match the engine's trace", async ({ visit }) => {
  const { page } = await visit(landing);
  await whole(page);
  await page.keyboard.press("f");
  await until("all is shown", async () => (await shownUs(page)) === 10e6);
  const run = runInNode();
  const { trace } = run.cluster.kernel;
  const { left, width, top, middle } = await plot(page);
  let looked = 0;
  for (const share of isThorough ? [0.1, 0.25, 0.45, 0.6, 0.9] : [0.45]) {
    for (let y = top; y < middle + 60; y += 17) {
      await page.mouse.move(left + width * share, y);
      const text = (await page.locator(".cone-event").textContent()) ?? "";
      const read = /^(n\d) from ([\d.]+) to ([\d.]+) s: ([\d,]+) events?/.exec(text);
      if (read === null) continue;
      const [, name, from, to, count] = read;
      const widthUs = 2 ** Math.round(Math.log2((Number(to) - Number(from)) * 1e6));
      const fromUs = Math.round((Number(from) * 1e6) / widthUs) * widthUs;
      const node = run.cluster.spec.nodes.findIndex((one) => one.name === name);
      let events = 0;
      for (let index = 0; index < trace.length; index++) {
        const isDropped = trace.kind(index) > 5;
        const isHere = trace.timeUs(index) >= fromUs && trace.timeUs(index) < fromUs + widthUs;
        if (isHere && trace.node(index) === node && !isDropped) events++;
      }
      expect([text, Number(count!.replace(",", ""))]).toEqual([text, events]);
      looked++;
    }
  }
  expect(looked).toBeGreaterThan(isThorough ? 5 : 0);
});

browserTest("search matches the events table and moves the playhead between matches", async ({ visit }) => {
  const { page, problems } = await visit(landing);
  await whole(page);
  await openFilters(page);
  const field = page.getByRole("searchbox", { name: "Find in the diagram" });
  await field.fill("n4 RequestVote");
  const found = page.locator(".filter-search output");
  await until("matches are counted", async () => /^\d+ found$/.test((await found.textContent()) ?? ""));
  const count = Number.parseInt((await found.textContent())!, 10);
  await page.getByRole("button", { name: "Previous", exact: true }).click();
  await until("the last match", async () => (await found.textContent()) === `${count} of ${count}`);
  const lastS = await clock(page);
  expect(lastS).toBeLessThan(10);
  await field.press("Shift+Enter");
  await until("the one before", async () => (await found.textContent()) === `${count - 1} of ${count}`);
  expect(await clock(page)).toBeLessThanOrEqual(lastS);
  await field.press("Enter");
  await until("the last one again", async () => (await clock(page)) === lastS);
  expect(await page.locator(".cone-event").textContent()).toContain("Selected");

  await field.fill("x 7 write");
  await until("an operation is found by its key", async () =>
    ((await found.textContent()) ?? "").startsWith("1 "),
  );
  await field.fill("nothing of the kind");
  await until("nothing", async () => (await found.textContent()) === "nothing found");

  await page.getByRole("tab", { name: "Events" }).click();
  await page.getByRole("searchbox", { name: "Find events" }).fill("n4 RequestVote");
  await page.getByText(`${count} events played`).waitFor();
  expect(problems).toEqual([]);
});

browserTest(
  "hides messages and nodes by keyboard, with no axe violations in the filter bar",
  async ({ visit }) => {
    for (const colorScheme of isThorough ? (["light", "dark"] as const) : (["light"] as const)) {
      const { page, problems } = await visit(landing, { colorScheme });
      await whole(page);
      const picture = (): Promise<string> =>
        page.locator(".space-time canvas").evaluate((canvas) => (canvas as HTMLCanvasElement).toDataURL());
      await openFilters(page);
      const messages = page.getByRole("button", { name: /^Messages/ });
      await messages.waitFor();
      const all = await picture();
      await messages.press("Enter");
      await page.getByRole("checkbox", { name: "AppendEntries", exact: true }).press("Space");
      await until("other lines are drawn", async () => (await picture()) !== all);
      expect(await findings(page)).toEqual([]);
      await page.getByRole("button", { name: "Show all" }).press("Enter");
      await until("all lines are drawn again", async () => (await picture()) === all);
      await escape(page);
      // Wait for focus to return to the button, because that would close the next menu.
      await until("the menu is closed", () => isFocused(messages));
      await page.getByRole("button", { name: /^Nodes/ }).press("Enter");
      await page.getByRole("checkbox", { name: "n2", exact: true }).press("Space");
      await page.getByRole("checkbox", { name: "n3 thin" }).press("Space");
      await escape(page);
      await page.getByRole("button", { name: /^Nodes.*1 hidden$/ }).waitFor();
      await screenshot(page, `diagram-filter-${colorScheme}`);
      await page.getByRole("button", { name: "Filter" }).press("Enter");
      await page.getByRole("button", { name: "Filter · 1" }).waitFor();
      expect(problems).toEqual([]);
    }
  },
);

browserTest("shows the selected event's Lamport and vector timestamps on request", async ({ visit }) => {
  const { page } = await visit(landing);
  await whole(page);
  await openFilters(page);
  await page.getByRole("searchbox", { name: "Find in the diagram" }).fill("n4 RequestVoteReply");
  await page.keyboard.press("Shift+Enter");
  const line = page.locator(".cone-event");
  await until("an event is selected", async () => ((await line.textContent()) ?? "").includes("Selected"));
  expect(await line.textContent()).not.toContain("Lamport");
  await page.getByRole("combobox", { name: "Timestamps" }).selectOption("vector");
  await until("both times", async () =>
    /Lamport \d+ · vector( \d+){7}.*n4 \d+/.test((await line.textContent()) ?? ""),
  );
  // The node for each vector component is named above the diagram and in the inspector.
  await page.getByText("counts of n1 n2 n3 n4 n5 c1 c2").waitFor();
  await inspector(page)
    .getByText(/Lamport time \d+; vector time n1 \d+, .*n4 \d+.*c2 \d+/)
    .waitFor();
  await screenshot(page, "diagram-vectors");
});

browserTest("on a phone, two fingers zoom and one finger pans", async ({ openPage }) => {
  const phone = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true, ...calm };
  const { page, problems } = await openPage(landing, phone);
  await waitForRun(page);
  await predict(page);
  await page.getByRole("tab", { name: "Space-time" }).click();
  await page.getByRole("button", { name: "Fit" }).click();
  const box = (await page.locator(".space-time canvas").boundingBox())!;
  const [x, y] = [box.x + box.width / 2, box.y + box.height / 2];
  const beforeUs = await shownUs(page);
  const touch = await page.context().newCDPSession(page);
  const fingers = (type: "touchStart" | "touchMove" | "touchEnd", ...xs: number[]): Promise<unknown> =>
    touch.send("Input.dispatchTouchEvent", { type, touchPoints: xs.map((at, id) => ({ x: at, y, id })) });
  await fingers("touchStart", x - 30, x + 30);
  await fingers("touchMove", x - 45, x + 45);
  await fingers("touchMove", x - 60, x + 60);
  await fingers("touchEnd");
  await until("half is shown", async () => Math.abs((await shownUs(page)) / beforeUs - 0.5) < 0.03);
  await fingers("touchStart", x);
  await fingers("touchMove", x + 40);
  await fingers("touchEnd");
  expect(await isFollowing(page)).toBe(false);
  await page.getByRole("button", { name: "Follow", exact: true }).click();
  await until("following again", () => isFollowing(page));
  expect(await findings(page)).toEqual([]);
  expect(problems).toEqual([]);
});
