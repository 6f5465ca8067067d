import { existsSync, readdirSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import type { Plugin } from "vite";
import { AREAS, parseConcept, type Catalog, type ConceptFile } from "./concept-file.ts";
import { readYaml } from "./gallery.ts";

const INDEX_MODULE = "virtual:concepts";
const PAGE_PREFIX = "virtual:concept/";

/**
 * Provides the contents of `concepts/` as `virtual:concepts`, which is typed in `src/ui/concepts.d.ts`. The module has
 * the front matter of all pages, and loads the text of each on demand. An invalid page fails the build.
 */
export function concepts(): Plugin {
  return {
    name: "lightcone:concepts",
    resolveId: (source) =>
      source === INDEX_MODULE || source.startsWith(PAGE_PREFIX) ? `\0${source}` : undefined,
    load(id) {
      if (id === `\0${INDEX_MODULE}`) {
        const names = listConcepts();
        for (const name of names) this.addWatchFile(resolve(fileOf(name)));
        return indexModule(names);
      }
      if (!id.startsWith(`\0${PAGE_PREFIX}`)) return undefined;
      const name = id.slice(PAGE_PREFIX.length + 1);
      this.addWatchFile(resolve(fileOf(name)));
      const { head, sections, variants } = readConcept(name);
      // Percentiles require the full recording, which does not change the run.
      const figureSettings = head.figure && [
        ["view.figure", JSON.stringify(head.figure)],
        ["run.record", "full"],
      ];
      return `export default ${JSON.stringify({ sections, variants, figureSettings })};`;
    },
  };
}

function indexModule(names: readonly string[]): string {
  const heads = names
    .map((name) => ({ name, ...readConcept(name).head, figure: undefined }))
    .toSorted((a, b) => AREAS.indexOf(a.area) - AREAS.indexOf(b.area));
  const loaders = names.map((name) => `["${name}", () => import("${PAGE_PREFIX}${name}")]`);
  return `
    export const concepts = ${JSON.stringify(heads)};
    const loaders = new Map([${loaders.join()}]);
    export const readConcept = async (name) => (await loaders.get(name)?.())?.default;
  `;
}

function listConcepts(): string[] {
  return readdirSync("concepts")
    .filter((file) => file.endsWith(".md"))
    .map((file) => file.slice(0, -".md".length))
    .sort();
}

function readConcept(name: string): ConceptFile {
  return parseConcept(fileOf(name), readFileSync(fileOf(name), "utf8"), catalog);
}

const fileOf = (name: string): string => `concepts/${name}.md`;

const catalog: Catalog = {
  scenario: (name) => (existsSync(`scenarios/${name}.yaml`) ? readYaml(`scenarios/${name}.yaml`) : undefined),
  hasConcept: (name) => existsSync(fileOf(name)),
};
