import { shellQuote } from "../base/index.ts";
import { ENDED_TEXT, isOutOfMemory } from "./cancellation.ts";
import { EXIT } from "./exit-code.ts";
import { HeapLimitError } from "./heap-limit.ts";
import { OutsideError } from "./io-error.ts";
import { printInputErrors } from "./output/print.ts";

/** Reports an uncaught error and exits. An internal error exits with code 4 and prints a command that reproduces it. */
export function endWithError(error: unknown): never {
  if (error instanceof OutsideError) process.exit(printInputErrors([error.problem], false));
  if (isOutOfMemory(error) || error instanceof HeapLimitError) {
    process.stderr.write(`Stopped: ${ENDED_TEXT.memory}.\n`);
    process.exit(EXIT.unknown);
  }
  process.stderr.write(describeBug(error, process.argv.slice(2)));
  process.exit(EXIT.bug);
}

/**
 * Formats an internal error with a command line that reproduces it. An error in a run already includes its own, faster
 * replay command.
 */
function describeBug(error: unknown, words: readonly string[]): string {
  const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
  if (words.some((word) => /^--plugin(?:=|$)/.test(word))) return describePluginError(error, text);
  const replay = text.includes("\n  replay: ")
    ? ""
    : `  replay: npx lightcone ${words.map(shellQuote).join(" ")}\n`;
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
