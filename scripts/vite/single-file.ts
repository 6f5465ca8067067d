import { readFileSync } from "node:fs";
import { deflateRawSync, gzipSync } from "node:zlib";
import { Zip, ZipPassThrough } from "fflate";
import type { Plugin, PluginOption } from "vite";
import { viteSingleFile } from "vite-plugin-singlefile";

const SINGLE_FILE_NAME = "lightcone.html";

/** Emits the web app as one self-contained HTML file. */
export function singleFile(): PluginOption {
  return [inlineAssets(), viteSingleFile({ outputFileName: SINGLE_FILE_NAME })];
}

/**
 * Copies the previously built single file into the web app, which offers it as a download. It is a second copy of the
 * whole app, so it is compressed.
 */
export function copySingleFile(): Plugin {
  return {
    name: "lightcone:copy-single-file",
    generateBundle() {
      const chunks: Uint8Array[] = [];
      const zip = new Zip((error, chunk) =>
        error === null ? chunks.push(chunk) : this.error(error.message),
      );
      const entry = new ZlibEntry(SINGLE_FILE_NAME);
      zip.add(entry);
      entry.push(readFileSync(`dist/${SINGLE_FILE_NAME}`), true);
      zip.end();
      this.emitFile({ type: "asset", fileName: "lightcone.zip", source: Buffer.concat(chunks) });
    },
  };
}

/** A ZIP entry that is compressed by zlib, whose output is 4% smaller than fflate's. It takes a single chunk. */
class ZlibEntry extends ZipPassThrough {
  /** The ZIP format's code for Deflate. */
  override compression = 8;

  protected override process(chunk: Uint8Array<ArrayBuffer>): void {
    this.ondata(null, deflateRawSync(chunk, { level: 9 }), true);
  }
}

/** Inlines the assets that the app would otherwise load by URL: workers, the scenario schema and the icon. */
function inlineAssets(): Plugin {
  return {
    name: "lightcone:inline-assets",
    enforce: "pre",
    resolveId: {
      filter: { id: /\?worker&url$/ },
      handler(source, importer) {
        return this.resolve(`${source}&inline`, importer);
      },
    },
    transform: {
      filter: { id: /\/src\/ui\/views\/editor\/scenario-schema\.ts$/ },
      handler(code) {
        // The schema is repetitive, and compression saves half a megabyte.
        const schema = gzipSync(readFileSync("public/scenario.schema.json")).toString("base64");
        const response = `fetch("data:application/gzip;base64,${schema}")
          .then(({ body }) => new Response(body.pipeThrough(new DecompressionStream("gzip"))))`;
        return { code: code.replace('fetch("scenario.schema.json")', () => response), map: null };
      },
    },
    transformIndexHtml: {
      order: "pre",
      handler(html) {
        const icon = toDataUrl("image/svg+xml", readFileSync("public/icon.svg", "utf8"));
        return html
          .replaceAll(/<link\s+rel="preload"[^>]*>/g, "")
          .replace("./icon.svg", icon.replaceAll('"', "&quot;"));
      },
    },
  };
}

function toDataUrl(mediaType: string, text: string): string {
  return `data:${mediaType},${text.replaceAll("%", "%25").replaceAll("#", "%23")}`;
}
