import type { Browser, Page } from "playwright-core";
import {
  chooseFiles,
  openFaults,
  openTab,
  openYaml,
  placeCursorAfter,
  scrubTo,
} from "../test/browser/run-page-steps.ts";
import { mainThreadWhile, type Task } from "../test/browser/main-thread.ts";
import { MILLION_EVENTS_SCENARIO, withBuiltApp, type BuiltApp } from "./models/built-app.ts";
import { reportFigure, reportMissing } from "./row.ts";

/**
 * Measures the longest main-thread task during each user interaction. A task over 50 ms is a long task, which users
 * notice. Durations are CPU time from the browser's trace, because on a busy machine wall-clock time includes
 * scheduling delays.
 */
const MAX_TASK_MS = 50;
const LEADER_CUT_OFF = "#/run/consensus/leader-partition?select=n1";
const viewport = { width: 1280, height: 720 };
/** The node that `edit` crashes. The scenario's own faults crash other nodes. */
const crashedNode = ".topology .node[aria-label^=n2][aria-label*=crashed]";
type Step = readonly [name: string, work: (page: Page) => Promise<void>];

const steps: readonly Step[] = [
  ["playing", play],
  ["seeking", seek],
  ["dragging the playhead", drag],
  ["stepping", stepByStep],
  ["zooming the diagram", zoom],
  ["editing", edit],
  ["undo and redo", undoAndRedo],
];

const editorSteps: readonly Step[] = [
  ["opening", openEditor],
  ["writing", write],
  ["moving a slider", moveSlider],
  ["arranging nodes", arrange],
];

if (!(await withBuiltApp(measure))) reportMissing("the page's long tasks", "no browser");

async function measure(built: BuiltApp): Promise<void> {
  await measureRun(built, "a first scenario", waitForRun);
  await measureRun(built, "a run of a million events", openMillion);
  await measureEditor(built);
}

/** Reports one row for opening the run and one for each interaction with it. */
async function measureRun(
  { browser, url }: BuiltApp,
  what: string,
  open: (page: Page) => Promise<void>,
): Promise<void> {
  const page = await browser.newPage({ viewport, reducedMotion: "reduce", serviceWorkers: "block" });
  await page.goto(url + LEADER_CUT_OFF);
  for (const [name, work] of [["opening", open] as Step, ...steps])
    await reportLongest(browser, page, `${name}, ${what}`, work);
  await page.context().close();
}

async function reportLongest(browser: Browser, page: Page, what: string, work: Step[1]): Promise<void> {
  const { tasks } = await mainThreadWhile(browser, page, () => work(page));
  const longest = tasks.reduce((a, b) => (b.cpuMs > a.cpuMs ? b : a));
  reportFigure({
    what: `longest task: ${what}`,
    value: longest.cpuMs,
    unit: "ms",
    atMost: MAX_TASK_MS,
    comparison: longest.cpuMs > MAX_TASK_MS ? formatBreakdown(longest) : `${tasks.length} tasks`,
  });
}

function formatBreakdown({ wallMs, parts }: Task): string {
  return `${wallMs.toFixed(0)} ms by the wall: ${parts.slice(0, 3).join(", ")}`;
}

async function openMillion(page: Page): Promise<void> {
  await waitForRun(page);
  const file = { name: "million.yaml", mimeType: "text/yaml", buffer: Buffer.from(MILLION_EVENTS_SCENARIO) };
  await chooseFiles(page, file);
  await page.getByRole("heading", { level: 1, name: "A million events" }).waitFor();
  await waitForRun(page);
}

/** Waits until the displayed run has been fully computed. */
async function waitForRun(page: Page): Promise<void> {
  await page.locator("[data-fingerprint]").waitFor({ timeout: 90_000 });
}

async function play(page: Page): Promise<void> {
  for (const key of ["l", "j"]) {
    await page.locator(".timeline").press(key);
    await page.waitForTimeout(1_500);
    await page.keyboard.press("Space");
  }
}

