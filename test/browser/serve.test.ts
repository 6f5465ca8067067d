import { mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { inject, onTestFinished } from "vitest";
import { startServer } from "../../src/cli/commands/serve/server.ts";
import { browserTest } from "./browser.ts";

const scenario = (title: string, program = "raft"): string =>
  `lightcone: 2\ntitle: ${title}\ncluster: { program: ${program}, nodes: 3 }\nrun: { until: 1s }\n`;

browserTest(
  "lightcone serve shows the current file, even with an active service worker",
  async ({ openPage }) => {
    const folder = mkdtempSync(join(tmpdir(), "lightcone-serve-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const file = join(folder, "mine.yaml");
    writeFileSync(file, scenario("Original"));
    const server = await startServer({ root: inject("pageFolder"), port: 0, file });
    if (!server.ok) throw new Error(server.error.problem);
    onTestFinished(server.value.close);

    const { page } = await openPage(server.value.url, { serviceWorkers: "allow" });
    const shows = (name: string): Promise<void> => page.getByRole("heading", { level: 1, name }).waitFor();
    await shows("Original");
    await page.waitForFunction(() => navigator.serviceWorker.controller !== null);

    writeFileSync(`${file}.new`, scenario("Renamed"));
    renameSync(`${file}.new`, file);
    await shows("Renamed");

    writeFileSync(file, scenario("Invalid", "rafd"));
    await page.getByText("mine.yaml:3:").first().waitFor();
    await page.reload();
    await page.getByText("mine.yaml:3:").first().waitFor();

    writeFileSync(file, scenario("Corrected"));
    await shows("Corrected");
  },
);
