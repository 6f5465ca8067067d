import { useMemo, useState, type ReactNode } from "react";
import { editedFileName } from "../../../session/index.ts";
import { formatSeconds } from "../../shared/format/time.ts";
import { resetLinkPosition, shortestHashFor } from "../../run/link/capture-state.ts";
import type { LinkState } from "../../run/link/link-state.ts";
import { MAX_LINK_LENGTH } from "../../run/link/write-link.ts";
import { CopyButton } from "../../shared/components/copy-button.tsx";
import { isFile, linkTo } from "../../shared/navigation/url.ts";
import { hasLesson as isLessonOpen, useLesson } from "../../run/state/lesson-store.ts";
import { runNow } from "../../run/state/run-store.ts";
import { useView } from "../../run/state/view-store.ts";
import { DownloadRun } from "./downloads.tsx";
import { dropsQuestion, withLessonRun, withoutOtherBranches } from "./shown-branch.ts";
import { setShareOpen, useShare } from "./share-store.ts";
import { createPersistedStore } from "../../shared/browser/persisted-store.ts";
import { useAsync } from "../../shared/browser/use-async.ts";
import { Button, Checkbox, TextInput } from "../../shared/components/controls.tsx";

/** Student permissions, as pairs of URL keyword and label. */
const PERMISSIONS = [
  ["changes", "change the run"],
  ["lesson", "read the lesson"],
  ["details", "inspect nodes and verdicts"],
  ["views", "see diagram, events and history"],
] as const;

/** The permissions that are withheld and the class code, by scenario. An edited copy shares them. */
const useClassSettings = createPersistedStore<Record<string, typeof DEFAULTS>>("lightcone-class-links", {});
const DEFAULTS = { hidden: ["changes"], group: "" };

/**
 * Section of the share dialog in which a teacher creates a link or file for students. Checkboxes select what the
 * students are allowed to see and do.
 */
