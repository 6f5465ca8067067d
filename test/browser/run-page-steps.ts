import type { FileChooser, Locator, Page } from "playwright-core";
import { goToStep, lessonColumn } from "./lesson-steps.ts";

/** Returns the playhead's time, in seconds. */
export const clock = async (page: Page): Promise<number> =>
  Number(await page.locator(".timeline").getAttribute("aria-valuenow")) / 1e6;

/** Returns the index of the last event that has been played, or −1 at the start. */
export const playedEvent = async (page: Page): Promise<number> =>
  Number(await page.locator(".timeline").getAttribute("data-event"));

/** Returns the run's fingerprint, or an empty string while the run is being computed. */
export const fingerprintOf = async (page: Page): Promise<string> =>
  (await page.locator(".run-page").getAttribute("data-fingerprint")) ?? "";

/**
 * Counts the visible controls once the run is simulated and checked. Until then, slow work adds a Stop button. The
 * transparent sliders that make charts accessible by keyboard do not count.
 */
export async function countControlsAtRest(page: Page): Promise<number> {
  await waitForRun(page);
  await page.getByText(/^(Simulating: |Checking…)/).waitFor({ state: "hidden" });
  return page
    .locator(
      ":is(a[href], button, input, select, [role=slider], [role=button]):visible:not(.plot-body > input)",
    )
    .count();
}

/** Selects a tab of the workspace. On a phone, the tabs are in a menu. */
export async function openTab(page: Page, name: string): Promise<void> {
  if (page.viewportSize()!.width < 720) await page.getByRole("button", { name: /: workspace menu$/ }).click();
  await page.locator(".workspace-bar, .workspace-menu").getByRole("button", { name, exact: true }).click();
}

export async function openYaml(page: Page): Promise<void> {
  await openTab(page, "Edit");
  await page.getByRole("tab", { name: "YAML" }).click();
}

export const openInspector = (page: Page, name: "Selection" | "Results" | "Settings"): Promise<void> =>
  inspector(page).getByRole("tab", { name }).click();

/** Opens the playback options, calls `use`, and closes them. */
export async function withPlaybackOptions(
  page: Page,
  use: (options: Locator) => Promise<void>,
): Promise<void> {
  await page.getByRole("button", { name: /and playback options$/ }).click();
  await use(page.getByRole("dialog", { name: "Playback options" }));
  await escape(page);
}

/** Clicks one of the buttons in the playback options, such as `To the start`. */
export const clickPlaybackOption = (page: Page, name: string): Promise<void> =>
  withPlaybackOptions(page, (options) => options.getByRole("button", { name, exact: true }).click());

/** Sets the playback speed to 10 to the power of `exponent`. */
export const setSpeed = (page: Page, exponent: number): Promise<void> =>
  withPlaybackOptions(page, (options) =>
    options.getByRole("slider", { name: "Speed" }).fill(String(exponent)),
  );

/**
 * Timeout that guards against hangs. It is generous because a busy machine can be very slow. Set `MAX_WAIT_MS` to make
 * a broken test fail sooner.
 */
export const MAX_WAIT_MS = Number(process.env["MAX_WAIT_MS"] ?? 180_000);

const POLL_MS = 50;

/** The landing page's run at its start, without the intro. */
export const landing = "#/run/consensus/leader-partition?select=n1";

/**
 * Polls until `holds` returns true, and throws on timeout. The interval backs off, because each poll costs time in both
 * the test and the browser.
 */
export async function until(what: string, holds: () => Promise<boolean>): Promise<void> {
  const endMs = performance.now() + MAX_WAIT_MS;
  for (let pauseMs = POLL_MS; !(await holds()); pauseMs = Math.min(pauseMs * 1.2, 500)) {
    if (performance.now() > endMs) throw new Error(`did not happen: ${what}`);
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
  }
}

/** Returns whether an element has focus. Poll this, because a closing dialog restores focus asynchronously. */
export function isFocused(element: Locator): Promise<boolean> {
  return element.evaluate((one) => one === document.activeElement);
}

/**
 * Closes a dialog or menu and waits for the task that restores focus. Otherwise the next key could go to the wrong
 * element.
 */
export async function escape(page: Page): Promise<void> {
  await page.keyboard.press("Escape");
  await page.evaluate(() => new Promise((resolve) => setTimeout(resolve)));
}

