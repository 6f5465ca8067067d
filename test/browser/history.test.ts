import { readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect } from "vitest";
import { axeFindings, browserTest } from "./browser.ts";
import { chooseFiles, until } from "./run-page-steps.ts";

/** Bob reads 1 after 2 was written. */
const history = [
  '{"process":"alice","type":"invoke","f":"write","value":1,"time":1000000}',
  '{"process":"alice","type":"ok","f":"write","value":1,"time":2000000}',
  '{"process":"alice","type":"invoke","f":"write","value":2,"time":3000000}',
  '{"process":"alice","type":"ok","f":"write","value":2,"time":4000000}',
  '{"process":"bob","type":"invoke","f":"read","time":5000000}',
  '{"process":"bob","type":"ok","f":"read","value":1,"time":6000000}',
].join("\n");

const file = (name: string, text: string): { name: string; mimeType: string; buffer: Buffer } => ({
  name,
  mimeType: "text/plain",
  buffer: Buffer.from(text),
});

browserTest(
  "a recorded history opens at its violation, and can be inspected, shared and saved as a report",
  async ({ openPage, visit }) => {
    const { page, problems } = await visit("#/analyze");
    await chooseFiles(page, file("h.jsonl", history));
    await page.getByRole("heading", { name: "invalid linearizable" }).waitFor();
    const details = page.getByRole("region", { name: "The selected operation" });
    await details.getByRole("heading", { name: "read = 1" }).waitFor();
    expect(await details.getByRole("listitem").first().textContent()).toContain(
      "2 after write 2 by alice, line 4",
    );

    const drawing = page.getByRole("group", { name: /^Drawing of the operations/ });
    const widthOf = async (): Promise<number> =>
      (await drawing.locator(".witness-bar.culprit").boundingBox())!.width;
    const before = await widthOf();
    await drawing.focus();
    await page.keyboard.press("+");
    await until("it is wider", async () => (await widthOf()) > before);
    await page.keyboard.press("ArrowLeft");
    await details.getByRole("heading", { name: "write 2" }).waitFor();
    expect(await axeFindings(page)).toEqual([]);

    const download = page.waitForEvent("download");
    await page.getByRole("button", { name: "Save report" }).click();
    const report = join(tmpdir(), `lightcone-report-${process.pid}.html`);
    writeFileSync(report, readFileSync(await (await download).path()));

    await page.getByRole("button", { name: "Copy link" }).waitFor();
    await page.reload();
    await page.getByRole("heading", { name: "invalid linearizable" }).waitFor();
    expect(problems).toEqual([]);

    const alone = await openPage(pathToFileURL(report).href);
    await alone.page.getByRole("heading", { name: "invalid linearizable" }).waitFor();
    await alone.page.getByRole("button", { name: "sequential: valid" }).click();
    await alone.page.getByRole("heading", { name: "valid sequential" }).waitFor();
    await alone.page.getByText("The next stronger level, linearizable, is violated").waitFor();
    await alone.page.getByRole("group", { name: /^Drawing of the history/ }).waitFor();
    expect(alone.problems).toEqual([]);
  },
);

browserTest("combines per-client files into one history", async ({ visit }) => {
  const { page } = await visit("#/history");
  const operation = (ClientId: number, Input: object, Call: number, Output: object | null): string =>
    JSON.stringify({ ClientId, Input, Call, Output, Return: Call + 5 });
  const files = [
    file("client-1.json", operation(1, { f: "write", key: "x", value: 1 }, 10, null)),
    file("client-2.json", operation(2, { f: "read", key: "x" }, 20, { value: 2 })),
  ];
  await chooseFiles(page, files);
  await page.getByRole("heading", { name: "invalid linearizable" }).waitFor();
  await page.getByText("2 operations of 2 processes").waitFor();
});

browserTest("reports the line of an error in a history", async ({ visit }) => {
  const { page } = await visit("#/history");
  await page.getByRole("textbox", { name: "Or paste it" }).fill(`${history}\n${history.split("\n")[1]!}`);
  await page.getByRole("button", { name: "Check", exact: true }).click();
  await page.getByRole("alert").getByText("pasted history:7:1").waitFor();
  await page.getByRole("link", { name: "Check another" }).click();
  await page.reload();
  expect(await page.getByRole("textbox", { name: "Or paste it" }).inputValue()).toContain(history);
});
