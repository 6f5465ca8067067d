import { readFileSync } from "node:fs";
import type { Browser, Page } from "playwright-core";
import { expect } from "vitest";
import { pendingMessages } from "../../src/runtime/index.ts";
import { createRun, ENGINE, parseScenario } from "../../src/scenario/index.ts";
import { readTraceFile } from "../../src/session/exports/index.ts";
import { exportParts, faultSpansOf } from "../../src/session/index.ts";
import { newPage, browserTest, screenshot } from "./browser.ts";
import {
  waitForFingerprint,
  openFaults,
  openCompareChooser,
  waitForRun,
  openShare,
  scrubTo,
  until,
  landing,
} from "./run-page-steps.ts";

const election = "#/run/consensus/first-election?seed=7";

interface Saved {
  readonly name: string;
  readonly bytes: Buffer;
}

async function save(page: Page, button: string): Promise<Saved> {
  const download = page.waitForEvent("download");
  await page.getByRole("button", { name: button, exact: true }).click();
  const file = await download;
  await until(
    "the message is shown",
    async () => (await page.getByText(`Saved ${file.suggestedFilename()}.`).count()) > 0,
  );
  return { name: file.suggestedFilename(), bytes: readFileSync(await file.path()) };
}

browserTest("the web app exports the same data as Node for the same run", async ({ visit }) => {
  const { page, problems } = await visit(election);
  await waitForRun(page);
  await waitForFingerprint(page);
  await openShare(page);
  const file = "scenarios/consensus/first-election.yaml";
  const parsed = parseScenario(readFileSync(file, "utf8"), file);
  if (!parsed.ok) throw new Error("not a scenario");
  const run = createRun(parsed.value, { seed: "7", trace: "full" });
  run.advance();
  const { cluster, scenario, seed } = run;
  const facts = {
    cluster,
    trace: cluster.kernel.trace,
    pending: pendingMessages(cluster),
    faults: faultSpansOf(cluster, cluster.kernel.trace),
    scenario,
    seed,
    engine: ENGINE,
  };
  const csv = await save(page, "CSV");
  expect(csv.name).toBe("first-election.seed-7.events.csv");
  expect(csv.bytes.toString()).toBe([...exportParts("csv", facts)].join(""));
  const history = await save(page, "Jepsen history");
  const entries = (text: string): string[] => text.split("\n").filter((line) => line.startsWith("{"));
  expect(entries(history.bytes.toString())).toEqual(entries([...exportParts("jepsen", facts)].join("")));
  for (const format of ["Perfetto", "ShiViz", "OpenTelemetry"]) {
    const { name, bytes } = await save(page, format);
    expect(readTraceFile(bytes.toString(), name), format).toMatchObject({ ok: true, value: { seed: "7" } });
  }
  expect(problems).toEqual([]);
});

/** Takes a screenshot of an exported image on its own, for manual review. */
async function pictureAlone(
  browser: Browser,
  { bytes }: Saved,
  name: string,
  width: number,
  height: number,
): Promise<void> {
  const alone = await newPage(browser, { viewport: { width, height } });
  await alone.goto(`data:image/svg+xml;base64,${bytes.toString("base64")}`);
  await screenshot(alone, `picture-${name.toLowerCase().replaceAll(/\W/g, "-")}`);
  await alone.context().close();
}

/** Parses an SVG document as XML and summarizes its structure. */
function readSvg(
  page: Page,
  svg: string,
): Promise<{
  errors: number;
  ids: string[];
  uses: string[];
  words: string;
  size: (string | null)[];
  foreign: number;
}> {
  return page.evaluate((text) => {
    const xml = new DOMParser().parseFromString(text, "image/svg+xml");
    const all = [...xml.querySelectorAll("*")];
    const values = all.flatMap((element) => [...element.attributes].map(({ value }) => value));
    return {
      errors: xml.querySelectorAll("parsererror").length,
      ids: all.flatMap(({ id }) => (id === "" ? [] : [id])),
      uses: values.flatMap((value) => [...value.matchAll(/url\(#([^)]+)\)/g)].map(([, id]) => id!)),
      words: [...xml.querySelectorAll("text")].map(({ textContent }) => textContent).join(" "),
      size: ["width", "height", "viewBox"].map((name) => xml.documentElement.getAttribute(name)),
      foreign:
        all.filter((element) => element.hasAttribute("class") || element.localName === "script").length +
        values.filter((value) => value.includes("var(") || /url\((?!#)/.test(value)).length,
    };
  }, svg);
}

browserTest(
  "exports the topology view and the diagram as standalone images in both themes",
  async ({ browser, visit }) => {
    const { page, problems } = await visit(landing);
    await waitForRun(page);
    await waitForFingerprint(page);
    await scrubTo(page, 0.35);
    await openShare(page);
    for (const colorScheme of ["light", "dark"] as const) {
      await page.emulateMedia({ colorScheme });
      for (const what of ["Topology", "Space-time diagram"]) {
        const svg = await save(page, `${what} as SVG`);
        expect(svg.name).toBe(`leader-partition.seed-42.${what === "Topology" ? "topology" : "diagram"}.svg`);
        const read = await readSvg(page, svg.bytes.toString());
        expect(read.errors).toBe(0);
        expect(read.foreign).toBe(0);
        expect(new Set(read.ids).size).toBe(read.ids.length);
        expect(read.uses.length).toBeGreaterThan(0);
        for (const id of read.uses) expect(read.ids).toContain(id);
        for (const word of ["n1", "n5", "c2", "seed 42"]) expect(read.words).toContain(word);
        expect(read.words).toMatch(/leader, t/i);
        const [width, height, viewBox] = read.size;
        expect(viewBox).toBe(`0 0 ${width} ${height}`);
        await pictureAlone(browser, svg, `${what}-${colorScheme}`, Number(width), Number(height));
        if (colorScheme === "dark") continue;
        const png = await save(page, `${what} as PNG`);
        expect([png.bytes.readUInt32BE(16), png.bytes.readUInt32BE(20)]).toEqual([
          Number(width) * 2,
          Number(height) * 2,
        ]);
      }
      await screenshot(page, `share-exports-${colorScheme}`);
    }
    expect(problems).toEqual([]);
  },
);

browserTest("exports two compared runs as one image that labels each run", async ({ browser, visit }) => {
  const { page, problems } = await visit(landing);
  const original = await waitForFingerprint(page);
  await scrubTo(page, 0.15);
  await openFaults(page.locator(".node").nth(2));
  await page.getByRole("menuitem", { name: "Crash", exact: true }).click();
  await waitForFingerprint(page, original);
  await scrubTo(page, 0.24);
  await openCompareChooser(page);
  await page.getByRole("dialog").getByRole("button", { name: "Compare" }).click();
  await page.locator(".compare-parting").getByText("They diverge").waitFor();
  await until("both are drawn", async () => (await page.locator(".topology-drawing .node").count()) === 10);
  await openShare(page);
  for (const what of ["Topology", "Space-time diagram"]) {
    const svg = await save(page, `${what} as SVG`);
    const read = await readSvg(page, svg.bytes.toString());
    expect(read.errors).toBe(0);
    expect(new Set(read.ids).size).toBe(read.ids.length);
    for (const id of read.uses) expect(read.ids).toContain(id);
    for (const word of ["A crash n3", "B main, seed 42"]) expect(read.words).toContain(word);
    expect(read.words.match(/\bn5\b/g)!.length).toBeGreaterThanOrEqual(2);
    const [width, height] = read.size.map(Number);
    await pictureAlone(browser, svg, `${what}-compared`, width!, height!);
  }
  expect(problems).toEqual([]);
});
