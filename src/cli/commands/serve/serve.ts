import { join } from "node:path";
import { InvalidArgumentError, type Command } from "commander";
import { withCancellation, type Cancellation } from "../../cancellation.ts";
import { EXIT, type ExitCode } from "../../exit-code.ts";
import { scenarioPath } from "../../files.ts";
import { scenarioFolder } from "../../gallery.ts";
import { openScenario } from "../../input/open-scenario.ts";
import { printInputErrors, printLine } from "../../output/print.ts";

const DEFAULT_PORT = 4780;
const MAX_PORT = 65_535;

export function defineServe(command: Command, exit: (code: ExitCode) => void): void {
  command
    .description("Serve the web app on the loopback interface, and reload a scenario when its file changes.")
    .argument("[file]", "Scenario file, or name from `lightcone list`")
    .option("--port <number>", "Port to listen on; 0 selects a free port", parsePort, DEFAULT_PORT)
    .action(async (name: string | undefined, { port }: { port: number }) =>
      exit(await withCancellation((cancellation) => serve(name, port, cancellation))),
    );
}

async function serve(name: string | undefined, port: number, cancellation: Cancellation): Promise<ExitCode> {
  const file = name === undefined ? undefined : scenarioPath(name);
  if (file !== undefined) {
    const opened = await cancellation.startUp(() => openScenario(file, []));
    if (!opened.ok) return printInputErrors(opened.error, false);
  }
  const { startServer } = await import("./server.ts");
  const server = await startServer({ root: join(scenarioFolder, "../dist/page"), port, file });
  if (!server.ok) return printInputErrors([server.error], false);
  printLine(`Serving Lightcone at ${server.value.url}`, false);
  printLine(`${file === undefined ? "" : `Watching ${name} for changes. `}Press Ctrl+C to stop.`, false);
  await cancellation.whenCanceled;
  await server.value.close();
  return EXIT.valid;
}

function parsePort(text: string): number {
  if (!/^\d+$/.test(text) || Number(text) > MAX_PORT)
    throw new InvalidArgumentError(`Expected an integer from 0 to ${MAX_PORT}.`);
  return Number(text);
}