async function seek(page: Page): Promise<void> {
  for (const fraction of [0.1, 0.25, 0.4, 0.9, 0.3, 0.2]) {
    await scrubTo(page, fraction);
    await page.waitForTimeout(150);
  }
  for (const key of ["End", "Home", "PageDown", "PageDown", "PageUp"]) {
    await page.keyboard.press(key);
    await page.waitForTimeout(150);
  }
}

async function drag(page: Page): Promise<void> {
  const box = (await page.getByRole("slider", { name: "Time in the run" }).boundingBox())!;
  const y = box.y + box.height / 2;
  await page.mouse.move(box.x + 100, y);
  await page.mouse.down();
  for (let step = 0; step <= 50; step++) {
    await page.mouse.move(box.x + 100 + (box.width - 200) * (step / 50), y);
    await page.waitForTimeout(16);
  }
  await page.mouse.up();
}

async function stepByStep(page: Page): Promise<void> {
  await scrubTo(page, 0.5);
  for (const key of ["ArrowLeft", "ArrowLeft", "ArrowRight", "ArrowLeft", "ArrowLeft", "ArrowLeft"]) {
    await page.keyboard.press(key);
    await page.waitForTimeout(80);
  }
}

async function zoom(page: Page): Promise<void> {
  await page.keyboard.press("End");
  await page.getByRole("group", { name: /Space-time/ }).focus();
  for (const key of ["f", "w", "w", "a", "a", "d", "w", "w", "s", "s", "s", "f", "0"]) {
    await page.keyboard.press(key);
    await page.waitForTimeout(80);
  }
}

async function edit(page: Page): Promise<void> {
  await scrubTo(page, 0.45);
  await openFaults(page.locator(".topology .node").nth(1));
  await page.getByRole("menuitem", { name: "Crash" }).click();
  await page.locator(crashedNode).waitFor();
  await waitForRun(page);
}

async function undoAndRedo(page: Page): Promise<void> {
  await page.getByRole("button", { name: "Undo" }).click();
  await page.locator(crashedNode).waitFor({ state: "detached" });
  await page.getByRole("button", { name: "Redo" }).click();
  await page.locator(crashedNode).waitFor();
  await waitForRun(page);
}

/** Measures the scenario editor: typing with a transient validation error, moving a slider and dragging nodes. */
async function measureEditor({ browser, url }: BuiltApp): Promise<void> {
  const page = await browser.newPage({ viewport, reducedMotion: "reduce", serviceWorkers: "block" });
  await page.goto(url + LEADER_CUT_OFF);
  await waitForRun(page);
  for (const [name, work] of editorSteps) await reportLongest(browser, page, `${name}, the editor`, work);
  await page.context().close();
}

async function openEditor(page: Page): Promise<void> {
  await openYaml(page);
  await page.getByRole("textbox", { name: "Scenario as YAML" }).waitFor();
}

async function write(page: Page): Promise<void> {
  await placeCursorAfter(page, "heartbeatInterval: 50ms");
  await page.keyboard.type(", preVote: tr", { delay: 60 });
  await page.waitForTimeout(600);
  await page.keyboard.type("ue", { delay: 60 });
  await page.waitForTimeout(1_000);
}

async function moveSlider(page: Page): Promise<void> {
  await page.getByRole("tab", { name: "Diagram" }).click();
  const slider = page.getByLabel("loss: slide");
  await slider.focus();
  for (let press = 0; press < 5; press++) await slider.press("ArrowRight");
  await page.waitForTimeout(800);
}

async function arrange(page: Page): Promise<void> {
  await openTab(page, "Edit");
  const box = (await page.getByRole("button", { name: /^n2: arrow/ }).boundingBox())!;
  await page.mouse.move(box.x + 20, box.y + 20);
  await page.mouse.down();
  await page.mouse.move(box.x + 90, box.y + 50, { steps: 20 });
  await page.mouse.up();
  await page.getByRole("button", { name: "Add a node" }).click();
  await page.getByRole("button", { name: /^n6: arrow/ }).waitFor();
}
