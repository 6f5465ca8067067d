import { build } from "vite";

/** Builds the CLI, so that tests run it as users do: from the bundle, in its own process. */
export async function setup(): Promise<void> {
  // `npm test` has already built it.
  if (process.env["LIGHTCONE_BUILT"] === "1") return;
  await build({ build: { ssr: true, minify: false }, logLevel: "warn" });
}
