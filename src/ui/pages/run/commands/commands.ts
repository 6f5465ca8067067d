import { setBranchList, switchBranch } from "../../../views/branches/branch-list-store.ts";
import { setCompareChooser } from "../../../views/compare/compare-store.ts";
import { fit, follow, zoomBy } from "../../../views/diagram/view.ts";
import { compareWith, redo, undo } from "../../../run/engine/run-controller.ts";
import { beginPartition } from "../../../views/inject/partition-store.ts";
import { openExperiment } from "../../../views/experiments/open-experiment.ts";
import { openMap } from "../../../views/consistency-map/open-map.ts";
import { bookmarkAndAnnounce } from "../../../views/bookmarks/add-bookmark.ts";
import { setShareOpen } from "../../../views/share/share-store.ts";
import { goToVerdicts } from "../../../views/common/run-result.tsx";
import { pause, toEnd, toStart } from "../../../run/state/player.ts";
import { runNow } from "../../../run/state/run-store.ts";
import { select } from "../../../run/state/selection-store.ts";
import { isHidden, setView, useView } from "../../../run/state/view-store.ts";
import { toggleDark, toggleProjector } from "../../../shared/theme/theme-store.ts";
import { playOrFocusQuestion, toggleReversePlayback } from "../../../views/playback/play-actions.ts";
import { stepAndAnnounce, stepKeyEventAndAnnounce } from "../../../views/playback/step-actions.ts";
import type { PageCommands, SearchItem } from "../../../views/search/search-store.ts";
import { formatSeconds } from "../../../shared/format/time.ts";
import { VIEWS } from "../run-tab.tsx";
import { faultItems, positionItems, runItems, createItem } from "./run-items.ts";
import type { RunInfo } from "../../../../session/index.ts";
import { anotherSeed, runWithSeed } from "../../../views/editor/run-with-seed.ts";
import { chooseFiles } from "../../../views/file-import/opened-file.ts";
import { runFileName, serializeRunFile } from "../../../run/link/run-file.ts";
import { captureLinkState, shortestHashFor } from "../../../run/link/capture-state.ts";
import { MAX_LINK_LENGTH } from "../../../run/link/write-link.ts";
import { announce } from "../../../shared/components/announcer.tsx";
import { copyText } from "../../../shared/browser/copy-text.ts";
import { saveText } from "../../../shared/browser/save-file.ts";
import { isFile, linkTo } from "../../../shared/navigation/url.ts";
import { saveScenario } from "../../../views/share/save-scenario.ts";

/** Everything in the open run that the search can find. */
export const runCommands: PageCommands = {
  list: (isPhone) => [
    ...commandItems(isPhone),
    ...shareItems(),
    ...branchItems(),
    ...runItems(),
    ...faultItems(),
    ...VIEWS.map(({ id, title }) =>
      createItem("view", title, "", () => setView({ workspace: "run", tab: id }), id),
    ),
  ],
  parse: positionItems,
};

