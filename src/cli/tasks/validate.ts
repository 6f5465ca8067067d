import type { InputError } from "../../base/index.ts";
import { warningsOf } from "../../scenario/index.ts";
import { openScenario } from "../input/open-scenario.ts";
import { loadThreadPrograms } from "../../../workers/plugins.node.ts";

await loadThreadPrograms();

export interface Validation {
  readonly file: string;
  readonly valid: boolean;
  readonly errors: readonly InputError[];
  readonly warnings: readonly string[];
}

/** Publishes the result of each file, in order. */
export default function validateFiles(files: readonly string[], publish: (result: Validation) => void): void {
  for (const file of files) {
    const opened = openScenario(file, []);
    publish(
      opened.ok
        ? { file, valid: true, errors: [], warnings: warningsOf(opened.value.scenario) }
        : { file, valid: false, errors: opened.error, warnings: [] },
    );
  }
}
