import { cpSync, rmSync } from "node:fs";
import { build, preview } from "vite";
import type { TestProject } from "vitest/node";
import {
  findChromium,
  findFirefox,
  findWebkit,
  type ChromiumLaunch,
  type FirefoxLaunch,
  type WebkitLaunch,
} from "../setup/programs.ts";
import { asProduction } from "./as-production.ts";

declare module "vitest" {
  export interface ProvidedContext {
    /** The directory of the built web app. */
    pageFolder: string;
    /** The URL at which it is served, with a trailing slash. */
    pageUrl: string;
    /** Launch options, or null if the browser was not found, in which case its tests are skipped. */
    chromium: ChromiumLaunch | null;
    firefox: FirefoxLaunch | null;
    webkit: WebkitLaunch | null;
  }
}

/**
 * Global setup for the browser tests: finds the browsers, builds the web app for production and serves it on a free
 * port.
 */
export default async function setup(project: TestProject): Promise<() => Promise<void>> {
  project.provide("chromium", (await findChromium()) ?? null);
  project.provide("firefox", findFirefox() ?? null);
  project.provide("webkit", findWebkit() ?? null);

  const pageFolder = `dist/test/page-${process.pid}`;
  const config = { logLevel: "warn", build: { outDir: pageFolder, emptyOutDir: true } } as const;
  // `npm test` has already built the app.
  if (process.env["LIGHTCONE_BUILT"] === "1") cpSync("dist/page", pageFolder, { recursive: true });
  else await asProduction(() => build(config));
  const server = await preview({ ...config, preview: { host: "127.0.0.1", port: 0 } });
  const pageUrl = server.resolvedUrls?.local[0];
  if (pageUrl === undefined) throw new Error("the page's server gave no address");
  project.provide("pageFolder", pageFolder);
  project.provide("pageUrl", pageUrl);
  return async () => {
    await server.close();
    rmSync(pageFolder, { recursive: true });
  };
}
