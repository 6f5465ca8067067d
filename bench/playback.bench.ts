import { preview } from "vite";
import { isQuick, scaled } from "./measure.ts";
import { withBuiltApp, type BuiltApp } from "./models/built-app.ts";
import {
  costOfFrame,
  CURRENT,
  memoryOfLongRun,
  STORM_IN_0_6,
  STORM_IN_LESSON_TAB,
  STORM_IN_RUN_TAB,
  VERSION_0_6,
  type CpuTime,
} from "./models/playback.ts";
import { formatFigure, reportFigure, reportMissing } from "./row.ts";

/** Compares the web app with that of version 0.6.0, which scripts/bench.js builds, in the same browser. */
const FLAG = "--former-page=";
const formerFolder = process.argv.find((word) => word.startsWith(FLAG))?.slice(FLAG.length);
const what = "memory and frames of the web app, compared with 0.6.0";
if (formerFolder === undefined) reportMissing(what, "no build of 0.6.0; run `git fetch --unshallow`");
else if (!(await withBuiltApp(compare))) reportMissing(what, "no browser");

async function compare(built: BuiltApp): Promise<void> {
  const server = await preview({
    configFile: false,
    logLevel: "warn",
    build: { outDir: formerFolder! },
    preview: { host: "127.0.0.1", port: 0 },
  });
  try {
    const formerUrl = server.resolvedUrls!.local[0]!;
    await compareFrames(built, formerUrl);
    await compareMemory(built, formerUrl);
  } finally {
    await server.close();
  }
}

async function compareFrames({ browser, url }: BuiltApp, formerUrl: string): Promise<void> {
  const costs: Record<"0.6.0" | "Run" | "Lesson", CpuTime[]> = { "0.6.0": [], Run: [], Lesson: [] };
  for (let round = 0; round < (isQuick ? 1 : 5); round++) {
    costs["0.6.0"].push(await costOfFrame(browser, formerUrl, STORM_IN_0_6));
    costs.Run.push(await costOfFrame(browser, url, STORM_IN_RUN_TAB));
    costs.Lesson.push(await costOfFrame(browser, url, STORM_IN_LESSON_TAB));
  }
  for (const tab of ["Run", "Lesson"] as const) {
    for (const [part, label] of [
      ["mainThread", "main thread"],
      ["process", "all threads"],
    ] as const) {
      const [now, former] = [median(costs[tab], part), median(costs["0.6.0"], part)];
      reportRatio(`a retry storm's frame, ${tab} tab, ${label}`, now, former, "ms", 0.5);
    }
  }
}

function median(costs: readonly CpuTime[], part: keyof CpuTime): number {
  return costs.map((cost) => cost[part]).sort((a, b) => a - b)[costs.length >> 1]!;
}

async function compareMemory({ browser, url }: BuiltApp, formerUrl: string): Promise<void> {
  const seconds = scaled(600);
  const former = await memoryOfLongRun(browser, formerUrl, VERSION_0_6, seconds);
  const now = await memoryOfLongRun(browser, url, CURRENT, seconds);
  const run = `${seconds} s at 1,000 requests/s`;
  const total = ({ page, workers }: typeof now): number => (page + workers) / 1e6;
  reportRatio(`memory after seeking and playing ${run}`, total(now), total(former), "MB", 0.25);
  reportRatio("  of which the page", now.page / 1e6, former.page / 1e6, "MB");
  reportRatio("  of which the workers", now.workers / 1e6, former.workers / 1e6, "MB");
}

function reportRatio(label: string, value: number, former: number, unit: string, atMost?: number): void {
  const wanted = atMost === undefined ? "" : ` (want ≤ ${atMost})`;
  reportFigure({
    what: label,
    value,
    unit,
    comparison: `0.6.0 ${formatFigure(former)} ${unit}: ${(value / former).toFixed(2)}×${wanted}`,
    comparisonMet: value / former <= (atMost ?? Infinity),
  });
}
