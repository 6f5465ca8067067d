import { Fragment, type ReactNode } from "react";
import type { RunSource } from "../../run/worker-pool/run-source.ts";
import { CopyButton } from "../../shared/components/copy-button.tsx";
import { DownloadButton } from "../../shared/components/download-button.tsx";
import type { Settings } from "../../shared/navigation/route.ts";

/** Lists an experiment's settings under a heading. Renders nothing if there are none. */
export function SettingList(props: { readonly title: string; readonly entries: Settings }): ReactNode {
  if (props.entries.length === 0) return null;
  return (
    <>
      <h3>{props.title}</h3>
      <dl>
        {props.entries.map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
    </>
  );
}

/** Shows the command that reproduces a result, and offers its scenario unless that ships with Lightcone. */
export function Command({
  from,
  command,
}: {
  readonly from: RunSource;
  readonly command: string;
}): ReactNode {
  // A long argument wraps between its values rather than within one.
  const parts = command.replaceAll(" --", " \\\n  --").split(/(?<=[,=/])/);
  return (
    <>
      <h3>Same result from a terminal</h3>
      <pre className="mono">
        {parts.map((part, index) => (
          // oxlint-disable-next-line react/no-array-index-key
          <Fragment key={index}>
            {part}
            <wbr />
          </Fragment>
        ))}
      </pre>
      <p className="actions">
        <CopyButton text={command} itemName="command" />
        {!from.isInGallery && (
          <DownloadButton text={from.source.text} fileName={from.source.file.replace(/^.*\//, "")}>
            Download the scenario
          </DownloadButton>
        )}
      </p>
    </>
  );
}

/** Returns the name of a result file, such as `split-vote.sweep.csv` for the suffix `sweep.csv`. */
export function resultFileName({ source }: RunSource, suffix: string): string {
  return `${source.file.replace(/^.*\/|\.ya?ml$/g, "")}.${suffix}`;
}

/** Shows the warnings of an experiment as the command line prints them, without the backticks. */
export function Warnings({ warnings }: { readonly warnings: readonly string[] }): ReactNode {
  return warnings.map((warning) => (
    <p key={warning} className="experiment-warning">
      <b>Warning:</b> {warning.replaceAll("`", "")}
    </p>
  ));
}
