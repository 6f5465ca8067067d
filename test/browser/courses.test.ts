import { expect } from "vitest";
import { ENGINE } from "../../src/scenario/index.ts";
import { DEFAULT_SAVED_VIEW } from "../../src/ui/run/link/link-state.ts";
import { linkHash } from "../../src/ui/run/link/write-link.ts";
import { courseHash } from "../../src/ui/views/courses/course-file.ts";
import { axeFindings, browserTest } from "./browser.ts";
import { goToStep } from "./lesson-steps.ts";
import { escape, waitForRun } from "./run-page-steps.ts";

browserTest("a course leads from lesson to lesson and remembers which ones were read", async ({ visit }) => {
  const { page, problems } = await visit("#/courses");
  const path = page.getByRole("region", { name: "Start here" });
  await path.getByRole("link", { name: /^Start with lesson 1/ }).click();
  await waitForRun(page);
  expect(new URL(page.url()).hash).toBe("#/lesson/replication/what-is-a-replica?course=start-here");

  await goToStep(page, "Try");
  const lesson = page.getByRole("complementary", { name: "Lesson" });
  await lesson.getByText("Lesson 1 of 11").waitFor();
  await lesson.getByText("Next: Single point of failure. Replicas can be stale.").waitFor();
  await lesson.getByRole("link", { name: "Next lesson" }).click();
  await lesson.getByText("Lesson 2 of 11").waitFor();
  expect(new URL(page.url()).hash).toContain("course=start-here");

  await page.evaluate(() => (location.hash = "#/courses"));
  await path.getByRole("link", { name: /^Continue with lesson 2 / }).waitFor();
  await path.getByRole("link", { name: /^Read: What is a replica/ }).waitFor();
  expect(await page.evaluate(() => localStorage.getItem("lightcone-read"))).toBe(
    '{"names":["replication/what-is-a-replica"]}',
  );
  expect(await axeFindings(path)).toEqual([]);
  expect(problems).toEqual([]);
});

browserTest("clicking a term in a lesson shows its definition and an example run", async ({ visit }) => {
  const { page, problems } = await visit("#/lesson/pairs/cap?step=watch");
  await waitForRun(page);
  await page.getByRole("button", { name: "quorum", exact: true }).click();
  const definition = page.getByRole("dialog", { name: "Definition" });
  await definition.getByRole("link").first().waitFor();
  await definition.getByText("See it in").waitFor();
  expect(await axeFindings(definition)).toEqual([]);
  await escape(page);
  await definition.waitFor({ state: "hidden" });
  expect(problems).toEqual([]);
});

browserTest("opens a comparison of two runs from the gallery in one click", async ({ visit }) => {
  const { page, problems } = await visit("#/courses");
  await page.getByRole("link", { name: /With and without fencing/ }).click();
  for (const name of ["Without fencing", "With fencing"])
    await page.getByRole("region", { name, exact: true }).locator(".node").first().waitFor();
  expect(problems).toEqual([]);
});

browserTest("a gallery lesson that a course lists by its link stays in that course", async ({ openPage }) => {
  const { page } = await openPage("#/course", { reducedMotion: "reduce" });
  await page.getByText("Add a lesson of your own").click();
  await page.getByLabel("Lesson link").fill("#/lesson/replication/what-is-a-replica?hide=changes");
  await page.getByLabel("Lesson title").fill("My replicas");
  await page.getByRole("button", { name: "Add it" }).click();
  await page.getByRole("combobox", { name: "Add a lesson" }).selectOption("pairs/cap");
  await page.getByRole("link", { name: /^Start with lesson 1/ }).click();
  await waitForRun(page);
  await goToStep(page, "Explain");
  await page.getByText("Lesson 1 of 2").waitFor();
  expect(await page.getByRole("link", { name: "Next lesson" }).getAttribute("href")).toContain("pairs/cap");
});

