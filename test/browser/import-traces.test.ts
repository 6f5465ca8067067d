import { expect } from "vitest";
import { call, toOtlp, traces } from "../importers/traces/recording.ts";
import { axeFindings, browserTest } from "./browser.ts";
import { waitForFingerprint } from "./run-page-steps.ts";

const SPANS = toOtlp(
  traces(40, 1, (at) => ({
    service: "web",
    from: at,
    to: at + 102,
    children: [call("web", { service: "db", from: at + 1, to: at + 101 })],
  })),
);

browserTest("imports traces, asks for an assumption, and opens the scenario", async ({ openPage }) => {
  const { page, problems } = await openPage("#/import", { reducedMotion: "reduce" });
  const choose = async (button: string, name: string, text: string): Promise<void> => {
    const chooser = page.waitForEvent("filechooser");
    await page.getByRole("button", { name: button }).click();
    await (await chooser).setFiles({ name, mimeType: "application/json", buffer: Buffer.from(text) });
  };
  await choose(
    "Choose files",
    "deployment.yaml",
    "apiVersion: apps/v1\nkind: Deployment\nmetadata: { name: cart }\n",
  );
  await page.getByText("found no spans").waitFor();
  await choose("Add files", "spans.txt", SPANS);
  await page.getByRole("row", { name: /^db\.get 40 100\sms 100\sms/ }).waitFor();
  await page.getByText("Deployment cart").waitFor();
  const limit = page.getByLabel("The real value of services.db.concurrency");
  await limit.fill("many");
  await limit.press("Enter");
  await page.getByRole("alert").getByText("whole number").waitFor();
  expect(await axeFindings(page)).toEqual([]);
  await limit.fill("3");
  await limit.press("Enter");
  await page.getByRole("heading", { name: "As imported, the capacity is 30/s" }).waitFor();
  expect(await page.locator(".import-loads > div").last().innerText()).toMatch(/^Capacity\s+30\/s\s*$/);
  await page.getByRole("button", { name: "Open the scenario" }).click();
  await waitForFingerprint(page);
  expect(problems).toEqual([]);
});
