import { useState, type ReactNode } from "react";
import { formatInteger, formatSeconds } from "../../shared/format/time.ts";
import { MAX_LINK_LENGTH } from "../../run/link/write-link.ts";
import { CopyButton } from "../../shared/components/copy-button.tsx";
import { isFile } from "../../shared/navigation/is-file.ts";
import { useRun } from "../../run/state/run-store.ts";
import { DownloadRun } from "./download-run.tsx";
import type { Shared } from "./use-shared.ts";

/** Offers the run's link and embed code. If the link would not work elsewhere, offers a file instead. */
export function LinkSection({ shared }: { readonly shared: Shared }): ReactNode {
  const [startsAtPlayhead, setStartsAtPlayhead] = useState(true);
  const title = useRun((state) => state.info?.title ?? "");
  const link = startsAtPlayhead ? shared.playheadUrl : shared.startUrl;
  const { run, position } = shared.state;
  const why = whyNoLink(link);
  return (
    <section>
      <h3>Link</h3>
      {why !== undefined ? (
        <>
          <p>{why}</p>
          <p className="share-actions">
            <DownloadRun state={shared.state}>Download run</DownloadRun>
          </p>
        </>
      ) : (
        <>
          <p className="share-link">
            <input
              type="text"
              readOnly
              value={link}
              aria-label="Link to this run"
              onFocus={(event) => event.currentTarget.select()}
            />
            <CopyButton className="primary" text={link} itemName="the link">
              Copy link
            </CopyButton>
          </p>
          <p className="share-actions">
            <label>
              <input
                type="checkbox"
                checked={startsAtPlayhead}
                onChange={(event) => setStartsAtPlayhead(event.currentTarget.checked)}
              />
              Open at this time, {formatSeconds(position.timeUs)} s
            </label>
            <span className="quiet">
              {formatInteger(link.length)} characters{formatBranchCount(run.branches.length)}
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

function formatBranchCount(branches: number): string {
  return branches === 0 ? "" : `, ${branches + 1} branches`;
}

/** Returns an iframe that embeds the run. It is sandboxed, with no access to the host page or to storage. */
function embedHtml(link: string, title: string): string {
  const source = new URL(link);
  source.searchParams.set("embed", "1");
  return `<iframe src="${escapeAttribute(source.href)}" title="${escapeAttribute(title)}" width="960" height="600" sandbox="allow-scripts allow-popups" style="border: 0"></iframe>`;
}

function escapeAttribute(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll('"', "&quot;").replaceAll("<", "&lt;");
}
