import type { Locator, Page } from "playwright-core";
import { expect } from "vitest";
import { browserTest } from "./browser.ts";
import {
  clock,
  inspector,
  nodeButton,
  waitForRun,
  predict,
  scrubTo,
  waitForClock,
  timeline,
  until,
  landing,
  openInspector,
} from "./run-page-steps.ts";

const button = (page: Page, name: string): Locator => page.getByRole("button", { name, exact: true });

const textOf = async (page: Page): Promise<string> =>
  (await inspector(page)
    .locator(".event-text")
    .first()
    .textContent()
    .catch(() => "")) ?? "";

/** Waits until the inspector shows the state before and after the selected event. */
const changed = (page: Page, like: RegExp): Promise<void> =>
  inspector(page).locator(".changes").filter({ hasText: like }).waitFor();

browserTest("links in the inspector select their target and move the playhead to it", async ({ visit }) => {
  const { page, problems } = await visit(landing);
  await waitForRun(page);
  await predict(page);
  await scrubTo(page, 0.45);
  const head = inspector(page).getByRole("heading", { level: 2 }).first();

  // Follow a log entry to its append and to its commit.
  await nodeButton(page, "n4").click();
  await inspector(page)
    .getByRole("button", { name: /^Entry\s+3\b/ })
    .click();
  await page.getByText("n4 appends entry 3 of term 2 here.").waitFor();
  await waitForClock(page, 2.133);
  await inspector(page).getByText("State before and after").waitFor();
  await changed(page, /role.*candidate, term 2.*leader, term 2/);
  await button(page, "Go to commit").click();
  await page.getByText("n4 learns of the commit of entry 3").waitFor();
  await changed(page, /commitIndex.*2.*3/);
  const committed = await clock(page);

  // Follow one of its causes.
  await inspector(page).locator(".why button").nth(1).click();
  await until("the cause is earlier", async () => (await clock(page)) < committed);

  // Follow a pending timer.
  await nodeButton(page, "n4").click();
  await inspector(page)
    .getByRole("button", { name: /^heartbeat fires at/ })
    .click();
  await until("it fires", async () => (await head.textContent())?.startsWith("Event") === true);
  expect(await inspector(page).locator(".event-text").textContent()).toBe("n4: the heartbeat timer fires");

  // Step to the node's next event and back. The selection follows.
  const fires = await head.textContent();
  await button(page, "Next event of n4").click();
  await until("the next one is shown", async () => (await head.textContent()) !== fires);
  await timeline(page).focus();
  await page.keyboard.press("Shift+ArrowLeft");
  await until("and the one before", async () => (await head.textContent()) === fires);

  // Follow a message that it sends, then follow the message to its delivery.
  await inspector(page)
    .getByRole("button", { name: /^AppendEntries to n5/ })
    .click();
  await until("a message is shown", async () => /in flight/.test((await head.textContent()) ?? ""));
  await button(page, "Go to delivery").click();
  await until("it arrives", async () => (await textOf(page)).startsWith("n5 receives AppendEntries from n4"));

  // Inspect a link that crosses the partition.
  await nodeButton(page, "n1").click();
  await inspector(page)
    .getByRole("group", { name: "Links of n1" })
    .getByRole("button", { name: "n4" })
    .click();
  const partitioned = inspector(page).getByText("partitioned: drops all messages");
  await until("both directions are cut", async () => (await partitioned.count()) === 2);
  await inspector(page)
    .getByRole("button", { name: /^last: / })
    .first()
    .click();
  await until("what was dropped last", async () => /cannot reach|is lost|receives/.test(await textOf(page)));
  expect(problems).toEqual([]);
});

browserTest(
  "navigates from an operation's invocation and completion, an event row and a chart point",
  async ({ visit }) => {
    const { page, problems } = await visit(landing);
    await waitForRun(page);
    await predict(page);
    await scrubTo(page, 0.6);
    await page.getByRole("tab", { name: "History" }).click();
    await page.getByRole("searchbox", { name: "Find operations" }).fill("write x 5");
    const history = page.getByRole("table", { name: "History" });
    await until("it is found", async () => (await history.locator("tbody tr").count()) === 1);
    await history.getByRole("button", { name: "write x 5" }).click();
    const invoked = await clock(page);
    await history.getByRole("button", { name: "ok" }).click();
    await until("the playhead is at the response", async () => (await clock(page)) > invoked);
    expect(await history.locator("tr.selected").count()).toBe(1);
    await inspector(page)
      .getByRole("heading", { name: /^write x 5/ })
      .waitFor();

    await page.getByRole("tab", { name: "Events" }).click();
    await page.getByRole("searchbox", { name: "Find events" }).fill("dropped");
    await page.getByRole("table", { name: "Events" }).getByRole("button").first().click();
    await inspector(page)
      .getByRole("heading", { name: /^Event / })
      .waitFor();

    // Use the keyboard to reach the bin with the slowest operation, then open that operation.
    await page.getByRole("tab", { name: "Charts" }).click();
    const latency = page.getByRole("slider", { name: "Latency of all completed operations over time" });
    await latency.focus();
    await page.keyboard.press("Home");
    const slow = async (): Promise<boolean> =>
      /p99 [1-9][\d.]* s/.test((await latency.getAttribute("aria-valuetext")) ?? "");
    for (let press = 0; press < 100 && !(await slow()); press++) await page.keyboard.press("ArrowRight");
    await page.keyboard.press("Enter");
    await inspector(page).getByRole("button", { name: "Go to completion" }).waitFor();
    const said = await inspector(page).locator(".facts").first().textContent();
    expect(said).toMatch(/after [1-9][\d.]* s/);

    // Repeat with the pointer, and with the table view.
    const at = await clock(page);
    await page
      .locator(".plot-body")
      .nth(2)
      .click({ position: { x: 120, y: 40 } });
    await until("it goes there", async () => (await clock(page)) !== at);
    await button(page, "More charts").click();
    await button(page, "As a table").click();
    await page
      .getByRole("table", { name: /^Operations completed/ })
      .getByRole("button")
      .first()
      .click();
    await until("and back", async () => (await clock(page)) < 0.5);
    expect(problems).toEqual([]);
  },
);

browserTest(
  'labels claims true or false, so that "not linearizable" is never shown as valid',
  async ({ visit }) => {
    const { page } = await visit("#/run/consensus/lease-read");
    await waitForRun(page);
    await predict(page);
    await openInspector(page, "Results");
    const claims = inspector(page).locator(".claims .verdict");
    await claims.first().waitFor();
    for (const word of await claims.allTextContents()) expect(["true", "false", "unknown"]).toContain(word);
    // A witness links to its operation.
    const witness = inspector(page).locator(".evidence .textual");
    await witness.last().click();
    await inspector(page).getByRole("button", { name: "Go to invocation" }).waitFor();
  },
);
