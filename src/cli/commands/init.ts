import { existsSync } from "node:fs";
import type { Command } from "commander";
import { err, InvalidInputError, ok, shellQuote, type InputError, type Result } from "../../base/index.ts";
import {
  createScenario,
  findProducts,
  findSymptom,
  PRODUCTS,
  SYMPTOMS,
  TIERS,
  type Product,
  type Symptom,
} from "../../importers/index.ts";
import { STOP_REASON_TEXT } from "../cancellation.ts";
import { EXIT, type ExitCode } from "../exit-code.ts";
import { withPrompts } from "../input/prompts.ts";
import { rejectExisting, writeNew } from "../output/new-file.ts";
import { printLine } from "../output/print.ts";
import { withTaskThread } from "../tasks/thread.ts";

interface Options {
  readonly product?: readonly string[];
  readonly symptom?: string;
  readonly out?: string;
}

interface Answers {
  readonly products: readonly Product[];
  readonly symptom: Symptom;
  readonly out: string | undefined;
}

const DEFAULT_FILE = "incident.yaml";

const PRODUCT_LIST = Object.entries(TIERS)
  .map(([tier, title]) => {
    const names = PRODUCTS.filter((product) => product.tier === tier).map(({ name }) => name);
    return `  ${title}: ${names.join(", ")}`;
  })
  .join("\n");

const SYMPTOM_LIST = SYMPTOMS.map(({ name }) => `  ${name}`).join("\n");

const splitNames = (text: string): string[] => text.split(",").filter((name) => name.trim() !== "");

export function defineInit(command: Command, exit: (code: ExitCode) => void): void {
  command
    .description(
      "Write a commented scenario in which your products show a symptom. The trigger hits the first listed product that can cause it. In a terminal, prompts replace missing flags. Exits with 1 if no known trigger causes the symptom.",
    )
    .option<string[] | undefined>(
      "--product <names>",
      "Products; comma-separated or repeated",
      (text, before) => [...(before ?? []), ...splitNames(text)],
    )
    .option("--symptom <name>", "What went wrong")
    .option("--out <file>", "New scenario file (default: standard output)")
    .addHelpText("after", `\nProducts:\n${PRODUCT_LIST}\n\nSymptoms:\n${SYMPTOM_LIST}`)
    .action(async (options: Options) => exit(await init(options)));
}

async function init(options: Options): Promise<ExitCode> {
  rejectExisting(options.out);
  const answers = await collectAnswers(options);
  if (answers === undefined) {
    printLine("\nCanceled: no file was written.", true);
    return EXIT.unknown;
  }
  const { products, symptom, out } = answers;
  const created = await withTaskThread(async (runTask, cancellation) => {
    const result = await createScenario(products, symptom, (text) => runTask("symptom", text));
    return cancellation.why === undefined ? result : undefined;
  });
  if (created === undefined) {
    printLine(`Stopped (${STOP_REASON_TEXT.interrupted}). No file was written.`, true);
    return EXIT.unknown;
  }
  if (!created.ok) {
    printLine(created.error, true);
    return EXIT.invalid;
  }
  writeNew(out, created.value.text);
  if (out !== undefined)
    printLine(`Wrote ${out}. ${created.value.trigger}\nRun it: lightcone run ${shellQuote(out)}`, false);
  return EXIT.valid;
}

/**
 * Takes the answers from the flags, and prompts for the others. Returns undefined if the user cancels.
 *
 * @throws InvalidInputError for an invalid flag, or a missing one without a terminal.
 */
async function collectAnswers({ product, symptom: name, out }: Options): Promise<Answers | undefined> {
  const missing = (file: string, all: readonly { name: string }[]): Result<undefined, InputError[]> =>
    process.stdin.isTTY
      ? ok(undefined)
      : err([
          {
            file,
            line: 0,
            column: 0,
            problem: "this flag is required without a terminal",
            accepted: all.map((one) => one.name),
          },
        ]);
  const products =
    product === undefined ? missing("--product", PRODUCTS) : findProducts(product, "--product");
  const symptom = name === undefined ? missing("--symptom", SYMPTOMS) : findSymptom(name, "--symptom");
  if (!products.ok || !symptom.ok)
    throw new InvalidInputError([products, symptom].flatMap((one) => (one.ok ? [] : one.error)));
  if (products.value && symptom.value) return { products: products.value, symptom: symptom.value, out };
  return prompt(products.value, symptom.value, out);
}

function prompt(
  products: readonly Product[] | undefined,
  symptom: Symptom | undefined,
  out: string | undefined,
): Promise<Answers | undefined> {
  return withPrompts(async (ask) => {
    products ??= await ask(
      `Which products are involved? List the main suspect first.\n${PRODUCT_LIST}`,
      "Products, separated by commas",
      (text) => findProducts(splitNames(text), "Products"),
    );
    if (products === undefined) return undefined;
    symptom ??= await ask(`\nWhat went wrong?\n${SYMPTOM_LIST}`, "Symptom", (text) =>
      findSymptom(text, "Symptom"),
    );
    if (symptom === undefined) return undefined;
    out ??= await ask("", `File (${DEFAULT_FILE})`, (text) => {
      const file = text === "" ? DEFAULT_FILE : text;
      return existsSync(file)
        ? err([{ file, line: 0, column: 0, problem: "this file already exists" }])
        : ok(file);
    });
    return out === undefined ? undefined : { products, symptom, out };
  });
}
