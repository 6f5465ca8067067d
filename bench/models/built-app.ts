import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { chromium, type Browser } from "playwright-core";
import { build, preview } from "vite";
import { findChromium } from "../../test/setup/programs.ts";

/** A served production build of the web app, with a Chromium instance. */
export interface BuiltApp {
  readonly folder: string;
  /** Base URL, with a trailing slash. */
  readonly url: string;
  /** File name of the engine's worker script in `assets`. */
  readonly workerFile: string;
  readonly browser: Browser;
}

/** Source of a scenario with about a million events. */
export const MILLION_EVENTS_SCENARIO = readFileSync("bench/scenarios/million.yaml", "utf8");

/** Source of a million-event scenario with three systems and their clients. */
export const MILLION_EVENTS_MULTI_SYSTEM_SCENARIO = readFileSync(
  "bench/scenarios/million-of-systems.yaml",
  "utf8",
);

/** Builds and serves the web app, then runs `work`. Returns false if no browser is available. */
export async function withBuiltApp(work: (built: BuiltApp) => Promise<void>): Promise<boolean> {
  const launch = await findChromium();
  if (launch === undefined) return false;
  const folder = `dist/bench-page-${process.pid}`;
  const config = { logLevel: "warn", build: { outDir: folder, emptyOutDir: true } } as const;
  await build(config);
  const server = await preview({ ...config, preview: { host: "127.0.0.1", port: 0 } });
  const browser = await chromium.launch(launch);
  try {
    const url = server.resolvedUrls!.local[0]!;
    const assets = readdirSync(`${folder}/assets`);
    const workerFile = assets.find((file) => /^session\.worker-.*\.js$/.test(file))!;
    await work({ folder, url, workerFile, browser });
  } finally {
    await browser.close();
    await server.close();
    rmSync(folder, { recursive: true });
  }
  return true;
}

/** Adds an HTML page that runs `script` to the build and returns its URL. */
export async function addScriptPage(
  { folder, url }: BuiltApp,
  name: string,
  script: string,
): Promise<string> {
  await build({
    configFile: false,
    logLevel: "warn",
    build: {
      outDir: `${folder}/${name}`,
      copyPublicDir: false,
      target: "es2022",
      rolldownOptions: { input: { script }, output: { entryFileNames: "[name].js" } },
    },
  });
  writeFileSync(
    `${folder}/${name}/index.html`,
    `<!doctype html><script type="module" src="./script.js"></script>`,
  );
  return `${url}${name}/`;
}
