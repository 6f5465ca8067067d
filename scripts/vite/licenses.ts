/**
 * Writes the license notices of bundled packages. Vite's `build.license` is not enough, because it omits workers, fonts,
 * nested builds and NOTICE files.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import type { Plugin } from "vite";

/** Folders of the packages in the current build, including its workers and nested builds. */
const bundled = new Set<string>();

/** Records the packages of a worker or nested build for `licenseNotices`. */
export function collectLicenses(): Plugin {
  return {
    name: "lightcone:collect-licenses",
    generateBundle(_, bundle) {
      for (const output of Object.values(bundle))
        for (const file of output.type === "chunk" ? output.moduleIds : output.originalFileNames) {
          const folder = /^(?:[^\0]*\/)?node_modules\/(?:@[^/]+\/)?[^/]+/.exec(file)?.[0];
          if (folder !== undefined) bundled.add(resolve(folder));
        }
    },
  };
}

/** Emits THIRD-PARTY-NOTICES.txt. `extraPackages` names packages that reach the output without passing through Vite. */
export function licenseNotices(extraPackages: readonly string[] = []): Plugin[] {
  const emit: Plugin = {
    name: "lightcone:license-notices",
    generateBundle() {
      const folders = [...bundled, ...extraPackages.map((name) => resolve("node_modules", name))];
      this.emitFile({ type: "asset", fileName: "THIRD-PARTY-NOTICES.txt", source: formatNotices(folders) });
    },
  };
  return [collectLicenses(), emit];
}

/** The terms of the Apache License, which many packages repeat between notices of their own. */
const APACHE_TERMS = /Apache License\s+Version 2\.0, January 2004[^]*?END OF TERMS AND CONDITIONS/;

/** Packages with identical notices share one section, and the terms of the Apache License appear once. */
function formatNotices(folders: readonly string[]): string {
  const packagesByNotice = new Map<string, string[]>();
  for (const folder of [...new Set(folders)].sort()) {
    const read = (file: string): string => readFileSync(join(folder, file), "utf8").trim();
    const { name, version, license } = JSON.parse(read("package.json")) as Record<string, string>;
    const files = readdirSync(folder).filter((file) => /^(?:licen[cs]e|copying|notice)/i.test(file));
    // Some packages have their license text only in the README.
    const text =
      files.length > 0
        ? files.sort().map(read).join("\n\n")
        : (readdirSync(folder)
            .filter((file) => /^readme/i.test(file))
            .map((file) => /^(?:#+ *)?licen[cs]e\b.*$[^]*/im.exec(read(file))?.[0])[0] ??
          "The package includes no license text.");
    packagesByNotice.set(text, [...(packagesByNotice.get(text) ?? []), `${name} ${version} (${license})`]);
  }
  const firstWithTerms = new Map<string, string>();
  const sections = [...packagesByNotice].map(([text, names]) => {
    const own = text.replace(APACHE_TERMS, (terms) => {
      const words = terms.replaceAll(/\s+/g, " ");
      if (firstWithTerms.has(words))
        return `Apache License, Version 2.0. See ${firstWithTerms.get(words)!} above for its terms.`;
      firstWithTerms.set(words, names[0]!);
      return terms;
    });
    return `${names.join("\n")}\n\n${own}`;
  });
  const title = "This build of Lightcone includes the following third-party software.";
  return `${[title, ...sections].join(`\n\n${"=".repeat(80)}\n`)}\n`;
}
