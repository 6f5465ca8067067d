import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { build, type Plugin } from "vite";
import { checks } from "./bundler-options.ts";
import { listYamlFiles, nameOf } from "./gallery.ts";

const MODULE = "virtual:thumbnails";
const CACHE = "dist/thumbnails";
const RENDERER = "scripts/vite/draw-thumbnail.ts";
const FIGURES = "src/session/analysis/figures";

/**
 * Provides `virtual:thumbnails` (typed in `src/ui/gallery.d.ts`): a small SVG of each lesson's key figure. The files are
 * cached by a hash of the scenario, the engine version and the drawing code.
 *
 * @param simulates - Whether to draw the thumbnails that are not cached, which runs their scenarios. Otherwise they are
 *   left out, so that an ordinary build stays fast.
 */
export function thumbnails({ simulates }: { readonly simulates: boolean }): Plugin {
  return {
    name: "lightcone:thumbnails",
    resolveId: (source) => (source === MODULE ? `\0${source}` : undefined),
    async load(id) {
      if (id !== `\0${MODULE}`) return undefined;
      const lessons = listLessons();
      const missing = lessons.filter(({ path }) => !existsSync(path));
      if (simulates && missing.length > 0) {
        const { drawThumbnail } = await loadRenderer();
        for (const [index, { file, text, path }] of missing.entries()) {
          if (index % 10 === 0)
            console.error(`Drawing thumbnails, which are then cached: ${index} of ${missing.length}`);
          writeFileSync(path, await drawThumbnail(file, text));
        }
      }
      const drawn = lessons.filter(({ path }) => existsSync(path));
      const imports = drawn.map(
        ({ path }, index) => `import url${index} from ${JSON.stringify(`${path}?url`)};`,
      );
      const entries = drawn.map(({ file }, index) => `${JSON.stringify(nameOf(file))}: url${index}`);
      return `${imports.join("\n")}\nexport const thumbnails = { ${entries.join(", ")} };`;
    },
  };
}

/** Bundles the renderer with the engine, because Node cannot import TypeScript. */
async function loadRenderer(): Promise<typeof import("./draw-thumbnail.ts")> {
  const outDir = `${CACHE}/renderer`;
  await build({
    configFile: false,
    logLevel: "error",
    ssr: { noExternal: true },
    build: { ssr: RENDERER, outDir, copyPublicDir: false, rolldownOptions: { checks } },
  });
  return import(pathToFileURL(resolve(outDir, "draw-thumbnail.js")).href);
}

export function isThumbnail(file: string): boolean {
  return file.replaceAll("\\", "/").includes(`/${CACHE}/`);
}

/** Returns the scenarios that have a lesson, each with the path of its cached thumbnail. */
function listLessons(): { file: string; text: string; path: string }[] {
  const sources = [
    RENDERER,
    "src/scenario/engine.ts",
    ...readdirSync(FIGURES).map((name) => `${FIGURES}/${name}`),
  ];
  const code = createHash("sha256");
  for (const source of sources) code.update(readFileSync(source));
  return listYamlFiles("scenarios").flatMap((file) => {
    const text = readFileSync(file, "utf8");
    const hash = code.copy().update(text).digest("hex").slice(0, 12);
    return /^lesson:/m.test(text)
      ? { file, text, path: resolve(CACHE, `${hash}.svg`).replaceAll("\\", "/") }
      : [];
  });
}
