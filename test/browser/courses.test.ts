import { expect } from "vitest";
import { axeFindings, browserTest } from "./browser.ts";
import { escape, waitForRun, predict, until } from "./run-page-steps.ts";

browserTest("a course leads from lesson to lesson and remembers which ones were read", async ({ visit }) => {
  const { page, problems } = await visit("#/courses");
  const path = page.getByRole("region", { name: "Start here" });
  await path.getByRole("link", { name: /^Start with lesson 1/ }).click();
  await waitForRun(page);
  expect(new URL(page.url()).hash).toBe("#/run/replication/single-point-of-failure?course=start-here");

  await predict(page);
  const lesson = page.getByRole("complementary", { name: "Lesson" });
  await lesson.getByText("Start here, 1 of 10").waitFor();
  await lesson
    .getByText("A single copy is unavailable while its server is down.", { exact: false })
    .waitFor();
  await lesson.getByRole("link", { name: /^Asynchronous failover/ }).click();
  await until("the next lesson is open", () => Promise.resolve(page.url().includes("async-failover?")));
  expect(new URL(page.url()).hash).toContain("course=start-here");

  await page.evaluate(() => (location.hash = "#/courses"));
  await path.getByRole("link", { name: /^Continue with lesson 2 / }).waitFor();
  await path.getByRole("link", { name: /^Read: Single point of failure/ }).waitFor();
  expect(await page.evaluate(() => localStorage.getItem("lightcone-read"))).toBe(
    '{"names":["replication/single-point-of-failure"]}',
  );
  expect(await axeFindings(path)).toEqual([]);
  expect(problems).toEqual([]);
});

browserTest("clicking a term in a lesson shows its definition and an example run", async ({ visit }) => {
  const { page, problems } = await visit("#/run/replication/quorum-overlap");
  await waitForRun(page);
  await predict(page);
  await page
    .getByRole("button", { name: /^majority/i })
    .or(page.getByRole("button", { name: /^quorums?$/i }))
    .first()
    .click();
  const definition = page.getByRole("dialog", { name: "Definition" });
  await definition
    .getByRole("link", { name: "Quorum overlap" })
    .or(definition.getByRole("link"))
    .first()
    .waitFor();
  await definition.getByText("See it in").waitFor();
  expect(await axeFindings(definition)).toEqual([]);
  await escape(page);
  await definition.waitFor({ state: "hidden" });
  expect(problems).toEqual([]);
});

browserTest("opens a comparison of two runs from the gallery in one click", async ({ visit }) => {
  const { page, problems } = await visit("#/courses");
  await page.getByRole("button", { name: /^Fencing/ }).click();
  await page.getByRole("region", { name: "Topologies of two runs" }).waitFor();
  await page.getByText("First differing outcome", { exact: false }).waitFor();
  expect(problems).toEqual([]);
});
