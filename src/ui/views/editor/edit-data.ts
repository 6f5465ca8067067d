import type { InputError } from "../../../base/index.ts";
import { editData } from "../../../session/index.ts";
import { editText } from "../../run/engine/run-edits.ts";

/** Changes the open scenario's data and reruns it. Each change sees the result of the edits before it. */
export function editScenarioData(change: Parameters<typeof editData>[2]): Promise<readonly InputError[]> {
  return editText((text, file) => editData(text, file, change));
}