browserTest("the handout link of a new course opens in another browser", async ({ openPage }) => {
  const { page } = await openPage("#/course", { reducedMotion: "reduce" });
  await page.getByRole("combobox", { name: "Add a lesson" }).selectOption("pairs/cap");
  const hash = await page.getByRole("link", { name: "Handout" }).getAttribute("href");
  const other = (await openPage(hash!, { reducedMotion: "reduce" })).page;
  await other.getByText("My course").waitFor();
  await other.locator(".sheet-choices").waitFor();
});

/** Returns a link such as Share creates on the Report tab of a user's own scenario. */
function reportLink(): Promise<string> {
  const text =
    "lightcone: 2\ntitle: Mine\nservices: { api: {} }\nclients: { users: { calls: api, rate: 5/s } }\nrun: { until: 1s }";
  const run = { lightcone: "run", version: 1, engine: ENGINE, set: [], branches: [], shown: 0 } as const;
  const view = { ...DEFAULT_SAVED_VIEW, workspace: "report", report: "design" } as const;
  const position = { timeUs: 0, selection: { kind: "none" }, view } as const;
  return linkHash({ run: { ...run, file: "mine.yaml", text, seed: "1" }, position }, undefined);
}

browserTest("a handout points to the studies and reports of a course", async ({ openPage }) => {
  const steps = [
    { lesson: `#/study/x/${"a".repeat(2_400)}`, title: "My study" },
    { lesson: await reportLink(), title: "My report" },
    { lesson: "#/study/studies/checkout", title: "Checkout" },
    { lesson: "#/run/studies/checkout?workspace=report&report=adr", title: "Decision" },
    { lesson: "b".repeat(500) },
  ];
  const hash = (await courseHash({ title: "Design", steps })).replace("#/", "#/handout/");
  const { page, problems } = await openPage(hash, { viewport: { width: 390, height: 844 } });
  await page.getByText(/^There is no lesson “b/).waitFor();
  const sheets = page.getByRole("article");
  expect(await sheets.getByRole("heading").allTextContents()).toEqual([
    "My study",
    "My report",
    "Checkout",
    "Decision",
  ]);
  expect(await sheets.getByRole("link", { name: "Open the report" }).first().getAttribute("href")).toBe(
    steps[1]!.lesson,
  );
  expect(await sheets.getByText(/^http/).count()).toBe(2);
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(390);
  expect([...(await axeFindings(page)), ...problems]).toEqual([]);
});

browserTest("the course editor adds studies, and says why it rejects a link", async ({ openPage }) => {
  const { page } = await openPage("#/course");
  await page.getByRole("combobox", { name: "Add a lesson" }).selectOption("#/study/studies/checkout");
  await page.getByText("Add a lesson of your own").click();
  await page.getByLabel("Lesson link").fill("https://example.com/#/glossary");
  await page.getByText(/^This is not a link to a lesson/).waitFor();
  await page.getByLabel("Lesson link").fill("https://example.com/#/study/studies/stores?seeds=3");
  await page.getByText("Enter a title for this step.").waitFor();
  await page.getByLabel("Lesson title").fill("Stores");
  await page.getByRole("button", { name: "Add it" }).click();
  await page.getByText("This link is in the course.").waitFor();
  const links = page.locator(".course-lessons a");
  expect(await links.evaluateAll((all) => all.map((link) => link.getAttribute("href")))).toEqual([
    "#/study/studies/checkout",
    "#/study/studies/stores?seeds=3",
  ]);
  expect(await links.first().textContent()).toMatch(/checkout/i);
});

browserTest("a report in a course links to the next step", async ({ openPage }) => {
  const steps = [{ lesson: await reportLink(), title: "My report" }, { lesson: "pairs/cap" }];
  const { page, problems } = await openPage(await courseHash({ title: "Design", steps }));
  await page.getByRole("link", { name: "My report" }).click();
  await page.getByRole("article", { name: "Report" }).waitFor();
  await page.getByRole("link", { name: /^Next: / }).click();
  await page.waitForURL(/pairs\/cap/);
  expect(problems).toEqual([]);
});
