import { readFileSync } from "node:fs";
import type { Page } from "playwright-core";
import { expect, inject } from "vitest";
import { browserTest, screenshot } from "./browser.ts";
import {
  chooseFiles,
  escape,
  waitForFingerprint,
  openFaults,
  waitForRun,
  openShare,
  scrubTo,
  readShareDetails,
  until,
  toMyWork,
} from "./run-page-steps.ts";

const calm = { reducedMotion: "reduce" } as const;
const election = "#/run/consensus/first-election";

async function crashAt(page: Page, share: number): Promise<void> {
  await scrubTo(page, share);
  await openFaults(page.locator(".topology .node").first());
  await page.getByRole("menuitem", { name: "Crash", exact: true }).click();
  await page.getByText("(manual)").first().waitFor();
}

browserTest("saves, lists, opens, renames, deletes and restores a named run", async ({ visit }) => {
  const { page, problems } = await visit(election);
  await waitForRun(page);
  await crashAt(page, 0.4);
  const facts = await readShareDetails(page);
  const dialog = await openShare(page);
  await dialog.getByRole("textbox", { name: "Name of the saved run" }).fill("My election");
  await dialog.getByRole("button", { name: "Save", exact: true }).click();
  await dialog.getByText("Saved as “My election”").waitFor();
  await dialog.getByRole("textbox", { name: "Name of the saved run" }).fill("A second one");
  await dialog.getByRole("button", { name: "Save", exact: true }).click();
  await dialog.getByText("Saved as “A second one”").waitFor();
  await escape(page);

  await toMyWork(page);
  const kept = page.getByRole("region", { name: "Saved runs" });
  await kept
    .getByText(/First election, at 0\.4\d\d s, 2 branches/)
    .first()
    .waitFor();
  await screenshot(page, "library");
  await kept.getByRole("link", { name: "My election" }).click();
  await waitForRun(page);
  await until("the same state", async () => (await readShareDetails(page)) === facts);

  await toMyWork(page);
  await kept.getByRole("button", { name: "Rename My election" }).click();
  await page.keyboard.type("Another name");
  await page.keyboard.press("Enter");
  await kept.getByRole("link", { name: "Another name" }).waitFor();
  await kept.getByRole("button", { name: "Delete Another name" }).click();
  await kept.getByRole("button", { name: "Undo" }).click();
  await kept.getByRole("link", { name: "Another name" }).waitFor();
  const saving = page.waitForEvent("download");
  await kept.getByRole("button", { name: "Download Another name" }).click();
  const saved = JSON.parse(readFileSync(await (await saving).path(), "utf8")) as { lightcone: string };
  expect(saved.lightcone).toBe("run");
  await kept.getByRole("button", { name: "Delete A second one" }).click();
  await kept.getByText("Deleted “A second one”").waitFor();
  await page.reload();
  await kept.getByRole("link", { name: "Another name" }).waitFor();
  expect(await page.getByText("A second one").count()).toBe(0);
  expect(problems).toEqual([]);
});

browserTest("offers unsaved work after its tab is closed, until it is saved", async ({ openPage }) => {
  const { page, problems } = await openPage(election, calm);
  await waitForRun(page);
  await crashAt(page, 0.6);
  const facts = await readShareDetails(page);
  await until("the address follows", async () => Promise.resolve(page.url().includes("#/x/")));
  const base = page.url().replace(/#.*/, "");
  // Open another tab in the same browser, and close the first without warning.
  const next = await page.context().newPage();
  await page.close();
  await next.goto(base);
  await next.getByText(/You were at 0\.6\d* s of “First election”, with 2 branches/).waitFor();
  await next.getByRole("button", { name: "Continue", exact: true }).click();
  await next.getByRole("heading", { level: 1, name: "First election" }).waitFor();
  await until("the same state", async () => (await readShareDetails(next)) === facts);
  // The prompt appears only once. After that, the run is listed in My work.
  await next.goto(base);
  await next.locator(".home-cluster .node").first().waitFor();
  await next.waitForTimeout(500);
  expect(await next.getByText(/You were at/).count()).toBe(0);

  await toMyWork(next);
  const unsaved = next.getByRole("region", { name: "Drafts" });
  await unsaved.getByRole("button", { name: "Save First election" }).click();
  await next.keyboard.press("Enter");
  await next.getByText("Renamed to First election").waitFor({ state: "attached" });
  await next
    .getByRole("region", { name: "Saved runs" })
    .getByRole("link", { name: "First election" })
    .waitFor();
  await unsaved.getByText("None yet").waitFor();
  expect(problems).toEqual([]);
});

browserTest("reports unavailable or full browser storage and keeps working", async ({ openPage }) => {
  // Start from a blank page, so that storage can be stubbed before the app loads.
  const { page, problems } = await openPage("about:blank", calm);
  await page.addInitScript(() => {
    const { open } = IDBFactory.prototype;
    const refuseAs = (name: string) => (): never => {
      throw new DOMException("refused", name);
    };
    IDBFactory.prototype.open = refuseAs("SecurityError");
    addEventListener("full", () => {
      IDBFactory.prototype.open = open;
      IDBObjectStore.prototype.put = refuseAs("QuotaExceededError");
    });
  });
  await page.goto(new URL(election, inject("pageUrl")).href);
  await waitForRun(page);
  await crashAt(page, 0.5);
  const nothing = /Browser storage is unavailable/;
  await page.getByText(nothing).waitFor();
  await until("the address follows", async () => Promise.resolve(page.url().includes("#/x/")));
  const dialog = await openShare(page);
  const keep = dialog.getByRole("button", { name: "Save", exact: true });
  await keep.click();
  await dialog.getByText(nothing).waitFor();
  await page.evaluate(() => dispatchEvent(new Event("full")));
  await keep.click();
  await dialog.getByText(/Browser storage for this page is full/).waitFor();
  expect(problems).toEqual([]);
});

browserTest(
  "opens an exported trace as its run, and explains why a foreign trace cannot be opened",
  async ({ visit }) => {
    const { page, problems } = await visit(election);
    await waitForRun(page);
    await crashAt(page, 0.5);
    const fingerprint = await waitForFingerprint(page);
    const dialog = await openShare(page);
    const saving = page.waitForEvent("download");
    await dialog.getByRole("button", { name: "Perfetto", exact: true }).click();
    const buffer = readFileSync(await (await saving).path());
    await escape(page);
    await toMyWork(page);
    await chooseFiles(page, { name: "trace.json", mimeType: "application/json", buffer });
    await waitForRun(page);
    expect(await waitForFingerprint(page)).toBe(fingerprint);
    // Wait until the URL reflects the first file.
    await page.waitForURL(/#\/x\//);
    const foreign = Buffer.from('{"traceEvents":[{"ph":"X","ts":1,"pid":1,"tid":1,"name":"a"}]}');
    await chooseFiles(page, { name: "other.json", mimeType: "application/json", buffer: foreign });
    await page.getByText(/a trace for Perfetto .* that Lightcone did not write/).waitFor();
    expect(await page.locator(".topology .node").count()).toBe(5);
    expect(problems).toEqual([]);
  },
);
