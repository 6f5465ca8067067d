import { readFileSync } from "node:fs";
import type { Command } from "commander";
import { err, groupDigits, pluralize, type InputError, type Result } from "../../base/index.ts";
import { migrateSource } from "../../scenario/index.ts";
import { EXIT, type ExitCode } from "../exit-code.ts";
import { fileProblem } from "../io-error.ts";
import { AtomicFile } from "../output/atomic-file.ts";
import { printInputErrors, printLine } from "../output/print.ts";
import { pollSignals, STOP_REASON_TEXT, withCancellation, type Cancellation } from "../cancellation.ts";

export function defineMigrate(command: Command, exit: (code: ExitCode) => void): void {
  command
    .description(
      "Rewrite version 1 scenario files in place as version 2, preserving comments and layout. A file with errors is left unchanged.",
    )
    .argument("<files...>", "Scenario files")
    .action(async (files: string[]) =>
      exit(await withCancellation((cancellation) => migrateFiles(files, cancellation))),
    );
}

async function migrateFiles(files: readonly string[], cancellation: Cancellation): Promise<ExitCode> {
  const errors: InputError[] = [];
  let done = 0;
  for (; done < files.length; done++) {
    await pollSignals();
    if (cancellation.why !== undefined) break;
    errors.push(...migrateFile(files[done]!));
  }
  printInputErrors(errors, false);
  if (done < files.length)
    printLine(
      `Stopped ${STOP_REASON_TEXT.interrupted} after ${groupDigits(done)} of ${pluralize(files.length, "file")}. The rest are unchanged.`,
      true,
    );
  return errors.length > 0 ? EXIT.input : done < files.length ? EXIT.unknown : EXIT.valid;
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
