import type { ReactNode } from "react";
import { isCutShort, useRun } from "../../run/state/run-store.ts";
import { CopyButton } from "../../shared/components/copy-button.tsx";
import { TextButton } from "../../shared/components/controls.tsx";
import { Assumptions } from "../common/assumptions.tsx";
import { openMap } from "../consistency-map/open-map.ts";
import { Seed } from "../editor/seed-field.tsx";
import { Facts } from "../../shared/components/facts.tsx";

/** Shows what identifies the run, how to reproduce it, and what it does not simulate. */
export function RunDetails(): ReactNode {
  const info = useRun((state) => state.info);
  const fingerprint = useRun((state) => state.fingerprint);
  const isStopped = useRun(isCutShort);
  if (info === undefined) return null;
  const shownFingerprint = (
    <>
      <code>{fingerprint ?? (isStopped ? "none, run not finished" : "computing")}</code>
      {fingerprint !== undefined && <CopyButton text={fingerprint} itemName="fingerprint" />}
    </>
  );
  const facts = [
    { label: "Seed", value: <Seed seed={info.seed} /> },
    { label: "Fingerprint", value: shownFingerprint },
  ];
  return (
    <section className="panel run-details" aria-label="This run">
      <Facts facts={facts} />
      <p className="panel-actions actions">
        <CopyButton text={info.command} itemName="command" className="textual">
          Copy command
        </CopyButton>
        {info.historyModel !== undefined && (
          <TextButton onClick={() => openMap()}>Consistency models</TextButton>
        )}
      </p>
      {info.assumptions.length > 0 && (
        <details>
          <summary>Assumptions: what is not simulated</summary>
          <Assumptions />
        </details>
      )}
    </section>
  );
}
