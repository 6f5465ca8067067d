import { readdirSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { deflateRawSync } from "node:zlib";
import type { Plugin } from "vite";

const INDEX_MODULE = "virtual:docs";
const PACKED_QUERY = "?packed";

/**
 * Provides `virtual:docs` (typed in `src/ui/docs.d.ts`): an index of `docs/`, with a lazy loader for each page. The pages are compressed,
 * because the package contains them once in the web app and once in the single file.
 */
export function docs(): Plugin {
  return {
    name: "lightcone:docs",
    resolveId: (source) => (source === INDEX_MODULE ? `\0${source}` : undefined),
    load(id) {
      if (id.endsWith(`.md${PACKED_QUERY}`)) {
        const packed = deflateRawSync(readFileSync(id.slice(0, -PACKED_QUERY.length)), { level: 9 });
        return `export default "${packed.toString("base64url")}";`;
      }
      if (id !== `\0${INDEX_MODULE}`) return undefined;
      const files = readdirSync("docs").filter((file) => file.endsWith(".md"));
      for (const file of files) this.addWatchFile(resolve("docs", file));
      const text = files.map((file) => readFileSync(`docs/${file}`, "utf8")).join("\n");
      const images = [...new Set(text.match(/(?<=!\[.*\]\()[\w-]+\.png(?=\))/g))];
      return `
        ${images.map((file, index) => `import image${index} from "/docs/${file}";`).join("\n")}
        export const images = { ${images.map((file, index) => `"${file}": image${index}`).join(", ")} };
        const pages = import.meta.glob("/docs/*.md", { query: "${PACKED_QUERY}", import: "default" });
        export const docs = ${JSON.stringify(files.sort().map(indexEntry))};
        export const readPackedDoc = (name) => pages["/docs/" + name + ".md"]?.();
      `;
    },
  };
}

function indexEntry(file: string): object {
  const prose = readFileSync(`docs/${file}`, "utf8").replaceAll(/^```[^]*?^```/gm, "");
  const [title, ...sections] = Array.from(prose.matchAll(/^##? (.+)$/gm), ([, text]) =>
    text!.replaceAll("`", ""),
  );
  return { name: file.slice(0, -".md".length), title, sections };
}
