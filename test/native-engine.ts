import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, resolve } from "node:path";
import { transformWithOxc, type Plugin } from "vite";

const sources = resolve("src");
const translated = resolve("dist/test/engine");
/** Front ends need the test runner's module transforms or depend on the location of their source files. */
const FRONT_ENDS = ["ui", "cli", "library", "index.ts"];

/** Matches the compiled engine modules. Used for `server.deps.external`. */
export const nativeModules = /\/dist\/test\/engine\//;

/**
 * Returns a Vite plugin that makes tests load the engine as native Node modules.
 *
 * The test runner turns each use of an imported name into a property lookup, which makes simulations several times
 * slower. This plugin only strips types. Each output file gets the modification time of its source and is regenerated
 * whenever the two differ. The plugin is disabled in watch mode, where changes must take effect immediately.
 */
export function nativeEngine(): Plugin {
  return {
    name: "lightcone:native-engine",
    enforce: "pre",
    async resolveId(source, importer) {
      if (process.env["VITEST_MODE"] === "WATCH" || importer === undefined || !source.startsWith("."))
        return undefined;
      const file = resolve(dirname(importer), source);
      if (!file.startsWith(`${sources}/`) || !file.endsWith(".ts") || FRONT_ENDS.includes(layerOf(file)))
        return undefined;
      await (translation ??= translate());
      return targetOf(file);
    },
  };
}

/** The engine is compiled once per process. */
let translation: Promise<void> | undefined;

function layerOf(file: string): string {
  return file.slice(sources.length + 1).split("/", 1)[0]!;
}

function targetOf(file: string): string {
  return join(translated, `${file.slice(sources.length + 1, -".ts".length)}.js`);
}

async function translate(): Promise<void> {
  const files = readdirSync(sources, { recursive: true, encoding: "utf8" })
    .map((name) => join(sources, name))
    .filter((file) => file.endsWith(".ts") && !FRONT_ENDS.includes(layerOf(file)));
  await Promise.all(files.map(translateFile));
}

async function translateFile(file: string): Promise<void> {
  const target = targetOf(file);
  const changedMs = changeOf(file);
  if (existsSync(target) && changeOf(target) === changedMs) return;
  const { code } = await transformWithOxc(readFileSync(file, "utf8"), file, { sourcemap: false });
  mkdirSync(dirname(target), { recursive: true });
  // Several test runners may write this file concurrently, so replace it atomically.
  const partial = `${target}.${process.pid}`;
  writeFileSync(partial, code.replace(/(\bfrom\s*|\bimport\s*\(?\s*)"(\.[^"]+)\.ts"/g, '$1"$2.js"'));
  utimesSync(partial, changedMs / 1000, changedMs / 1000);
  renameSync(partial, target);
}

function changeOf(file: string): number {
  return Math.round(statSync(file).mtimeMs);
}
