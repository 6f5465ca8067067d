import { existsSync, readFileSync, renameSync, rmSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { build } from "vite";
import { inject } from "vitest";
import { createRun, parseScenario } from "../../src/scenario/index.ts";
import { asProduction } from "./as-production.ts";

/** The address of the page as one file. `npm test` has built it beside the page; elsewhere whoever asks first builds it. */
export async function pageAsFile(): Promise<string> {
  const file = `${inject("pageFolder")}/lightcone.html`;
  if (!existsSync(file)) {
    // Whole at once: another worker may ask meanwhile.
    const outDir = `${inject("pageFolder")}-${process.pid}`;
    await asProduction(() => build({ mode: "one-file", logLevel: "warn", build: { outDir } }));
    renameSync(`${outDir}/lightcone.html`, file);
    rmSync(outDir, { recursive: true });
  }
  return pathToFileURL(file).href;
}

/** Of the first lesson, which the page opens with. */
export function fingerprintInNode(): string {
  const file = "scenarios/consensus/leader-partition.yaml";
  const scenario = parseScenario(readFileSync(file, "utf8"), file);
  if (!scenario.ok) throw new Error(`${file} cannot be read`);
  const run = createRun(scenario.value);
  while (run.advance() === "running");
  return run.result().fingerprint;
}
