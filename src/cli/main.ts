#!/usr/bin/env node
import { Ending, exitIncomplete, GRACE_MS, pollSignals } from "./cancellation.ts";
import { EXIT } from "./exit-code.ts";
import { endWithError } from "./uncaught-errors.ts";
import { OutsideError, unwritable } from "./io-error.ts";

// Listen for signals until the process exits. Load the commands afterward, because that takes most of the startup time.
const ending = new Ending();

// It is not an error if a reader such as `head` closes the pipe early.
process.stdout.on("error", (error: NodeJS.ErrnoException) => {
  if (error.code === "EPIPE") process.exit(EXIT.valid);
  endWithError(new OutsideError(unwritable("stdout", undefined, error)));
});
process.on("uncaughtException", endWithError);

try {
  const { execute } = await import("./command-line.ts");
  process.exitCode = await execute(process.argv.slice(2));
  await pollSignals();
  if (Ending.isSignalLate)
    process.stderr.write("The signal came too late to stop the command: the output is complete.\n");
  // Unread output would keep the process alive.
  void ending.reached.then(() =>
    setTimeout(() => process.stdout.writableLength > 0 && exitIncomplete(EXIT.unknown), GRACE_MS).unref(),
  );
} catch (error) {
  endWithError(error);
}
