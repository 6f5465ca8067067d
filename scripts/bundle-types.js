// Rolls up the declarations that the public API needs into dist/lightcone.d.ts. Run `tsc -b` first.
import { resolve } from "node:path";
import { Extractor, ExtractorConfig } from "@microsoft/api-extractor";

const entry = resolve("dist/types/index.d.ts");
const compilerOptions = { lib: ["es2024", "dom"], module: "esnext", moduleResolution: "bundler", types: [] };
const config = ExtractorConfig.prepare({
  configObjectFullPath: undefined,
  packageJsonFullPath: resolve("package.json"),
  configObject: {
    projectFolder: resolve("."),
    mainEntryPointFilePath: entry,
    newlineKind: "lf",
    compiler: { overrideTsconfig: { compilerOptions, files: [entry] } },
    dtsRollup: { enabled: true, untrimmedFilePath: resolve("dist/lightcone.d.ts") },
  },
});
if (!Extractor.invoke(config, { localBuild: true }).succeeded) process.exit(1);
