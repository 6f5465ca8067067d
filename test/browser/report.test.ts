import { readFileSync } from "node:fs";
import { strFromU8, unzipSync } from "fflate";
import { expect } from "vitest";
import { axeFindings, browserTest, screenshot } from "./browser.ts";
import { chooseFiles, openTab, waitForFingerprint } from "./run-page-steps.ts";

browserTest(
  "the Report tab writes an editable postmortem of a user's file, whose links open its runs",
  async ({ openPage }) => {
    const { page, problems } = await openPage("#/work");
    const buffer = readFileSync("scenarios/replication/async-failover.yaml");
    await chooseFiles(page, { name: "mine.yaml", mimeType: "application/yaml", buffer });
    const fingerprint = await waitForFingerprint(page);
    await openTab(page, "Report");
    const report = page.getByRole("article", { name: "Report" });
    await report.getByRole("row", { name: /^the cluster has mode set to async/ }).waitFor();
    expect(await report.getByRole("img").count()).toBe(2);
    expect(await axeFindings(page)).toEqual([]);
    const href = await report.getByRole("link", { name: "Figure 1" }).getAttribute("href");

    await page.getByRole("button", { name: "Edit text" }).click();
    const editor = page.getByRole("textbox", { name: "Report in Markdown" });
    await editor.fill(`Severity: high\n\n${await editor.inputValue()}`);
    expect(await axeFindings(page)).toEqual([]);
    await page.reload();
    await report.getByText("Severity: high").waitFor();
    const download = page.waitForEvent("download");
    await page.getByRole("button", { name: "Download with figures" }).click();
    const files = unzipSync(readFileSync(await (await download).path()));
    expect(Object.keys(files).map((name) => name.split(".").at(-1))).toEqual(["md", "svg", "svg", "yaml"]);
    expect(strFromU8(Object.values(files)[0]!)).toMatch(/^Severity: high/);

    const linked = await openPage(href!.slice(href!.indexOf("#")));
    expect(await waitForFingerprint(linked.page)).toBe(fingerprint);

    const changed = Buffer.concat([buffer, Buffer.from("# changed\n")]);
    await chooseFiles(page, { name: "mine.yaml", mimeType: "application/yaml", buffer: changed });
    // The changed file has the same fingerprint, so that does not show when it has opened.
    await report.waitFor({ state: "detached" });
    await waitForFingerprint(page);
    await openTab(page, "Report");
    await page.getByText("You edited this report for another version").waitFor();
    expect(await report.getByText("Severity: high").count()).toBe(0);
    expect([...problems, ...linked.problems]).toEqual([]);
  },
);

browserTest(
  "the Report tab keeps its format in the URL, and exports a design document",
  async ({ openPage }) => {
    const { page, problems } = await openPage(
      "#/run/consensus/leader-partition?workspace=report&report=capacity",
    );
    await page.getByRole("textbox", { name: "Growth" }).fill("fast");
    await page.getByRole("button", { name: "Apply" }).click();
    await page.waitForURL(/report=capacity%3Bgrowth%3Dfast/);
    await page.getByRole("alert").getByText("Cannot write this report").waitFor();
    expect(await axeFindings(page)).toEqual([]);
    await page.getByRole("textbox", { name: "Growth" }).fill("");
    await page.getByRole("button", { name: "Apply" }).click();
    await page.getByRole("combobox", { name: "Format" }).selectOption("design");
    await page.waitForURL(/report=design/);
    await page.reload();
    const diagram = page
      .getByRole("article", { name: "Report" })
      .getByRole("img", { name: "Container diagram" });
    await diagram.waitFor();
    expect(
      await diagram.evaluate((image: HTMLImageElement) => image.decode().then(() => image.naturalWidth)),
    ).toBeGreaterThan(100);
    for (const [width, height, colorScheme] of [
      [390, 844, "dark"],
      [1280, 720, "light"],
    ] as const) {
      await page.setViewportSize({ width, height });
      await page.emulateMedia({ colorScheme });
      await screenshot(page, `report-${width}`);
      expect(await axeFindings(page)).toEqual([]);
      expect(await page.getByRole("main").evaluate((main) => main.scrollWidth - main.clientWidth)).toBe(0);
    }

    await page.getByRole("button", { name: "Print" }).click();
    await page.frameLocator("iframe").getByText("Failure modes tried").waitFor({ state: "attached" });
    const download = page.waitForEvent("download");
    await page.getByRole("button", { name: "Download HTML" }).click();
    const saved = await openPage("about:blank", { offline: true });
    await saved.page.setContent(readFileSync(await (await download).path(), "utf8"));
    await saved.page
      .getByRole("img", { name: "Container diagram" })
      .evaluate((image: HTMLImageElement) => image.decode());
    expect(await axeFindings(saved.page)).toEqual([]);
    expect([...problems, ...saved.problems]).toEqual([]);
  },
);

browserTest("the Report tab reports a worker that dies without an error", async ({ openPage }) => {
  const { page } = await openPage("#/run/outages/k8gb-stale-dns");
  await waitForFingerprint(page);
  await openTab(page, "Report");
  await page.getByText(/^\d+ of about/).waitFor();
  // The call itself fails if the worker ends before it responds.
  await Promise.allSettled(
    page.workers().map((worker) => worker.evaluate('if (name === "lightcone experiment") close()')),
  );
  await page.getByRole("alert").getByText("Failed: a worker stopped unexpectedly").waitFor();
  await page.getByRole("button", { name: "Resume" }).click();
  await page.getByRole("button", { name: "Cancel" }).waitFor();
});

browserTest("the Report tab of a study defaults to the study's result", async ({ openPage }) => {
  const { page, problems } = await openPage("#/run/studies/checkout?workspace=report");
  await page.getByRole("heading", { name: /^Trade-off study: / }).waitFor();
  await page.getByRole("combobox", { name: "Format" }).selectOption("postmortem");
  await page.waitForURL(/report=postmortem/);
  expect(problems).toEqual([]);
});

browserTest("the Report tab locates the error in an invalid study", async ({ openPage }) => {
  const set = encodeURIComponent("study.decision=service");
  const { page } = await openPage(`#/run/studies/checkout?set=${set}&workspace=report&report=slo`);
  await page
    .getByRole("alert")
    .getByText(/checkout\.yaml:\d+:\d+: unknown candidate "service"/)
    .waitFor();
});
