import type { Locator, Page } from "playwright-core";

/** The clock over the stage, seconds. */
export const clock = (page: Page): Promise<number> =>
  page
    .getByTestId("clock")
    .textContent()
    .then((text) => Number(text?.replace(" ", "")));

/** A guard against waiting for ever, not a measurement: a busy machine takes its time. */
export const LONGEST_WAIT_MS = 180_000;

const POLL_MS = 50;

/** The first visitor's run at its start, without its opening. */
export const landing = "#/run/consensus/leader-partition?select=n1";

/** Waits until the page says so, or shows what it says instead. It asks less and less often: each time costs both sides. */
export async function until(what: string, holds: () => Promise<boolean>): Promise<void> {
  const endMs = performance.now() + LONGEST_WAIT_MS;
  for (let pauseMs = POLL_MS; !(await holds()); pauseMs = Math.min(pauseMs * 1.2, 500)) {
    if (performance.now() > endMs) throw new Error(`did not happen: ${what}`);
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
  }
}

/** What closes gives the focus back a moment later. */
export function isFocused(element: Locator): Promise<boolean> {
  return element.evaluate((one) => one === document.activeElement);
}

/** Closes a dialog or a menu. It gives the focus back in a task of its own: the next key would go elsewhere before that. */
export async function escape(page: Page): Promise<void> {
  await page.keyboard.press("Escape");
  await page.evaluate(() => new Promise((resolve) => setTimeout(resolve)));
}

/** To the gallery, and waits until it is there: a file that comes earlier is given to a page that is being left. */
export async function toGallery(page: Page): Promise<void> {
  await page.goto(page.url().replace(/#.*|$/, "#/gallery"));
  await page.getByRole("link", { name: "Run it" }).waitFor();
}

/** Clicks a button if it is there, all within the page: what it stops may be over before a click of the driver's comes. */
export function clickIfThere(page: Page, words: string): Promise<boolean> {
  return page.evaluate((wanted) => {
    const found = [...document.querySelectorAll("button")].find(({ textContent }) => textContent === wanted);
    found?.click();
    return found !== undefined;
  }, words);
}

/** Clicks a button as soon as it is there. */
export const clickAtOnce = (page: Page, words: string): Promise<void> =>
  until(`${words} is clicked`, () => clickIfThere(page, words));

/** At a thousandth of a run's own speed playing ends in no test, however slow the machine is. */
export async function playSlowly(page: Page): Promise<void> {
  await page.getByRole("slider", { name: "Speed" }).press("Home");
}

/** Waits for a run, computed to its end: before that, keys and clicks lead only as far as the engine has come. */
export async function opened(page: Page): Promise<void> {
  await computed(page);
}

/** The fingerprint of the run on the page, once it is computed; `not` waits for another one. */
export async function computed(page: Page, not = ""): Promise<string> {
  const shown = await page.waitForFunction(
    (other) => {
      const text = document.querySelector("[data-testid=fingerprint]")?.textContent ?? "";
      return /^[0-9a-f]{16}$/.test(text) && text !== other && text;
    },
    not,
    { polling: POLL_MS },
  );
  return (await shown.jsonValue()) as string;
}

/** Clicks on the timeline at a share of the run, again if the timeline moved away under the pointer. */
export async function scrubTo(page: Page, share: number): Promise<void> {
  await until(`the playhead is at ${share} of the run`, async () => {
    const at = await page.evaluate(placeOnTimeline, share);
    if (at === undefined) return false;
    await page.mouse.click(...at);
    return page.evaluate((wanted) => {
      const slider = document.querySelector(".timeline")!;
      const [now, end] = ["aria-valuenow", "aria-valuemax"].map((name) => Number(slider.getAttribute(name)));
      return Math.abs(now! / end! - wanted) < 0.02;
    }, share);
  });
}

/** In the page: where its line has a share of the run; undefined as long as there is no line. */
function placeOnTimeline(share: number): [x: number, y: number] | undefined {
  const timeline = document.querySelector(".timeline");
  const [from, to] = [".computed", ".to-compute"].map((name) => timeline?.querySelector(`line${name}`));
  if (!timeline || !from || !to) return undefined;
  const { x, y } = timeline.getBoundingClientRect();
  const [left, right, line] = [from, to, from].map((one, index) =>
    Number(one.getAttribute(["x1", "x2", "y1"][index]!)),
  );
  return [x + left! + (right! - left!) * share, y + line!];
}

/** Waits until the page shows what the pointer did: browsers and React put moves off until the next frame. */
export async function drawn(page: Page): Promise<void> {
  await page.evaluate(
    () => new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve))),
  );
}

