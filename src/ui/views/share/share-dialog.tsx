import { useEffect, useState, type ReactNode } from "react";
import { escapeText } from "../../../base/index.ts";
import { comparedCommand } from "../../../session/index.ts";
import { CopyButton } from "../../shared/components/copy-button.tsx";
import { Dialog } from "../../shared/components/dialog.tsx";
import { formatInteger, formatSeconds } from "../../shared/format/time.ts";
import { useCompared, useRun } from "../../run/state/run-store.ts";
import { ClassSection } from "./class-section.tsx";
import { DownloadRun, DownloadScenario } from "./downloads.tsx";
import { ExportMenu } from "./export-menu.tsx";
import { setShareOpen, useShare } from "./share-store.ts";
import { MAX_LINK_LENGTH } from "../../run/link/write-link.ts";
import { historyEntryState, isFile, linkTo } from "../../shared/navigation/url.ts";
import { listStoredRuns, storeNamedRun, unusedRunName } from "../../run/saved-runs/stored-runs.ts";
import type { LinkState } from "../../run/link/link-state.ts";
import { Checkbox, Form, TextInput } from "../../shared/components/controls.tsx";
import { captureLinkState, resetLinkPosition, shortestHashFor } from "../../run/link/capture-state.ts";
import { pause } from "../../run/state/player.ts";
import "./share-dialog.css";

/** Dialog for sharing, saving, and exporting the run. */
export function ShareDialog(): ReactNode {
  const shared = useShared();
  const isForClass = useShare((share) => share.isForClass);
  return (
    <Dialog title="Share and save this run" className="share-dialog" onClose={() => setShareOpen(false)}>
      {shared === undefined || shared === "late" ? (
        <output className="quiet">
          {shared === undefined ? "One moment…" : "The engine is still computing up to this time…"}
        </output>
      ) : (
        <div className="share-columns">
          <div>
            {isForClass ? <ClassSection state={shared.state} /> : <LinkSection shared={shared} />}
            <section>
              <h3>On this device</h3>
              <SaveRunForm state={shared.state} />
            </section>
            <ReproductionInfo shared={shared} />
          </div>
          <div>
            {isForClass ? <LinkSection shared={shared} /> : <ClassSection state={shared.state} />}
            <Files shared={shared} />
            <ExportMenu />
          </div>
        </div>
      )}
    </Dialog>
  );
}

function Files({ shared: { state } }: { readonly shared: Shared }): ReactNode {
  return (
    <section>
      <h3>Files</h3>
      <p className="share-actions actions">
        <DownloadRun className="outline" state={state}>
          Download run
        </DownloadRun>
        <DownloadScenario className="outline" />
      </p>
      <p className="quiet">
        The run file includes all branches and opens in this app. The scenario file has only this branch and
        also works on the command line.
      </p>
      {import.meta.env.MODE === "complete" && (
        <p className="quiet">
          <a href="lightcone.zip" download>
            Lightcone itself
          </a>{" "}
          is also a single HTML file (zipped) that runs offline.
        </p>
      )}
    </section>
  );
}

/** Shows the command, seed, fingerprint, and state hash, which identify the run on any machine. */
function ReproductionInfo({ shared: { state } }: { readonly shared: Shared }): ReactNode {
  const info = useRun((run) => run.info);
  const fingerprint = useRun((run) => run.fingerprint);
  const other = useCompared((run) => run.info);
  if (info === undefined) return null;
  const { timeUs, stateHash } = state.position;
  return (
    <section>
      <h3>Reproduce this run</h3>
      <dl>
        <Fact term="command" text={info.command} />
        {other && <Fact term="second run" text={comparedCommand(info, other)} />}
        <Fact term="seed" text={info.seed} />
        {fingerprint === undefined ? (
          <div>
            <dt>fingerprint</dt>
            <dd className="quiet">known once the run is computed to its end</dd>
          </div>
        ) : (
          <Fact term="fingerprint" text={fingerprint} />
        )}
        {stateHash !== undefined && <Fact term={`state at ${formatSeconds(timeUs)} s`} text={stateHash} />}
      </dl>
    </section>
  );
}

function Fact({ term, text }: { readonly term: string; readonly text: string }): ReactNode {
  return (
    <div>
      <dt>{term}</dt>
      <dd>
        <code>{text}</code>
        <CopyButton text={text} itemName={term} />
      </dd>
    </div>
  );
}

/** Offers the run's link and embed code. If the link would not work elsewhere, offers a file instead. */
function LinkSection({ shared }: { readonly shared: Shared }): ReactNode {
  const [startsAtPlayhead, setStartsAtPlayhead] = useState(true);
  const title = useRun((state) => state.info?.title ?? "");
  const link = startsAtPlayhead ? shared.playheadUrl : shared.startUrl;
  const { run, position } = shared.state;
  const why = whyNoLink(link);
  const className = useShare((share) => (share.isForClass ? "outline" : "primary"));
  return (
    <section>
      <h3>Link</h3>
      {why !== undefined ? (
        <>
          <p>{why}</p>
          <p className="share-actions actions">
            <DownloadRun className={className} state={shared.state}>
              Download run
            </DownloadRun>
          </p>
        </>
      ) : (
        <>
          <p className="share-link row">
            <TextInput
              readOnly
              value={link}
              aria-label="Link to this run"
              onFocus={(event) => event.currentTarget.select()}
            />
            <CopyButton className={className} text={link} itemName="the link">
              Copy link
            </CopyButton>
          </p>
          <p className="share-actions actions">
            <Checkbox checked={startsAtPlayhead} onChange={setStartsAtPlayhead}>
              Open at this time, {formatSeconds(position.timeUs)} s
            </Checkbox>
            <span className="quiet">
              {formatInteger(link.length)} characters
              {run.branches.length > 0 && `, ${run.branches.length + 1} branches`}
            </span>
            <CopyButton className="textual push" text={embedHtml(link, title)} itemName="embed code">
              Copy embed code
            </CopyButton>
          </p>
        </>
      )}
    </section>
  );
}

