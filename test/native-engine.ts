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
/** Front ends need the test runner's module transforms, or depend on the location of their source files. */
const FRONT_ENDS = ["ui", "cli", "library", "index.ts"];

/** The engine's modules, also those of a copy beside them, for `server.deps.external`. */
export const nativeModules = /\/dist\/test\/engine[^/]*\//;

/**
 * Has tests run the engine as Node's own modules. The runner turns each use of an imported name into a look-up in an object, which makes
 * runs several times slower. Types are taken out, nothing else. A file has its source's time, and is written anew when that is another one,
 * later or earlier. Left out while files are watched, where a change has to show at once.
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
      await translateEngine();
      return targetOf(file);
    },
  };
}

let translation: Promise<void> | undefined;

/** The folder with the engine's modules as JavaScript. */
export async function translateEngine(): Promise<string> {
  await (translation ??= translate());
  return translated;
}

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
  // Several runners may do this at once: a file is there whole or not at all.
  const partial = `${target}.${process.pid}`;
  writeFileSync(partial, code.replace(/(\bfrom\s*|\bimport\s*\(?\s*)"(\.[^"]+)\.ts"/g, '$1"$2.js"'));
  utimesSync(partial, changedMs / 1000, changedMs / 1000);
  renameSync(partial, target);
}

function changeOf(file: string): number {
  return Math.round(statSync(file).mtimeMs);
}
