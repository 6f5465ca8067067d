#!/usr/bin/env node
import { Cancellation, exitIncomplete, GRACE_MS, pollSignals } from "./cancellation.ts";
import { EXIT } from "./exit-code.ts";
import { exitWithError } from "./uncaught-errors.ts";
import { IoError, toWriteError } from "./io-error.ts";

// Listen for signals until the process exits. Load the commands afterward, because that takes most of the startup time.
const cancellation = new Cancellation();

// It is not an error if a reader such as `head` closes the pipe early.
process.stdout.on("error", (error: NodeJS.ErrnoException) => {
  if (error.code === "EPIPE") process.exit(EXIT.valid);
  exitWithError(new IoError(toWriteError("stdout", undefined, error)));
});
process.on("uncaughtException", exitWithError);

try {
  const { execute } = await import("./command-line.ts");
  process.exitCode = await execute(process.argv.slice(2));
  await pollSignals();
  if (Cancellation.isSignalLate)
    process.stderr.write("The signal came too late to stop the command: the output is complete.\n");
  // Unread output would keep the process alive.
  void cancellation.reached.then(() =>
    setTimeout(() => process.stdout.writableLength > 0 && exitIncomplete(EXIT.unknown), GRACE_MS).unref(),
  );
} catch (error) {
  exitWithError(error);
}
