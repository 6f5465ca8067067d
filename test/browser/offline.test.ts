import { appendFileSync, cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { parse } from "node:path";
import type { Page } from "playwright-core";
import { expect, inject, onTestFinished, test } from "vitest";
import { isThorough } from "../thorough.ts";
import { browserTest, newPage } from "./browser.ts";
import { escape, clock, waitForFingerprint, waitForRun, scrubTo, until } from "./run-page-steps.ts";
import { serveStatic, type StaticServer } from "./static-server.ts";

const pageFolder = inject("pageFolder");

const worker = readFileSync(`${pageFolder}/sw.js`, "utf8");

/**
 * Returns a service worker that precaches only the given gallery scenarios. Caching all of them, about 200 files, is
 * slow.
 */
function workerWith(scenarios: readonly string[]): string {
  const names = readdirSync("scenarios", { recursive: true, encoding: "utf8" }).map(
    (file) => parse(file).name,
  );
  const others = new Set(names.filter((name) => !scenarios.includes(name)));
  return worker.replaceAll(
    /\{url:"assets\/([\w-]+)-[\w-]{8}\.js",revision:null\},?/g,
    (entry, name: string) => (others.has(name) ? "" : entry),
  );
}

/** Serves the directory under an arbitrary base path, as on a shared host. */
async function served(folder: string): Promise<StaticServer> {
  const server = await serveStatic(folder, "/some/deep/path/");
  onTestFinished(() => server.close());
  return server;
}

function kept(page: Page): Promise<void> {
  return until("the page is cached", () =>
    page.evaluate(
      async () => (await navigator.serviceWorker.getRegistration())?.active?.state === "activated",
    ),
  );
}

test("precaches every asset for offline use", () => {
  const loaded = readdirSync(`${pageFolder}/assets`).filter((file) => /\.(js|css|woff2)$/.test(file));
  expect(loaded.filter((file) => !worker.includes(`"assets/${file}"`))).toEqual([]);
});

browserTest(
  "a new version waits for the user to reload, and the app then works offline under any base path",
  async ({ browser }) => {
    const folder = `${pageFolder}-newer`;
    cpSync(pageFolder, folder, { recursive: true });
    onTestFinished(() => rmSync(folder, { recursive: true }));
    if (!isThorough) writeFileSync(`${folder}/sw.js`, workerWith(["leader-partition", "split-vote"]));
    const server = await served(folder);
    const { url } = server;
    const page = await newPage(browser, {
      viewport: { width: 1280, height: 720 },
      reducedMotion: "reduce",
    });
    onTestFinished(() => page.context().close());
    const exceptions: string[] = [];
    page.on("pageerror", (error) => exceptions.push(error.message));
    await page.goto(`${url}#/run/consensus/leader-partition`);
    await waitForRun(page);
    await kept(page);
    expect(await page.evaluate(async () => (await navigator.serviceWorker.ready).scope)).toBe(url);
    await expectManifest(page);

    appendFileSync(`${folder}/sw.js`, "\n// another version");
    await page.evaluate(async () => (await navigator.serviceWorker.getRegistration())?.update());
    await page.getByText("A new version of Lightcone is available.").waitFor();
    await scrubTo(page, 0.3);
    expect(await clock(page)).toBeGreaterThan(0);
    const isWaiting = (): Promise<boolean> =>
      page.evaluate(
        async () => (await navigator.serviceWorker.getRegistration())?.waiting instanceof ServiceWorker,
      );
    expect(await isWaiting()).toBe(true);
    const loading = page.waitForEvent("load");
    await page.getByRole("button", { name: "Reload to update" }).click();
    await loading;
    await waitForRun(page);
    expect(await isWaiting()).toBe(false);

    await server.close();
    await page.context().setOffline(true);
    await page.reload();
    await waitForRun(page);
    await page.goto(`${url}#/courses`);
    await page
      .getByRole("link", { name: /split vote/i })
      .first()
      .click();
    await waitForRun(page);
    await waitForFingerprint(page);
    await page.getByRole("button", { name: "Lesson options" }).click();
    await page.getByRole("button", { name: "Assumptions" }).click();
    await page
      .getByRole("dialog", { name: /^Assumptions/ })
      .getByRole("listitem")
      .first()
      .waitFor();
    await escape(page);
    const lesson = page.locator(".lesson");
    await until("the lesson is there", async () => ((await lesson.textContent()) ?? "").length > 100);
    // A URL with `?embed=1` must resolve to the same cached page.
    await page.goto(`${url}?embed=1`);
    await page.locator("#root main").waitFor();
    expect(exceptions).toEqual([]);
  },
);

/** Asserts that the web manifest and its icons load under the base path. */
async function expectManifest(page: Page): Promise<void> {
  const manifest = await page.evaluate(async () => {
    const link = document.querySelector<HTMLLinkElement>("link[rel=manifest]");
    const response = await fetch(link?.href ?? "");
    return (await response.json()) as { name: string; icons: { src: string; sizes: string }[] };
  });
  expect(manifest.name).toBe("Lightcone");
  for (const { src, sizes } of manifest.icons) {
    const size = await page.evaluate(async (address) => {
      const image = new Image();
      image.src = address;
      await image.decode();
      return `${image.naturalWidth}x${image.naturalHeight}`;
    }, src);
    if (sizes !== "any") expect([src, size]).toEqual([src, sizes]);
  }
}
