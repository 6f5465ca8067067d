// Runs after `npm ci`. Builds the CLI and links it into node_modules/.bin, so that `npx lightcone` works in a checkout.
// Does nothing if the development dependencies are not installed.
import { rmSync, symlinkSync } from "node:fs";

const vite = await import("vite").catch((error) => {
  if (error.code === "ERR_MODULE_NOT_FOUND") return undefined;
  throw error;
});
if (vite === undefined) {
  console.log("lightcone: vite is not installed, so the command line is not rebuilt");
} else if (!["pack", "publish"].includes(process.env.npm_command)) {
  // Minification is slow. A published package keeps the minified build from `prepack`, which runs before this script.
  await vite.build({ build: { ssr: true, minify: false }, logLevel: "warn" });
  if (process.platform !== "win32") linkCommand("node_modules/.bin/lightcone");
}

function linkCommand(link) {
  rmSync(link, { force: true });
  symlinkSync("../../dist/node/cli.js", link);
}
