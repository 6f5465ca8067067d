import { useMemo, useState, type ReactNode } from "react";
import { formatSeconds } from "../../shared/format/time.ts";
import { resetLinkPosition, shortestHashFor } from "../../run/link/capture-state.ts";
import type { LinkState } from "../../run/link/link-state.ts";
import { MAX_LINK_LENGTH } from "../../run/link/write-link.ts";
import { CopyButton } from "../../shared/components/copy-button.tsx";
import { isFile, linkTo } from "../../shared/navigation/url.ts";
import { currentRunOrigin } from "../../run/link/run-origin.ts";
import { runNow } from "../../run/state/run-store.ts";
import { useView } from "../../run/state/view-store.ts";
import { DownloadRun } from "./downloads.tsx";
import { onlyShownBranch } from "./shown-branch.ts";
import { setShareOpen } from "./share-store.ts";
import { useAsync } from "../../shared/browser/use-async.ts";
import { Checkbox, TextInput } from "../../shared/components/controls.tsx";

/** Student permissions, as pairs of URL keyword and label. */
const PERMISSIONS = [
  ["changes", "change the run"],
  ["lesson", "read the lesson and answer its question"],
  ["details", "inspect nodes and verdicts"],
  ["views", "see diagram, events and history"],
] as const;

/**
 * Section of the share dialog in which a teacher creates a link or file for students. Checkboxes select what the
 * students are allowed to see and do.
 */
export function ClassSection({ state }: { readonly state: LinkState }): ReactNode {
  const [hidden, setHidden] = useState<readonly string[]>(["changes"]);
  const [group, setGroup] = useState("");
  const [startsAtPlayhead, setStartsAtPlayhead] = useState(false);
  const [hasBranches, setHasBranches] = useState(state.position.compared !== undefined);
  const prepared = useMemo(() => {
    const shared = hasBranches ? state : withoutOtherBranches(state);
    // The link may need the branches that lead to the shown one. Students who may change the run create branches of
    // their own, so they keep the controls.
    const hidesBranches = !hasBranches && shared.run.branches.length > 0 && hidden.includes("changes");
    const hide = hidesBranches ? [...hidden, "branches"] : hidden;
    return prepare(startsAtPlayhead ? shared : resetLinkPosition(shared), hide.join(" "), group.trim());
  }, [state, startsAtPlayhead, hasBranches, hidden, group]);
  const { predict, questionWrittenFor } = runNow().info ?? {};
  const isUngraded = predict !== undefined && questionWrittenFor !== undefined && !hidden.includes("lesson");
  return (
    <section>
      <h3>For a class</h3>
      {isUngraded && (
        <p className="quiet">
          Answers will not be graded or stored, because the run has changed since its question was written.
          Use Edit lesson to update the question.
        </p>
      )}
      <fieldset>
        <legend>Students may</legend>
        {PERMISSIONS.map(([permission, words]) => (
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
          </Checkbox>
        ))}
      </fieldset>
      <Checkbox checked={startsAtPlayhead} onChange={setStartsAtPlayhead}>
        Start at this time, {formatSeconds(state.position.timeUs)} s
      </Checkbox>
      {state.run.branches.length > 0 && (
        <Checkbox checked={hasBranches} onChange={setHasBranches}>
          Include the other branches
        </Checkbox>
      )}
      <label className="class-code">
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

function withoutOtherBranches(state: LinkState): LinkState {
  const { compared: _, ...position } = state.position;
  return {
    ...state,
    position,
    run: onlyShownBranch(state.run, runNow().info!, currentRunOrigin().entry !== undefined),
  };
}

function prepare(start: LinkState, hide: string, group: string): LinkState {
  const { course } = useView.getState();
  // Students start at the first step, because a later one would skip the question.
  const view = {
    ...start.position.view,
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
  const link = hash === undefined ? "" : linkTo(hash);
  if (isFile() || link.length > MAX_LINK_LENGTH)
    return (
      <DownloadRun className="outline" state={state}>
        Download run for a class
      </DownloadRun>
    );
  return (
    <CopyButton className="outline" text={link} itemName="the link for a class">
      Copy link for a class
    </CopyButton>
  );
}
