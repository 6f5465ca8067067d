#!/usr/bin/env node
import {
  Cancellation,
  exitIncomplete,
  GRACE_MS,
  isOutOfMemory,
  pollSignals,
  STOP_REASON_TEXT,
} from "./cancellation.ts";
import { EXIT } from "./exit-code.ts";
import { IoError, toWriteError } from "./io-error.ts";
import { shellQuote } from "../base/index.ts";
import { HeapLimitError } from "./heap-limit.ts";
import { printInputErrors } from "./output/print.ts";

// Install the signal listeners first, because importing the commands below takes most of the startup time. The
// listeners stay installed until the process exits.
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
  // A plugin can leave a timer or a socket open, which would keep the process alive.
  setInterval(
    () => process.stdout.writableLength + process.stderr.writableLength === 0 && process.exit(),
    GRACE_MS / 2,
  ).unref();
  if (Cancellation.isSignalLate)
    process.stderr.write("The signal came too late to stop the command: the output is complete.\n");
  // After a signal, exit once the grace period ends even if stdout still has unread output, which would otherwise keep
  // the process alive.
  void cancellation.whenCanceled.then(() =>
    setTimeout(() => process.stdout.writableLength > 0 && exitIncomplete(EXIT.unknown), GRACE_MS).unref(),
  );
} catch (error) {
  exitWithError(error);
}

/** Reports an uncaught error and exits. An internal error exits with code 4 and prints a command that reproduces it. */
function exitWithError(error: unknown): never {
  if (error instanceof IoError) process.exit(printInputErrors([error.problem], false));
  if (isOutOfMemory(error) || error instanceof HeapLimitError) {
    process.stderr.write(`Stopped: ${STOP_REASON_TEXT.memory}.\n`);
    process.exit(EXIT.unknown);
  }
  process.stderr.write(describeInternalError(error, process.argv.slice(2)));
  process.exit(EXIT.bug);
}

/**
 * Formats an internal error with a command line that reproduces it. If the error was thrown during a simulation run,
 * its text already has a faster replay command, so none is added.
 */
function describeInternalError(error: unknown, args: readonly string[]): string {
  const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
  if (args.some((word) => /^--plugin(?:=|$)/.test(word))) return describePluginError(error, text);
  const replay = text.includes("\n  replay: ")
    ? ""
    : `  replay: npx lightcone ${args.map(shellQuote).join(" ")}\n`;
  return `Internal error: this is a bug in Lightcone, not in your scenario.\n${text}\n${replay}`;
}

/**
 * Formats an error that may come from a plugin. Prints the stack of the error's `cause`, if it has one, because that
 * stack shows the handler that threw.
 */
function describePluginError(error: unknown, text: string): string {
  const details =
    error instanceof Error && error.cause instanceof Error
      ? `${error.message}\nCaused by: ${error.cause.stack}`
      : text;
  return `Unexpected error in a plugin or in Lightcone. To replay it, pass the same --plugin flags.\n${details}\n`;
}