/**
 * Commits to the first prediction, or passes over one that is asked later: verdicts are withheld until then. The run
 * stands still afterwards, explained. It would play on for a minute, and be drawn anew all the while.
 */
export async function predict(page: Page): Promise<void> {
  await until("the lesson's panel is fetched", async () => (await page.locator("p.lesson").count()) === 0);
  const skip = page.getByRole("button", { name: /^(Read the lesson now|Skip the question)$/ });
  if ((await skip.count()) > 0) return skip.click();
  const commit = page.getByRole("button", { name: "Commit and watch" });
  if ((await commit.count()) === 0) return;
  await page.locator(".predict input[type=radio]").first().check();
  await commit.click();
  await commit.waitFor({ state: "detached" });
  await page.evaluate(() => document.querySelector<HTMLElement>("[aria-label=Pause]")?.click());
  await clickIfThere(page, "Explain it now");
}

/** The inspector's button that selects a node. */
export function nodeButton(page: Page, name: string): Locator {
  return page
    .getByRole("group", { name: "Nodes", exact: true })
    .getByRole("button", { name: new RegExp(`^${name}\\b`) });
}

/** What the dialog says of the computed run at the playhead: command, seed, fingerprint, state. Closes it again. */
export async function sharedFacts(page: Page): Promise<string> {
  await computed(page);
  const dialog = await openShare(page);
  const facts = (await dialog.locator("dl").textContent()) ?? "";
  await escape(page);
  return facts;
}

/** Chooses what the header keeps behind one word. */
export async function pageTool(page: Page, name: string): Promise<void> {
  await page.getByRole("button", { name: "More", exact: true }).click();
  await page.getByRole("button", { name, exact: true }).click();
}

/** Opens the dialog and waits until it has a link or says that there is none. */
export async function openShare(page: Page): Promise<Locator> {
  await page.getByRole("button", { name: "Share" }).click();
  const dialog = page.getByRole("dialog", { name: "Share and save this run" });
  await dialog.getByText("Reproduce this run").waitFor();
  return dialog;
}

export const timeline = (page: Page): Locator => page.getByRole("slider", { name: "Time in the run" });
export const inspector = (page: Page): Locator => page.getByRole("complementary", { name: "Inspector" });

/** Waits until the clock stands at a time, s. */
export const stands = (page: Page, at: number): Promise<void> =>
  until(`the clock stands at ${at}`, async () => Math.abs((await clock(page)) - at) < 0.0011);

/** Puts the editor's cursor behind the first visible `text`, and waits until the editor was told. */
export async function goBehind(page: Page, text: string): Promise<void> {
  await page.locator(".cm-content").focus();
  await page.evaluate(async (wanted) => {
    const line = [...document.querySelectorAll(".cm-line")].find((one) => one.textContent.includes(wanted))!;
    const walker = document.createTreeWalker(line, NodeFilter.SHOW_TEXT);
    let left = line.textContent.indexOf(wanted) + wanted.length;
    while (walker.nextNode() !== null && left > walker.currentNode.textContent!.length)
      left -= walker.currentNode.textContent!.length;
    const selection = getSelection()!;
    if (
      selection.isCollapsed &&
      selection.anchorNode === walker.currentNode &&
      selection.anchorOffset === left
    )
      return;
    const told = new Promise((resolve) =>
      document.addEventListener("selectionchange", resolve, { once: true }),
    );
    selection.collapse(walker.currentNode, left);
    await told;
  }, text);
}

/** Opens the faults of a mark on the stage: the first press selects it, the next opens its menu. */
export async function openFaults(mark: Locator): Promise<void> {
  const isSelected = async (): Promise<boolean> => (await mark.getAttribute("aria-haspopup")) === "menu";
  if (!(await isSelected())) {
    await mark.click();
    await until("the mark is selected", isSelected);
  }
  await mark.click();
  await mark.page().getByRole("menu").waitFor();
}
