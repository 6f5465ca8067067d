import { readFileSync } from "node:fs";
import type { Command } from "commander";
import { err, type InputError, type Result } from "../../base/index.ts";
import { migrateSource } from "../../scenario/index.ts";
import { EXIT, type ExitCode } from "../exit-code.ts";
import { fileProblem } from "../io-error.ts";
import { AtomicFile } from "../output/atomic-file.ts";
import { printInputErrors, printLine } from "../output/print.ts";

export function defineMigrate(command: Command, exit: (code: ExitCode) => void): void {
  command
    .description(
      "Rewrite version 1 scenario files in place as version 2, preserving comments and layout. A file with errors is left unchanged.",
    )
    .argument("<files...>", "Scenario files")
    .action((files: string[]) => {
      const errors = files.flatMap(migrateFile);
      printInputErrors(errors, false);
      exit(errors.length === 0 ? EXIT.valid : EXIT.input);
    });
}

function migrateFile(file: string): readonly InputError[] {
  const migrated = readMigrated(file);
  if (!migrated.ok) return migrated.error;
  if (migrated.value === undefined) {
    printLine(`${file} is already version 2`, false);
    return [];
  }
  const unwritable = AtomicFile.check("migrate", file);
  if (unwritable !== undefined) return [unwritable];
  AtomicFile.save("migrate", file, migrated.value);
  printLine(`Migrated ${file}`, false);
  return [];
}

function readMigrated(file: string): Result<string | undefined, readonly InputError[]> {
  let bytes: Uint8Array;
  try {
    bytes = readFileSync(file);
  } catch (error) {
    return err([{ file, line: 0, column: 0, problem: fileProblem(error as NodeJS.ErrnoException) }]);
  }
  return migrateSource(bytes, file);
}
