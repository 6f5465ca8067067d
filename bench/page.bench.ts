import { readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import type { Page, Response } from "playwright-core";
import { chooseFiles, landing, openFaults, scrubTo } from "../test/browser/run-page-steps.ts";
import { isQuick } from "./measure.ts";
import {
  MILLION_EVENTS_SCENARIO,
  MILLION_EVENTS_MULTI_SYSTEM_SCENARIO,
  withBuiltApp,
  type BuiltApp,
} from "./models/built-app.ts";
import { measureFrames } from "./models/frames.ts";
import { heapsOf } from "./models/heap.ts";
import { reportFigure, reportMissing, reportTimes, formatFigure } from "./row.ts";

const seconds = isQuick ? 2 : 5;
const viewport = { width: 1280, height: 720 };
const crashedNode = ".topology .node[aria-label*=crashed]";

/**
 * Sets `window.crashed` to a promise for the milliseconds from the last click until a crashed node has been painted.
 */
const timeToCrashed = `
  window.crashed = new Promise((resolve) => {
    let clickedMs = 0;
    addEventListener("click", ({ timeStamp }) => (clickedMs = timeStamp), { capture: true });
    const observer = new MutationObserver(() => {
      if (document.querySelector(${JSON.stringify(crashedNode)}) === null) return;
      observer.disconnect();
      requestAnimationFrame(() => setTimeout(() => resolve(performance.now() - clickedMs)));
    });
    observer.observe(document.querySelector(".topology"), { subtree: true, childList: true, attributes: true });
  });
  undefined`;

/** Drives the production build of the web app in Chromium with mouse and keyboard input. */
if (!(await withBuiltApp(measure))) reportMissing("the page: first load, frames, heap", "no browser");

async function measure(built: BuiltApp): Promise<void> {
  await measureFirstLoad(built);
  const systems = await openMillion(built, MILLION_EVENTS_MULTI_SYSTEM_SCENARIO);
  await measurePlaying(built, systems, "a million events of three systems");
  await systems.close();
  const page = await openMillion(built);
  const { page: pageHeap, workers } = await heapsOf(page);
  const events = await computedEvents(page);
  const million = `a run of ${(events / 1e6).toFixed(2)}M events`;
  await measurePanning(built, page, million);
  await measurePlaying(built, page, million);
  await measureSteps(page, million);
  await measureEdit(page, million);
  reportFigure({
    what: "page heap per million events, compared with the worker heap",
    value: pageHeap / events,
    unit: "MB",
    comparison: `worker ${formatFigure(workers / events)} MB per million`,
  });
}

/** Measures first paint and the bytes transferred until a run is displayed, with a cold cache. */
async function measureFirstLoad({ browser, url, folder, workerFile }: BuiltApp): Promise<void> {
  const paints: number[] = [];
  let sizes = new Map<string, number>();
  for (let visit = 0; visit < (isQuick ? 3 : 7); visit++) {
    const context = await browser.newContext({ viewport, serviceWorkers: "block" });
    const page = await context.newPage();
    const responses: Promise<[kind: string, bytes: number]>[] = [];
    const onResponse = (response: Response): void => {
      if (response.url().endsWith(workerFile)) return;
      const kind = response.request().resourceType();
      // Fonts are already compressed.
      const sent = (body: Buffer): number => (kind === "font" ? body.length : gzipSync(body).length);
      responses.push(response.body().then((body) => [kind, sent(body)]));
    };
    page.on("response", onResponse);
    await page.goto(url + landing);
    await waitForRun(page);
    page.off("response", onResponse);
    paints.push(
      await page.evaluate<number>("performance.getEntriesByName('first-contentful-paint')[0].startTime"),
    );
    sizes = new Map();
    for (const [kind, bytes] of await Promise.all(responses)) sizes.set(kind, (sizes.get(kind) ?? 0) + bytes);
    await context.close();
  }
  // The page does not reliably report requests for worker scripts, so measure the file directly.
  sizes.set("worker", gzipSync(readFileSync(`${folder}/assets/${workerFile}`)).length);
  reportTimes("first load: first picture, served from this machine", paints);
  const kinds = ["document", "script", "stylesheet"].map((kind) => sizes.get(kind) ?? 0);
  reportFigure({
    what: "first load, gzip: fetched until the run is evaluated",
    value: kinds.reduce((sum, bytes) => sum + bytes, 0) / 1_000,
    unit: "kB",
    atMost: 350,
    comparison: Array.from(sizes, ([kind, bytes]) => `${kind} ${formatFigure(bytes / 1_000)}`).join(", "),
  });
}

async function openMillion({ browser, url }: BuiltApp, text = MILLION_EVENTS_SCENARIO): Promise<Page> {
  const page = await browser.newPage({ viewport, serviceWorkers: "block" });
  await page.goto(url + landing);
  await page.locator(".timeline").waitFor();
  const file = { name: "million.yaml", mimeType: "text/yaml", buffer: Buffer.from(text) };
  await chooseFiles(page, file);
  await page.getByRole("heading", { name: /^A million events/ }).waitFor();
  await waitForRun(page);
  await page.getByRole("tab", { name: "Space-time" }).click();
  return page;
}

/** Waits until the displayed run has been fully computed and checked. */
async function waitForRun(page: Page): Promise<void> {
  await page.locator("[data-fingerprint]").waitFor({ timeout: 120_000 });
}

async function computedEvents(page: Page): Promise<number> {
  await page.locator(".speed-now").click();
  const text = await page
    .locator(".playback-options")
    .getByText(/ computed$/)
    .textContent();
  await page.keyboard.press("Escape");
  return Number(/of ([\d,]+)/.exec(text ?? "")?.[1]?.replaceAll(",", ""));
}

/** Fits the whole run into view, zooms in slightly so that there is space to pan, and drags back and forth. */
async function measurePanning({ browser }: BuiltApp, page: Page, million: string): Promise<void> {
  await page.keyboard.press("End");
  const diagram = page.getByRole("group", { name: /Space-time/ });
  await diagram.focus();
  await page.keyboard.press("f");
  const box = (await diagram.boundingBox())!;
  const [x, y] = [box.x + box.width / 2, box.y + box.height / 2];
  await page.mouse.move(x, y);
  await page.mouse.wheel(0, 120);
  const frames = await measureFrames(browser, page, async () => {
    await page.mouse.down();
    for (let step = 0; step < seconds * 60; step++) {
      await page.mouse.move(x + 200 * Math.sin(step / 20), y);
      await page.waitForTimeout(12);
    }
    await page.mouse.up();
  });
  report(`panning the diagram of ${million}`, frames);
}

function report(what: string, { intervals, busy }: Awaited<ReturnType<typeof measureFrames>>): void {
  reportTimes(`frame to frame, ${what}`, intervals, { median: 16.7, p99: 33 });
  reportTimes(`main thread a frame, ${what}`, busy, { median: 16.7, p99: 33 });
}

/** Measures playback from the middle of the run at the default speed, with the diagram following the playhead. */
async function measurePlaying({ browser }: BuiltApp, page: Page, million: string): Promise<void> {
  await goToMiddle(page);
  await page.getByRole("group", { name: /Space-time/ }).focus();
  await page.keyboard.press("0");
  const frames = await measureFrames(browser, page, async () => {
    await page.keyboard.press(" ");
    await page.waitForTimeout(seconds * 1_000);
    await page.keyboard.press(" ");
  });
  report(`playing ${million}`, frames);
}

async function goToMiddle(page: Page): Promise<void> {
  await scrubTo(page, 0.5);
  await page.waitForTimeout(500);
}

/** Measures the time from an arrow key press to the next paint, using Event Timing (8 ms resolution). */
async function measureSteps(page: Page, million: string): Promise<void> {
  await page.evaluate(`
    window.keyTimes = [];
    new PerformanceObserver((list) => {
      for (const { name, duration } of list.getEntries()) if (name === "keydown") keyTimes.push(duration);
    }).observe({ type: "event", durationThreshold: 16 });
  `);
  const count = isQuick ? 20 : 100;
  for (let step = 0; step < count; step++) {
    await page.keyboard.press("ArrowLeft");
    await page.waitForTimeout(60);
  }
  // The browser omits events faster than the 16 ms threshold, so count those as 16 ms.
  const slow = await page.evaluate<number[]>("keyTimes");
  const times = [...slow, ...Array.from({ length: Math.max(0, count - slow.length) }, () => 16)];
  reportTimes(`step back by key → picture, ${million}`, times);
}

/** Measures the time from clicking Crash in a node's menu until the node is shown as down. */
async function measureEdit(page: Page, million: string): Promise<void> {
  const times: number[] = [];
  for (let edit = 0; edit < (isQuick ? 4 : 15); edit++) {
    await goToMiddle(page);
    await page.evaluate(timeToCrashed);
    await openFaults(page.locator(".topology .node").nth(edit % 5));
    await page.getByRole("menuitem", { name: "Crash" }).click();
    times.push(await page.evaluate<number>("crashed"));
    await page.getByRole("button", { name: "Undo" }).click();
    await page.locator(crashedNode).waitFor({ state: "detached" });
  }
  reportTimes(`edit by click → picture, in the middle of ${million}`, times, { median: 100 });
}
