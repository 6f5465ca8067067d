import type { InputError } from "../../base/index.ts";
import { planStudy } from "../../experiments/index.ts";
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
    const section = opened.ok ? opened.value.scenario.document.study : undefined;
    const study =
      opened.ok && section && section.cell === undefined && planStudy({ ...opened.value.source, set: [] });
    const errors = opened.ok ? (study && !study.ok ? study.error : []) : opened.error;
    const warnings =
      study && study.ok ? study.value.warnings : opened.ok ? warningsOf(opened.value.scenario) : [];
    publish({ file, valid: errors.length === 0, errors, warnings });
  }
}
