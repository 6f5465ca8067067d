import type { Page } from "playwright-core";
import { expect } from "vitest";
import { axeFindings, browserTest } from "./browser.ts";
import {
  chooseFiles,
  escape,
  inspector,
  nodeButton,
  waitForRun,
  openFaults,
  openShare,
  predict,
  scrubTo,
  playedEvent,
  openInspector,
  clickPlaybackOption,
} from "./run-page-steps.ts";

/** Tests of common, repeated interactions. Each test uses a single open page. */

const run = "#/run/consensus/first-election";

/** Returns the horizontal position and width of every element in the header. */
const headerBoxes = (page: Page): Promise<string[]> =>
  page.locator(".site-header, .site-header *, .workspace-bar, .workspace-bar *").evaluateAll((all) =>
    all.map((one) => {
      const { x, width } = one.getBoundingClientRect();
      return `${one.tagName} ${Math.round(x)} ${Math.round(width)}`;
    }),
  );

browserTest("opening and closing a dialog does not shift the header", async ({ visit }) => {
  const { page, problems } = await visit(run);
  await waitForRun(page);
  await page.locator(".workspace-bar .run-result").waitFor();
  const usual = await headerBoxes(page);
  const openers: Readonly<Record<string, () => Promise<unknown>>> = {
    share: () => openShare(page),
    help: () => page.locator(".timeline").press("?"),
    find: () => page.keyboard.press("Control+k"),
  };
  for (const [name, open] of Object.entries(openers)) {
    await open();
    await page.getByRole("dialog").waitFor();
    expect(await headerBoxes(page), `while ${name} is open`).toEqual(usual);
    await escape(page);
    await page.getByRole("dialog").waitFor({ state: "detached" });
    expect(await headerBoxes(page), `after ${name}`).toEqual(usual);
  }
  expect(problems).toEqual([]);
});

browserTest("a presenter's remote works after a click on any button", async ({ visit }) => {
  const { page, problems } = await visit(run);
  await waitForRun(page);
  const place = (): Promise<number> => playedEvent(page);
  const moves = async (key: string): Promise<boolean> => {
    const before = await place();
    await page.keyboard.press(key);
    return (await place()) !== before;
  };
  await clickPlaybackOption(page, "To the next key event");
  for (const key of ["PageDown", "PageUp", "End", "Home", "ArrowRight"])
    expect(await moves(key), key).toBe(true);
  await openInspector(page, "Selection");
  await nodeButton(page, "n2").click();
  expect(await moves("PageDown")).toBe(true);
  // Tabs consume the arrow keys, but not the keys that a remote sends.
  await page.getByRole("tab", { name: "Events" }).click();
  expect(await moves("ArrowRight")).toBe(false);
  expect(await moves("PageDown")).toBe(true);
  expect(problems).toEqual([]);
});

browserTest(
  "the first click on a node selects it, and the second opens its fault menu",
  async ({ visit }) => {
    const { page } = await visit(run);
    await waitForRun(page);
    await scrubTo(page, 0.3);
    const node = page.locator(".node").nth(2);
    await node.click();
    await inspector(page).getByRole("heading", { name: /^n3/ }).waitFor();
    expect(await page.getByRole("menu").count()).toBe(0);
    await openFaults(node);
  },
);

browserTest(
  "shows the state of a run after navigating away during playback and back",
  async ({ openPage }) => {
    const { page, problems } = await openPage(run);
    for (let visit = 0; visit < 2; visit++) {
      await waitForRun(page);
      await predict(page);
      await openInspector(page, "Selection");
      // The URL preserves the selection, and clicking the selected node would clear it.
      await nodeButton(page, `n${visit + 1}`).click();
      await inspector(page).getByText("Timers and clock").waitFor();
      const play = page.getByRole("button", { name: "Play", exact: true });
      if (await play.isVisible()) await play.click();
      await page.getByRole("link", { name: "Learn", exact: true }).first().click();
      await page.getByRole("heading", { name: "Concepts" }).waitFor();
      await page.goBack();
    }
    expect(problems).toEqual([]);
  },
);

const broken = `lightcone: 2
title: Fixed in the editor
cluster: { nodes: 3, program: raftt }
run: { until: 1s }
`;

browserTest("an invalid file can be corrected in the web app", async ({ visit }) => {
  const { page, problems } = await visit("#/build");
  const file = { name: "mine.yaml", mimeType: "text/yaml", buffer: Buffer.from(broken) };
  await chooseFiles(page, file);
  await page.getByRole("alert").getByText("mine.yaml:3:").waitFor();
  await page.locator(".cm-lintRange-error").waitFor();
  expect(await axeFindings(page)).toEqual([]);
  await page.locator(".cm-content").click();
  await page.keyboard.press("Control+a");
  await page.keyboard.insertText(broken.replace("raftt", "raft"));
  await page.getByRole("heading", { level: 1, name: "Fixed in the editor" }).waitFor();
  await waitForRun(page);
  expect(problems).toEqual([]);
});
