import { readFileSync } from "node:fs";
import type { Browser, Page } from "playwright-core";
import { goToStep } from "../../test/browser/lesson-steps.ts";
import { chooseFiles, clickIfPresent, clock, scrubTo } from "../../test/browser/run-page-steps.ts";
import { heapsOf, type Heaps } from "./heap.ts";

/** The steps that differ between versions of the web app. Everything that is measured is the same for all. */
export interface Version {
  readonly longScenario: string;
  /** Matches once the run is computed and checked. */
  readonly computed: string;
  openFile(page: Page, file: { name: string; mimeType: string; buffer: Buffer }): Promise<void>;
}

export const CURRENT: Version = {
  longScenario: "bench/scenarios/ten-minutes.yaml",
  computed: ".run-page[data-fingerprint]",
  openFile: chooseFiles,
};

export const VERSION_0_6: Version = {
  longScenario: "bench/scenarios/ten-minutes-0.6.0.yaml",
  computed: '[data-testid=fingerprint]:text-matches("^[0-9a-f]{16}$")',
  openFile: (page, file) => page.locator("input[type=file]").first().setInputFiles(file),
};

/** A screen that shows the retry storm. `prepare` gets it ready to play in real time. */
export interface Screen {
  readonly version: Version;
  readonly hash: string;
  prepare(page: Page): Promise<void>;
}

export const STORM_IN_RUN_TAB: Screen = {
  version: CURRENT,
  hash: "#/run/overload/retry-storm?at=2.5s",
  prepare: (page) => page.locator(".topology-drawing").waitFor(),
};

export const STORM_IN_LESSON_TAB: Screen = {
  version: CURRENT,
  hash: "#/lesson/overload/retry-storm",
  // The Watch step starts playback at the question's time, 2.5 s.
  prepare: (page) => goToStep(page, "Watch"),
};

export const STORM_IN_0_6: Screen = {
  version: VERSION_0_6,
  hash: "#/run/overload/retry-storm?at=2.5s",
  async prepare(page) {
    await page.getByRole("slider", { name: "Speed" }).fill("0");
    await page.locator(".predict input[type=radio]").first().check();
    await clickIfPresent(page, "Commit and watch");
  },
};

const PAGE_OPTIONS = { viewport: { width: 1280, height: 720 }, serviceWorkers: "block" } as const;
const TIMEOUT_MS = 600_000;

async function open(browser: Browser, url: string, { computed }: Version): Promise<Page> {
  const page = await browser.newPage(PAGE_OPTIONS);
  page.setDefaultTimeout(TIMEOUT_MS);
  await page.goto(url);
  await page.locator(computed).waitFor({ state: "attached" });
  return page;
}

/** Starts or stops playback. The Watch step of a lesson may have started it already. */
async function setPlaying(page: Page, isPlaying: boolean): Promise<void> {
  const button = page.locator(`button[aria-label=${isPlaying ? "Play" : "Pause"}]`);
  if ((await button.count()) > 0) await button.first().click();
}

/** Computes a long run, seeks and plays in it, and returns the memory that the page and its workers then retain. */
export async function memoryOfLongRun(
  browser: Browser,
  url: string,
  version: Version,
  seconds: number,
): Promise<Heaps> {
  const page = await open(browser, `${url}#/run/consensus/first-election`, version);
  const text = readFileSync(version.longScenario, "utf8").replace("until: 600s", `until: ${seconds}s`);
  await version.openFile(page, { name: "long.yaml", mimeType: "text/yaml", buffer: Buffer.from(text) });
  await page.locator(`.timeline[aria-valuemax="${seconds * 1e6}"]`).waitFor();
  await page.locator(version.computed).waitFor({ state: "attached" });
  // The fingerprint appears before the run has been evaluated.
  await waitUntilIdle(page);
  for (const fraction of [0.99, 0.1, 0.7, 0.3, 0.5]) await scrubTo(page, fraction);
  await setPlaying(page, true);
  await waitForClock(page, (await clock(page)) + 2);
  await setPlaying(page, false);
  await waitUntilIdle(page);
  const heaps = await heapsOf(page);
  await page.close();
  return heaps;
}

/** Waits without polling, which would add to the page's CPU time. Resolves to the number of frames meanwhile. */
function waitForClock(page: Page, seconds: number): Promise<number> {
  return page.evaluate(
    (untilUs) =>
      new Promise<number>((resolve) => {
        const timeline = document.querySelector(".timeline")!;
        const onFrame = (frames: number): void => {
          if (Number(timeline.getAttribute("aria-valuenow")) >= untilUs) resolve(frames);
          else requestAnimationFrame(() => onFrame(frames + 1));
        };
        onFrame(0);
      }),
    seconds * 1e6,
  );
}

/** CPU time in milliseconds. */
export interface CpuTime {
  /** Scripts, styles, layout, painting and garbage collection on the page's main thread. */
  readonly mainThread: number;
  /** All threads of the page's process, which include the simulation worker and rasterization. */
  readonly process: number;
}

async function cpuClockOf(page: Page): Promise<() => Promise<CpuTime>> {
  const session = await page.context().newCDPSession(page);
  await session.send("Performance.enable");
  return async () => {
    const { metrics } = await session.send("Performance.getMetrics");
    const ms = (name: string): number => metrics.find((one) => one.name === name)!.value * 1e3;
    return { mainThread: ms("ThreadTime"), process: ms("ProcessTime") };
  };
}

/** Waits for a second in which the page and its workers use less than 5% of a core. */
async function waitUntilIdle(page: Page): Promise<void> {
  const cpuMs = await cpuClockOf(page);
  for (let usedMs = Infinity; usedMs >= 50;) {
    const before = await cpuMs();
    await page.waitForTimeout(1_000);
    usedMs = (await cpuMs()).process - before.process;
  }
}

/**
 * Returns the mean CPU time of a frame while the retry storm plays in real time from 3 s to 8 s. Uses a new page, so
 * that the charts grow as they do on a first visit.
 */
export async function costOfFrame(browser: Browser, url: string, screen: Screen): Promise<CpuTime> {
  const page = await open(browser, url + screen.hash, screen.version);
  const cpuMs = await cpuClockOf(page);
  await screen.prepare(page);
  await setPlaying(page, true);
  await waitForClock(page, 3);
  const before = await cpuMs();
  const frames = await waitForClock(page, 8);
  const after = await cpuMs();
  await page.close();
  return {
    mainThread: (after.mainThread - before.mainThread) / frames,
    process: (after.process - before.process) / frames,
  };
}
