import { Command, CommanderError } from "commander";
import manifest from "../../package.json" with { type: "json" };
import { InvalidInputError } from "../base/index.ts";
import { migrateArguments } from "../scenario/migrate/v1-commands.ts";
import { StoppedAtStartup } from "./cancellation.ts";
import { COMMAND_GROUPS } from "./commands/index.ts";
import { EXIT, type ExitCode } from "./exit-code.ts";
import { printInputErrors, printJson, printLine } from "./output/print.ts";

const THROUGHPUT_NOTICE =
  'note: "throughput" is read as "goodput" (successful requests only), because the command line uses a command or flag name from version 0.6. With the current names, "throughput" also counts failed requests.';

const HELP_FOOTER = `
Run "lightcone help COMMAND" for a command's options and examples.

Exit codes: 0 valid, 1 invalid, 2 unknown, 3 input error, 4 internal error.`;

/** Runs the command given by the arguments after `lightcone` and returns its exit code. Internal errors are thrown. */
export async function execute(args: readonly string[]): Promise<ExitCode> {
  let code: ExitCode = EXIT.valid;
  const program = createProgram((exitCode) => {
    code = exitCode;
  });
  try {
    await program.parseAsync(resolveArguments(args), { from: "user" });
    return code;
  } catch (error) {
    if (error instanceof CommanderError) return handleCommanderExit(error, args.includes("--json"));
    if (error instanceof InvalidInputError) return printInputErrors(error.errors, args.includes("--json"));
    if (!(error instanceof StoppedAtStartup)) throw error;
    printLine(error.message, true);
    if (args.includes("--json")) printJson({ verdict: "unknown", ended: error.ended });
    return EXIT.unknown;
  }
}

function createProgram(exit: (code: ExitCode) => void): Command {
  const program = new Command("lightcone")
    .description("A deterministic simulator of distributed systems.")
    .version(manifest.version, "-V, --version", "Print the version")
    .helpOption("-h, --help", "Print help")
    .helpCommand(false)
    .configureHelp({ subcommandTerm: (command) => command.name() })
    .showSuggestionAfterError()
    .exitOverride()
    .addHelpText("after", HELP_FOOTER);
  for (const { title, commands } of COMMAND_GROUPS)
    for (const { name, summary, examples, load } of commands) {
      const command = program
        .command(name)
        .helpGroup(`${title}:`)
        .summary(summary)
        .description(`${summary}.`)
        .addHelpText("after", formatExamples(examples));
      program.hook("preSubcommand", async (_, selected) => {
        if (selected !== command) return;
        const [define, { addHooks }] = await Promise.all([load(), import("./hooks.ts")]);
        define(command, exit);
        addHooks(command);
      });
    }
  return program;
}

/**
 * Replaces deprecated command and flag names with the current ones, and rewrites `help COMMAND` as `COMMAND --help`.
 */
function resolveArguments(args: readonly string[]): readonly string[] {
  if (args[0] !== "help") {
    const migrated = migrateArguments(args);
    if (countThroughput(migrated) < countThroughput(args)) printLine(THROUGHPUT_NOTICE, true);
    return migrated;
  }
  const [topic] = migrateArguments(args.slice(1));
  if (topic === undefined) return ["--help"];
  const isKnown = COMMAND_GROUPS.some(({ commands }) => commands.some(({ name }) => name === topic));
  // Omit `--help` for an unknown command so that Commander reports the error. With `--help`, it would not.
  return isKnown ? [topic, "--help"] : [topic];
}

function countThroughput(args: readonly string[]): number {
  return args.join(" ").match(/\bthroughput\b/g)?.length ?? 0;
}

function formatExamples(examples: readonly string[]): string {
  const heading = examples.length === 1 ? "Example" : "Examples";
  return `\n${heading}:${examples.map((example) => `\n  lightcone ${example}`).join("")}`;
}

/**
 * Returns the exit code after Commander stops parsing. Commander has already printed the help, version or error
 * message.
 */
function handleCommanderExit({ exitCode, message }: CommanderError, json: boolean): ExitCode {
  if (exitCode === 0) return EXIT.valid;
  const problem = message.replace(/^error: /, "");
  if (json) printJson({ errors: [{ file: "lightcone", line: 0, column: 0, problem }] });
  return EXIT.input;
}
