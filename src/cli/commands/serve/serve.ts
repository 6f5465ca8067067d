import { join } from "node:path";
import { InvalidArgumentError, type Command } from "commander";
import { withEnding, type Ending } from "../../cancellation.ts";
import { EXIT, type ExitCode } from "../../exit-code.ts";
import { scenarioPath } from "../../files.ts";
import { scenarioFolder } from "../../gallery.ts";
import { openScenario } from "../../input/open-scenario.ts";
import { printInputErrors, tell } from "../../output/print.ts";

const DEFAULT_PORT = 4780;
const MAX_PORT = 65_535;

export function addServe(program: Command, exit: (code: ExitCode) => void): void {
  program
    .command("serve")
    .description("serve the web app on this machine, and reload a scenario when its file changes")
    .argument("[file]", "a scenario file, or a name from `lightcone list`")
    .option("--port <number>", "the port to listen on; 0 selects a free port", parsePort, DEFAULT_PORT)
    .addHelpText("after", "\nExample:\n  lightcone serve orders.yaml --port 8080")
    .action(async (name: string | undefined, { port }: { port: number }) =>
      exit(await withEnding((ending) => serve(name, port, ending))),
    );
}

async function serve(name: string | undefined, port: number, ending: Ending): Promise<ExitCode> {
  const file = name === undefined ? undefined : scenarioPath(name);
  if (file !== undefined) {
    const opened = await ending.startUp(() => openScenario(file, []));
    if (!opened.ok) return printInputErrors(opened.error, false);
  }
  const { startServer } = await import("./server.ts");
  const server = await startServer({ root: join(scenarioFolder, "../dist/page"), port, file });
  if (!server.ok) return printInputErrors([server.error], false);
  tell(`Serving Lightcone at ${server.value.url}`, false);
  tell(`${file === undefined ? "" : `Watching ${name} for changes. `}Press Ctrl+C to stop.`, false);
  await ending.reached;
  await server.value.close();
  return EXIT.valid;
}

function parsePort(text: string): number {
  if (!/^\d+$/.test(text) || Number(text) > MAX_PORT)
    throw new InvalidArgumentError(`Expected an integer from 0 to ${MAX_PORT}.`);
  return Number(text);
}