/** Navigates to My work and waits for it to render. */
export async function toMyWork(page: Page): Promise<void> {
  await page.goto(page.url().replace(/#.*|$/, "#/work"));
  await page.getByRole("heading", { level: 1, name: "My work" }).waitFor();
}

/** Opens files through the header's menu. */
export async function chooseFiles(page: Page, files: Parameters<FileChooser["setFiles"]>[0]): Promise<void> {
  const chooser = page.waitForEvent("filechooser");
  await selectFromMenu(page, "Open file");
  await (await chooser).setFiles(files);
}

/**
 * Clicks a button if it exists. Runs inside the page, because the work that the button stops may finish before a click
 * from the driver arrives.
 */
export function clickIfPresent(page: Page, words: string): Promise<boolean> {
  return page.evaluate((wanted) => {
    const found = [...document.querySelectorAll("button")].find(({ textContent }) => textContent === wanted);
    found?.click();
    return found !== undefined;
  }, words);
}

/** Clicks a button as soon as it appears. */
export const clickWhenPresent = (page: Page, words: string): Promise<void> =>
  until(`${words} is clicked`, () => clickIfPresent(page, words));

/**
 * Sets playback to a thousandth of real time, so that it cannot reach the end during a test, even on a slow machine.
 */
export async function playSlowly(page: Page): Promise<void> {
  await setSpeed(page, -3);
}

/** Waits until the run is fully computed. Before that, navigation is limited to the computed part. */
export async function waitForRun(page: Page): Promise<void> {
  await waitForFingerprint(page);
}

/**
 * Waits until the run is computed and returns its fingerprint. If `not` is given, waits for a different fingerprint.
 */
export async function waitForFingerprint(page: Page, not = ""): Promise<string> {
  const shown = await page.waitForFunction(
    (other) => {
      const text = document.querySelector("[data-fingerprint]")?.getAttribute("data-fingerprint") ?? "";
      return /^[0-9a-f]{16}$/.test(text) && text !== other && text;
    },
    not,
    { polling: POLL_MS },
  );
  return (await shown.jsonValue()) as string;
}

/** Clicks the timeline at a fraction of the run, retrying if the layout shifts under the pointer. */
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

/**
 * Runs in the page. Returns the timeline coordinates for a fraction of the run, or undefined if the timeline is not
 * rendered yet.
 */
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

/** Waits until pointer input is rendered. Browsers and React defer move events until the next frame. */
export async function waitForFrame(page: Page): Promise<void> {
  await page.evaluate(
    () => new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve))),
  );
}

/** In the Lesson tab, skips the question, because verdicts are hidden until then. No other tab asks it. */
export async function predict(page: Page): Promise<void> {
  if (!page.url().includes("#/lesson/") && (await lessonColumn(page).count()) === 0) return;
  await goToStep(page, "Explain");
}

/** Returns the inspector's button that selects a node. */
export function nodeButton(page: Page, name: string): Locator {
  return page
    .getByRole("group", { name: "Nodes", exact: true })
    .getByRole("button", { name: new RegExp(`^${name}\\b`) });
}

/**
 * Returns the run details from the share dialog (command, seed, fingerprint and state hash at the playhead), then
 * closes the dialog.
 */
export async function readShareDetails(page: Page): Promise<string> {
  await waitForFingerprint(page);
  const dialog = await openShare(page);
  const facts = (await dialog.locator("dl").textContent()) ?? "";
  await escape(page);
  return facts;
}

/** Selects an item from the site's menu. */
export async function selectFromMenu(page: Page, name: string): Promise<void> {
  await page.getByRole("button", { name: "Menu", exact: true }).click();
  await page.getByRole("button", { name, exact: true }).click();
}

/** Opens the share dialog and waits until it shows a link or explains why there is none. */
export async function openShare(page: Page): Promise<Locator> {
  await openTab(page, "Share");
  const dialog = page.getByRole("dialog", { name: "Share and save this run" });
  await dialog.getByText("Reproduce this run").waitFor();
  return dialog;
}

export const timeline = (page: Page): Locator => page.getByRole("slider", { name: "Time in the run" });
export const inspector = (page: Page): Locator => page.getByRole("complementary", { name: "Inspector" });

/** Waits until the clock shows the given time, in seconds. */
export const waitForClock = (page: Page, at: number): Promise<void> =>
  until(`the clock stands at ${at}`, async () => Math.abs((await clock(page)) - at) < 0.0011);

/**
 * Places the editor's cursor after the first visible `text`, with a click that leaves the mouse where it is. The editor
 * handles a click at once, whereas it may overwrite a DOM selection before it has read it.
 */
export async function placeCursorAfter(page: Page, text: string): Promise<void> {
  await page.locator(".cm-content").focus();
  await page.evaluate((wanted) => {
    const line = [...document.querySelectorAll(".cm-line")].find((one) => one.textContent.includes(wanted))!;
    const walker = document.createTreeWalker(line, NodeFilter.SHOW_TEXT);
    let left = line.textContent.indexOf(wanted) + wanted.length;
    while (walker.nextNode() !== null && left > walker.currentNode.textContent!.length)
      left -= walker.currentNode.textContent!.length;
    const lastCharacter = new Range();
    lastCharacter.setStart(walker.currentNode, left - 1);
    lastCharacter.setEnd(walker.currentNode, left);
    const { right, top, height } = lastCharacter.getBoundingClientRect();
    for (const type of ["mousedown", "mouseup"])
      line.dispatchEvent(
        new MouseEvent(type, { bubbles: true, detail: 1, clientX: right - 1, clientY: top + height / 2 }),
      );
  }, text);
}

/**
 * Opens the fault menu of an element in the topology view. The first click selects the element, and the second opens
 * the menu.
 */
export async function openFaults(mark: Locator): Promise<void> {
  const isSelected = async (): Promise<boolean> => (await mark.getAttribute("aria-haspopup")) === "menu";
  if (!(await isSelected())) {
    await mark.click();
    await until("the mark is selected", isSelected);
  }
  await mark.click();
  await mark.page().getByRole("menu").waitFor();
}

/** Opens the comparison chooser through the search, which works in every tab and on a phone. */
export async function openCompareChooser(page: Page): Promise<void> {
  await page.keyboard.press("Control+k");
  await page.locator(".search-dialog input").fill("compare with another");
  await page.getByRole("option", { name: /^Compare with another run/ }).click();
  await page.getByRole("heading", { name: /^Compare .* with$/ }).waitFor();
}
