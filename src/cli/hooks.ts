import type { Command } from "commander";
import { preloadPipes } from "./files.ts";
import { refuseOverwrite } from "./output/overwrite.ts";
import { addWarnings } from "./output/warnings.ts";

/** Adds the steps that precede every command's action. */
export function addHooks(command: Command): void {
  command.hook("preAction", refuseOverwrite);
  // `check` reads its pipes one at a time, and `merge` accepts none.
  command.hook("preAction", () =>
    preloadPipes(["check", "merge"].includes(command.name()) ? [] : command.args),
  );
  addWarnings(command);
}
