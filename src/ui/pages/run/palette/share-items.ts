import type { RunInfo } from "../../../../session/index.ts";
import { anotherSeed, runWithSeed } from "../../../views/editor/run-with-seed.ts";
import { chooseFiles } from "../../../views/file-import/opened-file.ts";
import { runFileName, serializeRunFile } from "../../../run/link/run-file.ts";
import { shortestHashFor, captureLinkState } from "../../../run/link/capture-state.ts";
import { MAX_LINK_LENGTH } from "../../../run/link/write-link.ts";
import { announce } from "../../../shared/components/announcer.tsx";
import { copyText } from "../../../shared/browser/copy-text.ts";
import { saveFile } from "../../../shared/browser/save-file.ts";
import { isFile } from "../../../shared/navigation/is-file.ts";
import { saveScenario } from "../../../views/share/save-scenario.ts";
import { setShareOpen } from "../../../views/share/share-store.ts";
import { toAbsoluteUrl } from "../../../views/share/use-shared.ts";
import { pause } from "../../../run/state/player.ts";
import { runNow } from "../../../run/state/run-store.ts";
import type { PaletteItem } from "./item.ts";

/** Returns items that open files, copy links and commands, download the run, and change the seed. */
export function shareItems(): PaletteItem[] {
  const { info, fingerprint } = runNow();
  const lines: readonly (readonly [title: string, detail: string, run: () => void])[] = [
    ["Open a file", "scenario, run or trace", chooseFiles],
    ...(info === undefined ? [] : runActions(info)),
    ...(fingerprint === undefined
      ? []
      : [["Copy fingerprint", fingerprint, () => copy(fingerprint, "fingerprint")] as const]),
  ];
  return lines.map(([title, detail, run]) => ({
    id: `run ${title}`,
    kind: "run",
    title,
    detail,
    run,
  }));
}

function runActions(info: RunInfo): (readonly [title: string, detail: string, run: () => void])[] {
  const { seed, command, fileName } = info;
  return [
    ["Copy link to this time", "", () => void copyLink()],
    ["Copy command", command, () => copy(command, "command")],
    ["Copy seed", seed, () => copy(seed, "seed")],
    ["Another seed", `currently ${seed}`, () => void runWithSeed(anotherSeed(seed), seed)],
    ["Download run", "", () => void downloadRun(info)],
    ["Download scenario", fileName, () => void saveScenario(info)],
  ];
}

function copy(text: string, what: string): void {
  void copyText(text, `the ${what}`).then((isCopied) => isCopied && announce(`Copied the ${what}`));
}

/**
 * Copies a link to the current state. Opens the share dialog instead if the run is still changing or the link would not
 * work elsewhere.
 */
async function copyLink(): Promise<void> {
  pause();
  const state = await captureLinkState();
  const link = state === undefined ? "" : toAbsoluteUrl(await shortestHashFor(state));
  if (isFile() || link === "" || link.length > MAX_LINK_LENGTH) setShareOpen(true);
  else copy(link, "link");
}

async function downloadRun(info: RunInfo): Promise<void> {
  pause();
  const state = await captureLinkState();
  if (state === undefined) setShareOpen(true);
  else saveFile(runFileName(info), new Blob([serializeRunFile(state)], { type: "text/yaml" }));
}