/** Returns the app's commands with their keyboard shortcuts. */
export function commandItems(isPhone: boolean): SearchItem[] {
  const { info } = runNow();
  const isClassMode = useView.getState().hide !== undefined;
  type Line = readonly [title: string, run: () => void, keys?: string];
  const only = (applies: boolean | undefined, line: Line): Line[] => (applies === true ? [line] : []);
  const lines: readonly Line[] = [
    ["Play", playOrFocusQuestion, "Space"],
    ["Play backwards", toggleReversePlayback, "J"],
    ["Pause", pause, "Space"],
    ["Next key event", () => stepKeyEventAndAnnounce(1), "PageDown"],
    ["Previous key event", () => stepKeyEventAndAnnounce(-1), "PageUp"],
    ["Step one event", () => stepAndAnnounce(1), "Right"],
    ["Step back one event", () => stepAndAnnounce(-1), "Left"],
    ["To the start", toStart, "Home"],
    ["To the end of what is computed", toEnd, "End"],
    ["Bookmark this time", bookmarkAndAnnounce, "M"],
    ...(info?.canUndo === true ? [["Undo the last edit", () => void undo(), "Ctrl+Z"] as const] : []),
    ...(info?.canRedo === true ? [["Redo the edit", () => void redo(), "Ctrl+Shift+Z"] as const] : []),
    ...(isHidden("branches") ? [] : [["List of branches", () => setBranchList(true)] as const]),
    ["Compare with another run", () => setCompareChooser(true)],
    ["Draw a partition across the topology", () => beginPartition("line")],
    ["Partition: choose the sides", () => beginPartition("list")],
    ["Edit the cluster in the topology", () => setView({ workspace: "edit", editor: "diagram" })],
    ["Zoom in", () => zoomBy(1.6, isPhone), "W"],
    ["Zoom out", () => zoomBy(1 / 1.6, isPhone), "S"],
    ["Fit: all that was played", fit, "F"],
    ["Follow the playhead", follow, "0"],
    ["Clear selection", () => select({ kind: "none" }), "Esc"],
    ["Edit the scenario as YAML", () => setView({ workspace: "edit", editor: "yaml" })],
    ["Show the settings", () => setView({ workspace: "run", inspector: "settings" })],
    ["Share and save this run", () => setShareOpen(true)],
    ...only(info?.historyModel !== undefined && !isHidden("details"), [
      "Models: which consistency models this run satisfies",
      () => openMap(),
    ]),
    ...only(info !== undefined && !isClassMode, [
      "Sweep: vary settings over many runs",
      () => openExperiment("sweep"),
    ]),
    ...only(info?.nodes.some(({ displayKind }) => displayKind === "service") && !isClassMode, [
      "Scaled run: estimate this scenario from a smaller fleet",
      () => openExperiment("scaled-run"),
    ]),
    ...only(!isClassMode && info?.searches?.includes("fuzz"), [
      "Fuzz: search for failures",
      () => openExperiment("fuzz"),
    ]),
    ["Show the verdicts", goToVerdicts],
    ["Light or dark", toggleDark],
    ["Projector mode on or off", toggleProjector],
    ["Keyboard shortcuts", () => setView({ isHelpOpen: true }), "?"],
  ];
  return lines.map(([title, run, keys = ""]) => createItem("command", title, keys, run));
}

/** Returns items that open files, copy links and commands, download the run, and change the seed. */
export function shareItems(): SearchItem[] {
  const { info, fingerprint } = runNow();
  const lines: readonly (readonly [title: string, detail: string, run: () => void])[] = [
    ["Open a file", "scenario, run or trace", chooseFiles],
    ...(info === undefined ? [] : runActions(info)),
    ...(fingerprint === undefined
      ? []
      : [["Copy fingerprint", fingerprint, () => copy(fingerprint, "fingerprint")] as const]),
  ];
  return lines.map((line) => createItem("run", ...line));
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
  const link = state === undefined ? "" : linkTo(await shortestHashFor(state));
  if (isFile() || link === "" || link.length > MAX_LINK_LENGTH) setShareOpen(true);
  else copy(link, "link");
}

async function downloadRun(info: RunInfo): Promise<void> {
  pause();
  const state = await captureLinkState();
  if (state === undefined) setShareOpen(true);
  else saveText(runFileName(info), serializeRunFile(state));
}

/** Returns items that switch to each other branch at the current time, or compare it with the current branch. */
function branchItems(): SearchItem[] {
  if (isHidden("branches")) return [];
  const { info } = runNow();
  const others = info?.branches.filter(({ id }) => id !== info.branch) ?? [];
  return others.flatMap(({ id, name, divergeUs, parent }) => {
    const from = parent === undefined || divergeUs === Infinity ? "" : `from ${formatSeconds(divergeUs)}`;
    return [
      createItem("branch", `Show ${name}`, from, () => switchBranch(id, name), `show ${id}`),
      createItem("branch", `Compare with ${name}`, from, () => compareWith(id), `compare ${id}`),
    ];
  });
}
