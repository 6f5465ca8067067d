import { expect } from "vitest";
import { axeFindings, browserTest, screenshot } from "./browser.ts";

/** A static file that loads quickly because it runs none of the app's scripts. */
const PLAIN = "scenario.schema.json";

browserTest("the web app mounts without errors", async ({ openPage }) => {
  const { page, problems } = await openPage();
  await page.waitForSelector("#root main");
  await screenshot(page, "smoke");
  expect(problems).toEqual([]);
});

browserTest("axe detects a planted violation", async ({ openPage }) => {
  const { page } = await openPage(PLAIN);
  await page.setContent(
    "<html lang='en'><title>planted</title><main><h1>planted</h1><img src='data:,'></main>",
  );
  expect(await axeFindings(page)).toEqual([expect.stringContaining("image-alt")]);
});

browserTest("collects console errors, exceptions and failed requests", async ({ openPage }) => {
  const { page, problems } = await openPage(PLAIN);
  await page.evaluate(() => {
    console.error("planted error");
    setTimeout(() => {
      throw new Error("planted exception");
    });
  });
  await page.evaluate(() => fetch("http://127.0.0.1:1/planted-request").catch(() => undefined));
  for (const planted of ["planted error", "planted exception", "planted-request"]) {
    expect(problems).toContainEqual(expect.stringContaining(planted));
  }
});
