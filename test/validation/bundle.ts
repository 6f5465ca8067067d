import { rmSync } from "node:fs";
import { resolve } from "node:path";
import { build } from "vite";

/** A module bundled as it is for users. Modules that the test runner loads directly are several times slower. */
export interface Bundle {
  readonly url: string;
  remove(): void;
}

export async function bundle(name: string, file: string): Promise<Bundle> {
  const folder = resolve(`dist/test/${name}-${process.pid}`);
  await build({
    configFile: false,
    logLevel: "warn",
    ssr: { noExternal: true, external: ["zod", "yaml"] },
    build: {
      ssr: true,
      outDir: folder,
      copyPublicDir: false,
      rolldownOptions: { input: { [name]: file } },
    },
  });
  return {
    url: new URL(`file://${folder}/${name}.js`).href,
    remove: () => rmSync(folder, { recursive: true }),
  };
}
