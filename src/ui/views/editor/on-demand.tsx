import { Suspense, useState, type ReactNode } from "react";
import { onDemand, onDemandWithoutSuspense } from "../../shared/components/on-demand.tsx";
import "./seed.css";

const Editor = onDemandWithoutSuspense(
  async () => (await import("./scenario-editor.tsx")).ScenarioEditor,
  <p className="quiet">Loading the editor…</p>,
);
const SeedField = onDemand(async () => (await import("./seed-field.tsx")).SeedField);

/** Shows the scenario editor, which is loaded on demand together with CodeMirror. */
export function ScenarioView(): ReactNode {
  return <Editor />;
}

/** Shows the seed as a button that opens a form to change it. */
export function Seed({ seed }: { readonly seed: string }): ReactNode {
  const [isRequested, setRequested] = useState(false);
  if (!isRequested) return <SeedButton seed={seed} onClick={() => setRequested(true)} />;
  return (
    <Suspense fallback={<SeedButton seed={seed} />}>
      <SeedField seed={seed} />
    </Suspense>
  );
}

function SeedButton({ seed, onClick }: { readonly seed: string; readonly onClick?: () => void }): ReactNode {
  return (
    <button
      type="button"
      className="textual"
      aria-haspopup="dialog"
      aria-label={`Seed ${seed}: change`}
      onClick={onClick}
    >
      <b>{seed}</b>
    </button>
  );
}
