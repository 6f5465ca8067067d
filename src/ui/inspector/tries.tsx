import type { ReactNode } from "react";
import { settingWords } from "../../base/index.ts";
import type { RunInfo } from "../../session/index.ts";
import { edit, showBranch } from "../engine/run-controller.ts";
import { listed } from "../format/listed.ts";
import { useRun } from "../state/run-store.ts";
import { useIsHidden } from "../state/view-store.ts";
import { createUniqueKeys } from "../parts/unique-keys.ts";

/** Items of a list: what the lesson says of runs with other settings, each with a button that makes such a run. */
export function Tries(): ReactNode {
  const elsewhere = useRun((state) => state.info?.claimsElsewhere) ?? [];
  const isReadOnly = useIsHidden("changes");
  const uniqueKey = createUniqueKeys();
  return elsewhere.map(({ say, set }) => (
    <li key={uniqueKey(say)}>
      <button type="button" className="outline" disabled={isReadOnly} onClick={() => void tryWith(set)}>
        Try
      </button>
      <span>
        {say}{" "}
        <span className="quiet">
          {set.length === 0 ? "As the scenario was." : `With ${settingsText(set)}.`}
        </span>
      </span>
    </li>
  ));
}

type Settings = RunInfo["claimsElsewhere"][number]["set"];

/** A branch of the run as it was opened, so that each differs from it in these settings alone. */
export async function tryWith(set: Settings): Promise<void> {
  await showBranch(0);
  for (const [path, value] of set) await edit({ do: "set", path, value });
}

function settingsText(set: Settings): string {
  return listed(set.map(([path, value]) => settingWords(path, value)));
}
