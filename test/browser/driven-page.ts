import puppeteer from "puppeteer-core";
import { chromium } from "playwright-core";
import type { ProvidedContext } from "vitest";
import { MAX_WAIT_MS } from "./run-page-steps.ts";
import { endGroups, killOnExit } from "./process-group.ts";
import { openWebkit } from "./webkit-page.ts";

/** A page in any browser, limited to the operations that all drivers support. `close` quits the browser. */
export interface DrivenPage {
  goto(url: string): Promise<void>;
  /** Evaluates a JavaScript expression in the page and awaits its result, which must be JSON data. */
  evaluate(expression: string): Promise<unknown>;
  /** Clicks the first element that matches a CSS selector. */
  click(selector: string): Promise<void>;
  /** Captures the viewport as a PNG. */
  screenshot(): Promise<Uint8Array>;
  close(): Promise<void>;
}

/** One browser for each JavaScript engine. */
export const browserNames = ["chromium", "firefox", "webkit"] as const;
export type BrowserName = (typeof browserNames)[number];
type Launches = { [name in BrowserName]: NonNullable<ProvidedContext[name]> };

/** Launches a browser and opens a blank 1280 × 720 page. */
export function openDrivenPage<N extends BrowserName>(name: N, launch: Launches[N]): Promise<DrivenPage> {
  return openers[name](launch);
}

const size = { width: 1280, height: 720 };

const openers: { [name in BrowserName]: (launch: Launches[name]) => Promise<DrivenPage> } = {
  chromium: async (launch) => {
    const browser = await chromium.launch({ ...launch, timeout: MAX_WAIT_MS });
    const page = await browser.newPage({ viewport: size });
    page.setDefaultTimeout(MAX_WAIT_MS);
    return {
      goto: async (url) => void (await page.goto(url)),
      evaluate: (expression) => page.evaluate(expression),
      click: (selector) => page.locator(selector).first().click(),
      screenshot: () => page.screenshot(),
      close: () => browser.close(),
    };
  },
  firefox: async (launch) => {
    const browser = await puppeteer.launch({
      ...launch,
      browser: "firefox",
      headless: true,
      timeout: MAX_WAIT_MS,
      protocolTimeout: MAX_WAIT_MS,
    });
    const guard = killOnExit(browser.process()!.pid!);
    const page = await browser.newPage();
    page.setDefaultTimeout(MAX_WAIT_MS);
    await page.setViewport(size);
    return {
      goto: async (url) => void (await page.goto(url)),
      evaluate: (expression) => page.evaluate(expression),
      click: (selector) => page.click(selector),
      screenshot: () => page.screenshot(),
      close: async () => {
        await browser.close();
        await endGroups([guard]);
      },
    };
  },
  webkit: (launch) => openWebkit(launch, size),
};