function whyNoLink(link: string): string | undefined {
  if (isFile())
    return "This page is a file on your device, so others cannot open a link to it. Send them the run as a file, which opens in any copy of Lightcone.";
  if (link.length <= MAX_LINK_LENGTH) return undefined;
  return `A link to this run would have ${formatInteger(link.length)} characters; many programs truncate links over ${formatInteger(MAX_LINK_LENGTH)}. A file holds the same run and has no size limit.`;
}

/** Returns an iframe that embeds the run. It is sandboxed, with no access to the host page or to storage. */
function embedHtml(link: string, title: string): string {
  const source = new URL(link);
  source.searchParams.set("embed", "1");
  return `<iframe src="${escapeText(source.href)}" title="${escapeText(title)}" width="960" height="600" sandbox="allow-scripts allow-popups" style="border: 0"></iframe>`;
}

/** Form that saves the run in this browser under a name. */
function SaveRunForm({ state }: { readonly state: LinkState }): ReactNode {
  const title = useRun((run) => run.info?.title ?? "");
  const [names, setNames] = useState<readonly (string | undefined)[]>([]);
  const [typed, setTyped] = useState<string>();
  const [outcome, setOutcome] = useState<{ readonly saved?: string; readonly error?: string }>({});
  useEffect(() => {
    void listStoredRuns().then((result) => {
      if (result.ok) setNames(result.value.map((run) => run.name));
      else setOutcome({ error: result.error });
    });
  }, []);
  const name = typed ?? unusedRunName(title, names);
  const isTaken = names.includes(name.trim());
  const onSubmit = (): void => {
    const wanted = name.trim();
    void storeNamedRun(wanted, state, historyEntryState().unsaved).then((result) => {
      setOutcome(result.ok ? { saved: wanted } : { error: result.error });
      if (result.ok) setNames([...names, wanted]);
      // Treat the saved name as if the user had typed it. Otherwise, the name input would switch to the next unused
      // default name after saving.
      setTyped(wanted);
    });
  };
  return (
    <Form onSubmit={onSubmit}>
      <p className="share-link row">
        <TextInput
          value={name}
          maxLength={200}
          aria-label="Name of the saved run"
          onChange={(value) => {
            setTyped(value);
            setOutcome({});
          }}
        />
        <button
          type="submit"
          className="outline"
          disabled={name.trim() === "" || outcome.saved !== undefined}
        >
          {outcome.saved !== undefined ? "Saved" : isTaken ? "Replace" : "Save"}
        </button>
      </p>
      <output className="quiet">
        {outcome.error ??
          (outcome.saved !== undefined
            ? `Saved as “${outcome.saved}”: it is in My work, on this device only.`
            : isTaken
              ? "A saved run already has this name and will be replaced."
              : "It will be in My work, on this device only.")}
      </output>
    </Form>
  );
}

/** A snapshot of the paused run, taken when the dialog opens. */
interface Shared {
  readonly state: LinkState;
  /** URL that opens at the playhead. */
  readonly playheadUrl: string;
  /** URL that opens at the start of the same run, with the same branches. */
  readonly startUrl: string;
}

/** Time to wait for the engine to reach the playhead before the dialog reports a delay. */
const SLOW_NOTICE_DELAY_MS = 10_000;
const POLL_INTERVAL_MS = 100;

/**
 * Pauses playback and returns the data to share.
 *
 * The data is available only once the run has been simulated up to the current playback position. Until then, the
 * result is undefined. It becomes the string "late" if the wait exceeds `SLOW_NOTICE_DELAY_MS`.
 */
function useShared(): Shared | "late" | undefined {
  const [shared, setShared] = useState<Shared | "late">();
  useEffect(() => {
    let isClosed = false;
    pause();
    const endMs = performance.now() + SLOW_NOTICE_DELAY_MS;
    const takeSnapshot = async (): Promise<void> => {
      const state = await captureLinkState();
      if (isClosed) return;
      if (state !== undefined) {
        const [playheadHash, startHash] = await Promise.all([
          shortestHashFor(state),
          shortestHashFor(resetLinkPosition(state)),
        ]);
        if (!isClosed) setShared({ state, playheadUrl: linkTo(playheadHash), startUrl: linkTo(startHash) });
        return;
      }
      if (performance.now() > endMs) setShared("late");
      setTimeout(() => void takeSnapshot(), POLL_INTERVAL_MS);
    };
    void takeSnapshot();
    return () => {
      isClosed = true;
    };
  }, []);
  return shared;
}
