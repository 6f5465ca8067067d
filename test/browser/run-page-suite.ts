import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { beforeAll, expect, inject, onTestFinished, test } from "vitest";
import { isThorough } from "../thorough.ts";
import type { DrivenPage } from "./driven-page.ts";
import { unpack } from "./scenario-url.ts";
import { hostPage } from "./host-page.ts";
import { until } from "./run-page-steps.ts";
import { serveStatic } from "./static-server.ts";

/**
 * A copy of the built page with a leading script that collects errors. W3C WebDriver does not report errors, and a
 * script injected later would miss the first ones.
 */
const fileName = "collects-complaints.html";
const collector = `<script>
  const complaints = [];
  for (const kind of ["error", "warn"]) console[kind] = (...words) => complaints.push(kind + ": " + words.join(" "));
  addEventListener("unhandledrejection", ({ reason }) => complaints.push("rejection: " + reason));
  const onError = ({ message, target }) => complaints.push("error: " + (message ?? target.src ?? target.href));
  addEventListener("error", onError, { capture: true });
</script>`;

/**
 * Defines the run page tests for one browser. Each test continues from the state that the previous one left in `page`.
 */
export function testRunPage(name: string, page: () => DrivenPage): void {
  beforeAll(async () => {
    const html = readFileSync(`${inject("pageFolder")}/index.html`, "utf8");
    writeFileSync(`${inject("pageFolder")}/${fileName}`, html.replace("<head>", `<head>${collector}`));
    await page().goto(`${inject("pageUrl")}${fileName}#/lesson/consensus/leader-partition`);
  });

  const text = (selector: string): Promise<string> =>
    page()
      .evaluate(`document.querySelector(${JSON.stringify(selector)})?.textContent ?? ""`)
      .then((found) => String(found));
  const attribute = async (selector: string, key: string): Promise<string> =>
    String(await page().evaluate(`document.querySelector("${selector}")?.getAttribute("${key}") ?? ""`));
  const clock = async (): Promise<number> => Number(await attribute(".timeline", "aria-valuenow")) / 1e6;
  const fingerprint = (): Promise<string> => attribute(".run-page", "data-fingerprint");
  const openOptions = async (): Promise<void> => {
    await page().click(".speed-now");
    // The panel is moved into the window after its content has loaded.
    await until("the options are open", async () => (await page().evaluate(areOptionsInView)) as boolean);
  };

  test("plays automatically and renders", async () => {
    await until("a run is computed", async () => /^[0-9a-f]{16}$/.test(await fingerprint()));
    await until("the clock advances", async () => (await clock()) > 0.02);
    expect(await page().evaluate("document.querySelectorAll('.topology .node').length")).toBe(5);
    await page().click(".workspace-bar nav > :nth-child(2)");
    await until("the diagram is there", async () => (await text(".space-time")) !== "");
    await until("the diagram has colors", async () => (await page().evaluate(inksOfDiagram)) as boolean);
    if (isThorough) mkdirSync("dist/screenshots", { recursive: true });
    if (isThorough) writeFileSync(`dist/screenshots/page-in-${name}.png`, await page().screenshot());
  });

  test("pauses, steps and resumes on click", async () => {
    await openOptions();
    await page().click("[aria-label='To the start']");
    await page().evaluate(slowest);
    await page().click(".speed-now");
    await page().click("[aria-label=Play]");
    await until("it plays", async () => (await clock()) > 0);
    await page().click("[aria-label=Pause]");
    const at = await clock();
    await page().click("[aria-label='Step one event']");
    await until("it steps", async () => (await clock()) > at);
    const stepped = await clock();
    await page().click("[aria-label=Play]");
    await until("it plays on", async () => (await clock()) > stepped);
    expect(await text(".playback-time")).toMatch(/^\d/);
  });

  test("injects a fault", async () => {
    // This also pauses playback.
    await openOptions();
    await page().click("[aria-label='To the next key event']");
    await page().click(".speed-now");
    const before = await fingerprint();
    // The first click selects the node, unless it is selected already.
    const isSelected = "document.querySelector('.topology .node').getAttribute('aria-haspopup') === 'menu'";
    if (!(await page().evaluate(isSelected))) {
      await page().click(".topology .node");
      await until("the node is selected", async () => (await page().evaluate(isSelected)) as boolean);
    }
    await page().click(".topology .node");
    await until("the menu opens", async () => (await text("[role=menuitem]")) !== "");
    await page().evaluate(
      "Array.from(document.querySelectorAll('[role=menuitem]')).find((item) => item.textContent === 'Crash').id = 'crash'",
    );
    await page().click("#crash");
    await until("another run", async () => {
      const now = await fingerprint();
      return /^[0-9a-f]{16}$/.test(now) && now !== before;
    });
    expect(await page().evaluate("document.querySelector('.topology [aria-label*=crashed]') !== null")).toBe(
      true,
    );
  });

  test("restores the same branch and time from its URL", async () => {
    const hash = (): Promise<string> => page().evaluate("location.hash") as Promise<string>;
    await until("the address holds the branch and its state", async () => {
      const now = await hash();
      return now.startsWith("#/x/") && unpack(now).position.stateHash !== undefined;
    });
    const address = await hash();
    const shown = async (): Promise<string[]> =>
      Promise.all([
        fingerprint(),
        attribute(".timeline", "aria-valuenow"),
        attribute(".timeline", "data-event"),
      ]);
    const before = await shown();
    await page().evaluate("void (location.hash = '#/learn')");
    await until("the Learn page", async () => (await text(".site-page h2")) !== "");
    await page().evaluate(`void (location.hash = ${JSON.stringify(address)})`);
    await until("the same again", async () => JSON.stringify(await shown()) === JSON.stringify(before));
    // No notice means that the recomputed state matches the hash in the link.
    expect(await text(".notices")).toBe("");
  });

  test("logs no errors or warnings", async () => {
    expect(await page().evaluate("complaints")).toEqual([]);
    await page().evaluate("void console.error('planted')");
    expect(await page().evaluate("complaints")).toEqual(["error: planted"]);
  });

  test("computes the run in a sandboxed frame with an opaque origin", async () => {
    const frame = hostPage("/lightcone/?embed=1#/run/consensus/first-election");
    const server = await serveStatic(inject("pageFolder"), "/lightcone/", { "/": frame });
    onTestFinished(() => server.close());
    await page().goto(new URL("/", server.url).href);
    const last = (): Promise<unknown> =>
      page().evaluate("heard.findLast(({ type }) => type === 'state') ?? {}");
    await until("the run is computed", async () => "fingerprint" in ((await last()) as object));
    expect(await last()).toMatchObject({ lightcone: 1, isDone: true, computedUs: 1_000_000 });
  });
}

/** Script that selects the slowest playback speed, so that no run ends during a test. */
const slowest = `(() => {
  const slider = document.querySelector(".playback-options [type=range]");
  // React passes over what is set by its own property.
  Object.getOwnPropertyDescriptor(HTMLInputElement.prototype, "value").set.call(slider, slider.min);
  slider.dispatchEvent(new Event("input", { bubbles: true }));
})()`;

/** Script that returns whether the playback options are loaded and within the window. */
const areOptionsInView = `(() => {
  const box = document.querySelector(".playback-options:has([type=range])")?.getBoundingClientRect();
  return box !== undefined && box.top >= 0 && box.bottom <= innerHeight;
})()`;

/** Script that returns whether the diagram's canvas shows more than its background. */
const inksOfDiagram = `(() => {
  const canvas = document.querySelector("canvas");
  const { data } = canvas.getContext("2d").getImageData(0, 0, canvas.width, canvas.height);
  return new Set(new Uint32Array(data.buffer)).size > 8;
})()`;
