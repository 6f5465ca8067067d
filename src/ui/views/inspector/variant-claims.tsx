import type { ReactNode } from "react";
import { formatSettingLabel, formatVariantName } from "../../../base/index.ts";
import type { RunInfo } from "../../../session/index.ts";
import { edit, showBranch } from "../../run/engine/run-controller.ts";
import { formatWordList } from "../../shared/format/list.ts";
import { goTo } from "../../shared/navigation/url.ts";
import { currentRunOrigin } from "../../run/link/run-origin.ts";
import { parseRunUrlParams, runHash } from "../../shared/navigation/route.ts";
import { runNow, useRun } from "../../run/state/run-store.ts";
import { useIsHidden } from "../../run/state/view-store.ts";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";
import { OutlineButton } from "../../shared/components/controls.tsx";
import { hasOtherChanges } from "./user-changes.ts";

/**
 * A lesson can make claims about what happens with settings that differ from the current run's. Renders a list item for
 * each such claim, with a button that runs the scenario with the claim's settings.
 */
export function VariantClaims(): ReactNode {
  const claims = useRun((state) => state.info?.claimsElsewhere) ?? [];
  const isReadOnly = useIsHidden("changes");
  const uniqueKey = createUniqueKeys();
  return claims.map(({ description, set }) => (
    <li key={uniqueKey(description)}>
      <OutlineButton disabled={isReadOnly} onClick={() => void runWithSettings(set)}>
        Try
      </OutlineButton>
      <span>
        {description} <span className="quiet">{describeSettings(set)}</span>
      </span>
    </li>
  ));
}

type Settings = RunInfo["claimsElsewhere"][number]["set"];

/**
 * Runs the scenario with the setting overrides in `set`, leaving out the user's other changes.
 *
 * Normally, this switches to the main branch and applies `set` as edits, which creates a new branch. However, the URL
 * that opened the run may have overridden the seed or other settings, and a new branch would inherit those. In that
 * case, this navigates to a new URL that contains only the overrides in `set`.
 */
async function runWithSettings(set: Settings): Promise<void> {
  await showBranch(0);
  const { entry } = currentRunOrigin();
  const { info } = runNow();
  if (entry !== undefined && info?.isEdited === false && hasOtherChanges(info, entry.seed, set)) {
    const {
      seed: _seed,
      event: _event,
      select: _select,
      ...view
    } = parseRunUrlParams(entry.name, location.hash.split("?")[1] ?? "");
    goTo(runHash({ ...view, set }));
    return;
  }
  if (set.length > 0) await edit({ do: "variant", name: formatVariantName(set), set });
}

/** Lists plain values only. The claim's own sentence describes a map or a list better than YAML would. */
function describeSettings(set: Settings): string {
  if (set.length === 0) return "With the original settings.";
  if (set.some(([, value]) => /^[[{]/.test(value))) return "";
  return `With ${formatWordList(set.map(([path, value]) => formatSettingLabel(path, value)))}.`;
}
