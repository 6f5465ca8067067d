import { readHistory, toOperations, type Operation } from "../../../src/history/index.ts";

/**
 * Parses a compact history with one transaction per line, in Elle's micro-operation syntax. All transactions are
 * concurrent, each in its own process. A leading `fail` or `info` sets the outcome.
 */
export function concurrently(text: string): Operation[] {
  return read(
    linesOf(text).map(
      ({ type, value }, process) => `{:process ${process} :type ${type} :f :txn :value ${value}}`,
    ),
  );
}

/**
 * Parses the same syntax as `concurrently`, but the transactions run sequentially. A leading `p0`, `p1`, … sets the
 * process.
 */
export function sequentially(text: string): Operation[] {
  return read(
    linesOf(text).flatMap(({ process, type, value }, index) =>
      [":invoke", type].map((each) => `{:process ${process ?? index} :type ${each} :f :txn :value ${value}}`),
    ),
  );
}

function linesOf(text: string): { process: string | undefined; type: string; value: string }[] {
  return text
    .split("\n")
    .map((line) => line.trim())
    .filter((line) => line !== "")
    .map((line) => {
      const [, process, type, steps] = /^(?:p(\d+) )?(?:(fail|info) )?(.*)$/.exec(line)!;
      return { process, type: `:${type ?? "ok"}`, value: `[${steps!}]` };
    });
}

function read(lines: readonly string[]): Operation[] {
  const result = readHistory(lines.join("\n"), "h.edn");
  if (!result.ok) throw new Error(JSON.stringify(result.error));
  return toOperations(result.value);
}
