import { readFile } from "node:fs/promises";
import type { Page } from "playwright-core";
import { expect } from "vitest";
import { axeFindings, browserTest } from "./browser.ts";
import { countControlsAtRest } from "./run-page-steps.ts";

browserTest("the catalog is filtered by product, symptom and cause", async ({ visit }) => {
  const { page, problems } = await visit("#/outages?product=HikariCP");
  const titles = page.getByRole("heading", { level: 3 });
  await page.getByText(/^1 of \d+ outages$/).waitFor();
  expect(await titles.allTextContents()).toEqual([expect.stringContaining("HikariCP")]);
  await page.getByRole("combobox", { name: "Cause" }).selectOption("clock error");
  await page.getByText("No outage matches these filters.").waitFor();
  expect(page.url()).toContain("#/outages?product=HikariCP&cause=clock+error");
  await page.getByRole("button", { name: "Show all" }).click();
  await page.getByText(/^(\d+) of \1 outages$/).waitFor();
  expect(await axeFindings(page)).toEqual([]);
  expect(problems).toEqual([]);
});

browserTest("an outage compares both runs, and its timeline opens the run at a step", async ({ visit }) => {
  const { page, problems } = await visit("#/outages/hikaricp-pool-deadlock");
  const row = page.getByRole("row", { name: /^Free of deadlock/ });
  await row.waitFor();
  expect(await row.getByRole("cell").allTextContents()).toEqual(["No", "Yes"]);
  expect(await axeFindings(page)).toEqual([]);
  await page.locator(".outage-timeline a").first().click();
  await page.waitForURL(/#\/run\/outages\/hikaricp-pool-deadlock\?.*at=10s/);
  expect(problems).toEqual([]);
});

browserTest("a timeline without reported times says why", async ({ visit }) => {
  const { page } = await visit("#/outages/hikaricp-pool-deadlock");
  await page.getByText("The sources give no times for these steps.").waitFor();
});

browserTest("a concept lists its outages, and an unknown outage is reported", async ({ visit }) => {
  const { page } = await visit("#/learn/failover");
  await page.locator('aside a[href^="#/outages/"]').first().click();
  await page.getByRole("heading", { level: 2, name: "Timeline" }).waitFor();
  await page.evaluate(() => void (location.hash = "#/outages/y2k"));
  await page.getByText('There is no outage "y2k"').waitFor();
});

browserTest("the URL of an outage's page records which run is shown", async ({ visit }) => {
  const { page } = await visit("#/outages/hikaricp-pool-deadlock");
  await page.getByRole("button", { name: "With the fix" }).click();
  expect(page.url()).toMatch(/#\/outages\/hikaricp-pool-deadlock\?variant=2$/);
  await page.reload();
  await page.getByRole("button", { name: "With the fix", pressed: true }).waitFor();
});

browserTest("a teacher adds an outage to a course, and prints its whole entry", async ({ visit }) => {
  const { page, problems } = await visit("#/course");
  await page.getByRole("combobox", { name: "Add a lesson" }).selectOption("outages/github-2018-failover");
  await page.getByRole("link", { name: "Handout" }).first().click();
  const sheet = page.locator(".sheet");
  await sheet.waitFor();
  expect(await sheet.getByRole("heading", { level: 2 }).allTextContents()).toEqual([
    "As it happened: Any replica can be promoted",
    "With the fix: No promotion across regions",
    "What happened",
    "Timeline",
    "What the replay shows",
    "Reported figures",
    "Assumed figures",
    "Substitute",
    "What the model omits",
    "Sources",
  ]);
  expect(await sheet.textContent()).toMatch(/Reported 22:52 UTCSimulated 15\ss.*https:\/\/github\.blog\//);
  expect(await axeFindings(page)).toEqual([]);
  expect(problems).toEqual([]);
});

browserTest("a projected outage names every node and region", async ({ visit }) => {
  const { page, problems } = await visit("#/teach");
  await page.getByRole("combobox", { name: /^Present/ }).selectOption("outages/github-2018-failover");
  const side = page.getByRole("region", { name: "As it happened" });
  await side.locator(".region").first().waitFor();
  expect(await side.locator(".region").allTextContents()).toEqual(["east", "west", "cloud"]);
  expect(await side.locator(".node-label text:first-child").allTextContents()).toEqual(
    "mysql1 mysql2 orchestrator1 orchestrator2 raft1 raft2 raft3".split(" "),
  );
  await page.keyboard.press("PageDown");
  await page.getByText("The East Coast data center loses its connection.").waitFor();
  expect(await axeFindings(page)).toEqual([]);
  expect(problems).toEqual([]);
});

const STILL = { reducedMotion: "reduce" } as const;
const RAFT_SUMMARY = /Two operators each remove/;

/** Copies the link for a class from the open share dialog. */
async function copyClassLink(page: Page): Promise<string> {
  await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  await page.getByRole("button", { name: "Copy link for a class" }).click();
  return new URL(await page.evaluate(() => navigator.clipboard.readText())).hash;
}

browserTest("the class link of an outage opens its lesson", async ({ openPage }) => {
  const { page } = await openPage("#/teach");
  await page.getByRole("combobox", { name: /^Class link/ }).selectOption("outages/raft-2015-membership-bug");
  await page.getByRole("checkbox", { name: "read the lesson", exact: true }).waitFor();
  const student = await openPage(await copyClassLink(page));
  await student.page.getByText("Step 1 of 3: Setup").waitFor();
  await student.page.getByRole("region", { name: "With the fix" }).getByText("Linearizable").waitFor();
  await student.page.getByRole("button", { name: "Lesson options" }).click();
  await student.page.getByRole("button", { name: "Assumptions" }).click();
  const facts = student.page.getByRole("dialog");
  await facts.getByRole("heading", { name: "Assumed figures" }).waitFor();
  await facts.locator('a[href^="https://"]').first().waitFor();
  expect(await axeFindings(facts)).toEqual([]);
  expect(student.problems).toEqual([]);
});

browserTest("the class link of the fixed run keeps the fix, and offers no lesson", async ({ openPage }) => {
  const { page } = await openPage("#/outages/raft-2015-membership-bug?variant=2", STILL);
  await page.getByRole("link", { name: "Open this run" }).click();
  const fingerprintOf = (one: Page) => one.locator("[data-fingerprint]").getAttribute("data-fingerprint");
  const fixed = await fingerprintOf(page);
  await page.getByRole("button", { name: "Share" }).click();
  const link = await copyClassLink(page);
  expect(await page.getByRole("checkbox", { name: /lesson/ }).count()).toBe(0);
  expect(decodeURIComponent(link)).toContain("set=cluster.options.bug=none");
  const student = await openPage(link, STILL);
  for (const one of [page, student.page]) {
    await one.getByText("This run changes “bug” of the cluster to none.").waitFor();
    expect(await one.getByText(RAFT_SUMMARY).count()).toBe(0);
  }
  expect(await fingerprintOf(student.page)).toBe(fixed);
  expect(student.problems).toEqual([]);
});

const GITHUB = "#/lesson/outages/github-2018-failover";

/** Returns the highest tick of each y axis. */
const topTicks = (page: Page): Promise<unknown[]> =>
  page
    .locator(".key-figure")
    .evaluateAll((all) => all.map((one) => [...one.querySelectorAll(".plot-y")].at(-1)?.textContent));

browserTest("an outage's lesson has at most 20 controls", async ({ openPage }) => {
  const { page } = await openPage(GITHUB, STILL);
  await page.getByText("Some figures are reported").waitFor();
  await expect.poll(() => page.locator(".key-figure").count()).toBe(2);
  expect(await countControlsAtRest(page)).toBeLessThanOrEqual(20);
});

browserTest(
  "the handout of an edited outage keeps its facts, and its figures share their axes",
  async ({ openPage }) => {
    const { page, problems } = await openPage(`${GITHUB}?step=explain`, STILL);
    await expect.poll(() => topTicks(page)).toEqual(["60", "60"]);
    await page.getByRole("button", { name: "Lesson options" }).click();
    await page.getByRole("button", { name: "Edit lesson" }).click();
    await page.getByRole("textbox", { name: "Question" }).fill("Are writes lost?");
    await page.getByRole("textbox", { name: /^Answers/ }).fill("Yes\nNo");
    await page.getByRole("button", { name: "Handout" }).click();
    const sheet = page.locator(".sheet");
    await sheet.getByRole("heading", { name: "Substitute" }).waitFor();
    expect(await sheet.getByRole("table").count()).toBe(0);
    expect(await sheet.textContent()).not.toMatch(/95[46]|discards its extra writes|github\.blog/);
    await page.getByRole("checkbox", { name: "With answers" }).check();
    await expect.poll(() => topTicks(page)).toEqual(["60", "60"]);
    const row = sheet.getByRole("row", { name: /^Writes missing/ });
    expect(await row.getByRole("cell").allTextContents()).toEqual(["956", "0"]);
    expect(await sheet.textContent()).toMatch(
      /Are writes lost\?.*Reported 22:52 UTCSimulated 15\ss.*Assumed figures.*https:\/\/github\.blog\//,
    );
    expect(await axeFindings(page)).toEqual([]);

    await page.evaluate(() => void (location.hash = "#/course"));
    await page.locator("option", { hasText: /^GitHub.* \(edited\)/ }).waitFor({ state: "attached" });
    expect(problems).toEqual([]);
  },
);

browserTest("a question that was just added hides the outcomes", async ({ openPage }) => {
  const { page, problems } = await openPage("#/lesson/outages/hikaricp-pool-deadlock", STILL);
  await page.getByRole("button", { name: "Lesson options" }).click();
  await page.getByRole("button", { name: "Edit lesson" }).click();
  await page.getByRole("textbox", { name: "Question" }).fill("Is there a deadlock?");
  await page.getByRole("textbox", { name: /^Answers/ }).fill("Yes\nNo");
  await page.getByRole("button", { name: "Done" }).click();
  await page.getByRole("button", { name: "Next: Predict" }).click();
  await page.getByText("Not known yet").first().waitFor();
  await page.waitForFunction(() => (history.state as { answer?: unknown }).answer === undefined);
  expect(await page.locator("body").innerText()).not.toMatch(/No deadlock|0% vs\. 100%/);
  await page.getByRole("button", { name: "Lesson options" }).click();
  await page.getByRole("button", { name: "Assumptions" }).click();
  const facts = page.getByRole("dialog");
  await facts.getByRole("heading", { name: "Assumed figures" }).waitFor();
  expect(await facts.getByRole("heading", { name: /Reported|Sources|model omits/ }).count()).toBe(0);
  expect(problems).toEqual([]);
});

browserTest("a changed run of an outage is named in its link, handout and files", async ({ openPage }) => {
  const teacher = await openPage("#/lesson/outages/zalando-2019-dns-oom?step=try", STILL);
  await teacher.page.getByRole("button", { name: /^A DNS cache/ }).click();
  await teacher.page.waitForURL(/set=/);
  const { page, problems } = await openPage(new URL(teacher.page.url()).hash, STILL);
  await teacher.page.close();
  const change = "Both runs change “page” of aggregator to specify cache and steps";
  await page.getByText("Step 4 of 4: Try").waitFor();
  await page.getByRole("region", { name: "Changed run" }).getByText(change).waitFor();
  await page.getByRole("note").getByText(change).waitFor();
  await page.getByRole("button", { name: "Lesson options" }).click();
  await page.getByRole("button", { name: "Edit lesson" }).click();
  await page.getByRole("button", { name: "Use the changed run" }).click();
  const download = page.waitForEvent("download", (one) => one.suggestedFilename().endsWith(".md"));
  await page.getByRole("button", { name: "Download files" }).click();
  expect(await readFile(await (await download).path(), "utf8")).toMatch(
    /## Explain.*### Reported figures.*### Assumed figures.*### What the model omits.*### Sources.*<https:/s,
  );
  await page.getByRole("button", { name: "Handout" }).click();
  const sheet = page.locator(".sheet");
  await sheet.getByRole("heading", { name: `Changed run: ${change}` }).waitFor();
  expect(await sheet.getByRole("columnheader").allTextContents()).toEqual([
    "Outcome",
    "Changed run",
    "With the fix",
  ]);
  expect(await sheet.textContent()).toMatch(
    /Simulated 17\.5\ss.*A DNS cache.*Reported figures.*Assumed figures.*Sources/,
  );
  expect(await sheet.textContent()).not.toContain("the pods are killed whenever they start");
  expect(problems).toEqual([]);
});

browserTest("the timeline of a lesson has times, and marks the latest event", async ({ openPage }) => {
  const { page } = await openPage("#/lesson/outages/kafka-last-replica-standing?step=watch&at=19s", STILL);
  expect(await page.locator(".lesson li[aria-current]").textContent()).toMatch(
    /^18\ss: The leader loses power/,
  );
});

browserTest("a lesson defines goodput only if its picture shows it", async ({ openPage }) => {
  const { page } = await openPage("#/lesson/overload/black-hole-server?step=watch", STILL);
  const note = page.getByText("In the picture, goodput");
  await note.waitFor();
  await page.evaluate(() => void (location.hash = "#/teach"));
  await page.setViewportSize({ width: 1280, height: 720 });
  await page.getByRole("combobox", { name: /^Present/ }).selectOption("outages/slack-2021-scale-down");
  await page.getByRole("button", { name: "Next: Watch" }).click();
  await page.locator(".lesson li[aria-current]").waitFor();
  expect([await note.count(), await note.isVisible()]).toEqual([1, false]);
});

browserTest("a pair says that its second run is being computed", async ({ openPage }) => {
  const { page } = await openPage(`${GITHUB}?step=watch`);
  const side = page.getByRole("region", { name: "With the fix" });
  await side.getByText("Computing this run…").waitFor();
  await side.getByText("Computing this run…").waitFor({ state: "detached" });
  await side.locator(".region").first().waitFor();
});

for (const [name, labels] of [
  ["github-2018-failover", ["West promoted", "956 writes lost", "primary: 956 vs. 0"]],
  [
    "kafka-last-replica-standing",
    ["deletes acknowledged messages", "broker2 cut off", "broker1 loses power"],
  ],
  ["slack-2021-scale-down", ["Hourly peak", "Scale-down disabled", "Provisioning repaired"]],
  ["zalando-2019-dns-oom", ["Memory limit raised", "DNS server out of memory"]],
  ["nats-one-power-failure", ["n3 loses power"]],
  ["raft-2015-membership-bug", ["Behind"]],
] as const)
  browserTest(`the projected figure of ${name} keeps its labels`, async ({ openPage }) => {
    const { page } = await openPage("#/teach", STILL);
    await page.setViewportSize({ width: 1280, height: 720 });
    await page.getByRole("combobox", { name: /^Present/ }).selectOption(`outages/${name}`);
    await page.getByRole("button", { name: "Next: Watch" }).click();
    await page.getByRole("button", { name: "Next: Explain" }).click();
    for (const hasText of labels) await page.locator("svg text, .run-result", { hasText }).first().waitFor();
    const clipped = await page
      .locator(".pair-outcome > span:not(.quiet)")
      .evaluateAll((all) => all.filter((one) => one.scrollWidth > one.clientWidth).length);
    expect(clipped).toBe(0);
    // The figure can be redrawn at any time, so its labels are found and measured in one step.
    const overflowing = await page.evaluate(() =>
      Array.from(document.querySelectorAll(".key-figure text.tf")).flatMap((one) =>
        one.getBoundingClientRect().right > one.closest("svg")!.getBoundingClientRect().right
          ? one.textContent
          : [],
      ),
    );
    expect(overflowing).toEqual([]);
  });

browserTest("the URL keeps the choices that describe one's own outage", async ({ openPage }) => {
  const { page } = await openPage("#/outages/new?product=etcd,y2k", STILL);
  await page.getByText("Part of this link cannot be used: y2k.").waitFor();
  await page.getByLabel("Symptom").selectOption("unavailability");
  await page.getByRole("button", { name: "Open the scenario" }).click();
  await page.getByRole("button", { name: "Share" }).waitFor();
  await page.goBack();
  expect(await page.getByLabel("Data store").inputValue()).toBe("etcd");
  expect(page.url()).toContain("#/outages/new?product=etcd&symptom=unavailability");
});
