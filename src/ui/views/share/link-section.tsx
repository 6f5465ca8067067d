import { useState, type ReactNode } from "react";
import { countText, secondsText } from "../../shared/format/time.ts";
import { LONGEST_LINK } from "../../run/link/write-link.ts";
import { CopyButton } from "../../shared/components/copy-button.tsx";
import { isFile } from "../../shared/navigation/is-file.ts";
import { useRun } from "../../run/state/run-store.ts";
import { DownloadRun } from "./download-run.tsx";
import type { Shared } from "./use-shared.ts";

/** Offers the run's link and embed code. If the link would not work elsewhere, offers a file instead. */
export function LinkSection({ shared }: { readonly shared: Shared }): ReactNode {
  const [isHere, setHere] = useState(true);
  const title = useRun((state) => state.info?.title ?? "");
  const link = isHere ? shared.here : shared.start;
  const { run, place } = shared.state;
  const why = whyNoLink(link);
  return (
    <section>
      <h3>Link</h3>
      {why !== undefined ? (
        <>
          <p>{why}</p>
          <p className="share-ways">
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
            <CopyButton className="primary" text={link} what="the link">
              Copy link
            </CopyButton>
          </p>
          <p className="share-ways">
            <label>
              <input
                type="checkbox"
                checked={isHere}
                onChange={(event) => setHere(event.currentTarget.checked)}
              />
              Open at this moment, {secondsText(place.timeUs)} s
            </label>
            <span className="quiet">
              {countText(link.length)} characters{branchWords(run.branches.length)}
            </span>
            <CopyButton className="textual push" text={frameFor(link, title)} what="HTML for a frame">
              Copy HTML for a frame
            </CopyButton>
          </p>
        </>
      )}
    </section>
  );
}

function whyNoLink(link: string): string | undefined {
  if (isFile())
    return "This page is a file on your device, so a link to it opens nothing for others. Send them the run as a file: it opens in every Lightcone.";
  if (link.length <= LONGEST_LINK) return undefined;
  return `A link to this run would have ${countText(link.length)} characters; many programs cut links over ${countText(LONGEST_LINK)}. The file holds the same, whatever its size.`;
}

function branchWords(branches: number): string {
  return branches === 0 ? "" : `, ${branches + 1} branches`;
}

/** Returns an iframe that embeds the run. It is sandboxed, with no access to the host page or to storage. */
function frameFor(link: string, title: string): string {
  const source = new URL(link);
  source.searchParams.set("embed", "1");
  return `<iframe src="${escaped(source.href)}" title="${escaped(title)}" width="960" height="600" sandbox="allow-scripts allow-popups" style="border: 0"></iframe>`;
}

function escaped(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll('"', "&quot;").replaceAll("<", "&lt;");
}