export function ClassSection({ state }: { readonly state: LinkState }): ReactNode {
  const info = runNow().info!;
  const key = editedFileName(info.file, 0, []);
  const { hidden: withheld, group } = useClassSettings((all) => all[key] ?? DEFAULTS);
  const isLesson = useLesson(isLessonOpen);
  // A report answers the lesson's question, so a link to a report omits the lesson.
  const omitsLesson = isLesson && state.position.view.workspace === "report";
  const offersLesson = isLesson && !omitsLesson;
  const permissions = PERMISSIONS.filter(([name]) => name !== "lesson" || offersLesson);
  const hidden = useMemo(
    () => withheld.filter((name) => name !== "lesson" || offersLesson),
    [withheld, offersLesson],
  );
  const hasQuestion = useLesson(({ predict }) => predict !== undefined);
  const setHidden = (next: string[]): void => useClassSettings.setState({ [key]: { hidden: next, group } });
  const setGroup = (next: string): void => useClassSettings.setState({ [key]: { hidden, group: next } });
  const [startsAtPlayhead, setStartsAtPlayhead] = useState(false);
  const [keepsChanges, setKeepsChanges] = useState(false);
  const [hasBranches, setHasBranches] = useState(
    state.position.compared !== undefined && info.pair === undefined,
  );
  const hasLesson = !hidden.includes("lesson");
  const showsLesson = offersLesson && hasLesson;
  const original = useMemo(
    () => (showsLesson ? withLessonRun(state, info) : undefined),
    [showsLesson, state, info],
  );
  const prepared = useMemo(() => {
    const shared =
      (keepsChanges ? undefined : original) ?? (hasBranches ? state : withoutOtherBranches(state, info));
    // The link may need the branches that lead to the shown one, and a pair has one for its second run. Students who
    // may change the run create branches of their own, so they keep the controls.
    const needsBranches = shared.run.branches.length > 0 || (info.pair !== undefined && !hasLesson);
    const hide =
      !hasBranches && needsBranches && hidden.includes("changes") ? [...hidden, "branches"] : hidden;
    return prepare(
      startsAtPlayhead ? shared : resetLinkPosition(shared),
      [...hide, ...(omitsLesson ? ["lesson"] : [])].join(" "),
      group.trim(),
    );
  }, [
    state,
    info,
    original,
    keepsChanges,
    startsAtPlayhead,
    hasBranches,
    hasLesson,
    omitsLesson,
    hidden,
    group,
  ]);
  return (
    <section>
      <h3>For a class</h3>
      {original !== undefined && (
        <>
          <Checkbox checked={keepsChanges} onChange={setKeepsChanges}>
            Use my changed run
          </Checkbox>
          <p className="problem second" aria-live="polite">
            {keepsChanges
              ? `${dropsQuestion(state.run, info) ? "Students will not get the question" : "Answers will not be graded or stored"}, because the lesson was written for the original run. Use Edit lesson to make this the lesson's run.`
              : "The link opens the lesson's original run, without your changes."}
          </p>
        </>
      )}
      <fieldset>
        <legend>Students may</legend>
        {permissions.map(([permission, words]) => (
          <Checkbox
            key={permission}
            checked={!hidden.includes(permission)}
            onChange={(isOn) =>
              setHidden(
                PERMISSIONS.map(([one]) => one).filter((one) =>
                  one === permission ? !isOn : hidden.includes(one),
                ),
              )
            }
          >
            {words}
            {permission === "lesson" && hasQuestion && " and answer its question"}
          </Checkbox>
        ))}
      </fieldset>
      <Checkbox checked={startsAtPlayhead} onChange={setStartsAtPlayhead}>
        Start at this time, {formatSeconds(state.position.timeUs)} s
      </Checkbox>
      {state.run.branches.length > 0 && (original === undefined || keepsChanges) && (
        <Checkbox checked={hasBranches} onChange={setHasBranches}>
          Include the other branches
        </Checkbox>
      )}
      <label className="class-code row">
        Class code <TextInput value={group} maxLength={40} placeholder="none" onChange={setGroup} />
      </label>
      <p className="share-actions actions">
        <ClassLinkButton state={prepared} />
        <a className="textual second" href="#/class" onClick={() => setShareOpen(false)}>
          Collect answers
        </a>
      </p>
    </section>
  );
}

function prepare(start: LinkState, hide: string, group: string): LinkState {
  const { course } = useView.getState();
  // Students start at the lesson's first step, because a later step or another tab would skip the question.
  const isTaught = isLessonOpen(useLesson.getState()) && !hide.includes("lesson");
  const view = {
    ...start.position.view,
    ...(isTaught && start.position.view.workspace !== "lesson" && { workspace: undefined }),
    // Students get the Report tab only if the link has a format. An empty one selects the default.
    report: start.position.view.workspace === "report" ? (start.position.view.report ?? "") : undefined,
    step: undefined,
    course,
    hide,
    group: group === "" ? undefined : group,
  };
  return { ...start, position: { ...start.position, view } };
}

/**
 * Shows a button that copies the link with which students open the run that a teacher prepared. Shows a download button
 * instead if the app runs from a local file or the link is so long that other programs may truncate it.
 */
function ClassLinkButton({ state }: { readonly state: LinkState }): ReactNode {
  const hash = useAsync(state, shortestHashFor);
  const className = useShare((share) => (share.isForClass ? "primary" : "outline"));
  if (hash === undefined)
    return (
      <Button className={className} disabled>
        Preparing the link…
      </Button>
    );
  const link = linkTo(hash);
  if (isFile() || link.length > MAX_LINK_LENGTH)
    return (
      <DownloadRun className={className} state={state}>
        Download run for a class
      </DownloadRun>
    );
  return (
    <CopyButton className={className} text={link} itemName="the link for a class">
      Copy link for a class
    </CopyButton>
  );
}
