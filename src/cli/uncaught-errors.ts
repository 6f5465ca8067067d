import { shellQuote } from "../base/index.ts";
import { STOP_REASON_TEXT, isOutOfMemory } from "./cancellation.ts";
import { EXIT } from "./exit-code.ts";
import { HeapLimitError } from "./heap-limit.ts";
import { IoError } from "./io-error.ts";
import { printInputErrors } from "./output/print.ts";

/** Reports an uncaught error and exits. An internal error exits with code 4 and prints a command that reproduces it. */
export function exitWithError(error: unknown): never {
  if (error instanceof IoError) process.exit(printInputErrors([error.problem], false));
  if (isOutOfMemory(error) || error instanceof HeapLimitError) {
    process.stderr.write(`Stopped: ${STOP_REASON_TEXT.memory}.\n`);
    process.exit(EXIT.unknown);
  }
  process.stderr.write(describeInternalError(error, process.argv.slice(2)));
  process.exit(EXIT.bug);
}

/**
 * Formats an internal error with a command line that reproduces it. An error in a run already includes its own, faster
 * replay command.
 */
function describeInternalError(error: unknown, args: readonly string[]): string {
  const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
  if (args.some((word) => /^--plugin(?:=|$)/.test(word))) return describePluginError(error, text);
  const replay = text.includes("\n  replay: ")
    ? ""
    : `  replay: npx lightcone ${args.map(shellQuote).join(" ")}\n`;
  return `Internal error: this is a bug in Lightcone, not in your scenario.\n${text}\n${replay}`;
}

/** The cause has the stack of the handler that threw. */
function describePluginError(error: unknown, text: string): string {
  const details =
    error instanceof Error && error.cause instanceof Error
      ? `${error.message}\nCaused by: ${error.cause.stack}`
      : text;
  return `Unexpected error in a plugin or in Lightcone. To replay it, pass the same --plugin flags.\n${details}\n`;
}
