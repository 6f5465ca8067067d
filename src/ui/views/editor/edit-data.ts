import type { InputError } from "../../../base/index.ts";
import { editData } from "../../../session/index.ts";
import { edit, whenEdited } from "../../run/engine/run-controller.ts";
import { runNow } from "../../run/state/run-store.ts";

let last: Promise<unknown> = Promise.resolve();

/** Changes the open scenario's data and reruns it. Each change sees the result of the edits before it. */
export function editScenarioData(change: Parameters<typeof editData>[2]): Promise<readonly InputError[]> {
  const result = last.then(whenEdited).then(() => {
    const { info } = runNow();
    if (info === undefined) return [];
    const edited = editData(info.text, info.file, change);
    if (!edited.ok) return edited.error;
    return edited.value === info.text ? [] : edit({ do: "text", text: edited.value }, false);
  });
  last = result.catch(() => {});
  return result;
}
