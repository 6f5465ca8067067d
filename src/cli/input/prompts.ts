import { createInterface } from "node:readline";
import type { InputError, Result } from "../../base/index.ts";
import { printInputErrors, printLine } from "../output/print.ts";

/** Prints `intro`, and repeats the question `label` until `parse` accepts the answer. Resolves to undefined if the user cancels. */
export type Prompt = <T>(
  intro: string,
  label: string,
  parse: (text: string) => Result<T, readonly InputError[]>,
) => Promise<T | undefined>;

/** Calls `work` with a function that asks questions in the terminal. */
export async function withPrompts<T>(work: (prompt: Prompt) => Promise<T>): Promise<T> {
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  terminal.on("SIGINT", () => terminal.close());
  // Unlike `question`, the iterator keeps lines that are pasted ahead of their prompt.
  const lines = terminal[Symbol.asyncIterator]();
  try {
    return await work(async (intro, label, parse) => {
      printLine(intro, true);
      terminal.setPrompt(`${label}: `);
      for (;;) {
        terminal.prompt();
        const line = await lines.next();
        if (line.done === true) return undefined;
        const answer = parse(line.value.trim());
        if (answer.ok) return answer.value;
        printInputErrors(answer.error, false);
      }
    });
  } finally {
    terminal.close();
  }
}
