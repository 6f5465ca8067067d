import { useState, type ReactNode } from "react";
import type { ExportFormat } from "../../../session/index.ts";
import { exportRun } from "../../run/engine/run-controller.ts";
import { formatSeconds } from "../../shared/format/time.ts";
import { saveFile } from "../../shared/browser/save-file.ts";
import { useIsPhone } from "../../shared/browser/use-media.ts";
import { TextButton } from "../../shared/components/controls.tsx";
import { exportImage, type ImageFormat, type ImageSubject } from "../image-export/export-image.ts";
import { useRun } from "../../run/state/run-store.ts";
import { useSide } from "../../run/state/sides.ts";
import "./export-menu.css";

/** Export formats, and the tools that open them. */
const TRACES: readonly (readonly [format: ExportFormat, name: string, opensIn: string])[] = [
  ["perfetto", "Perfetto", "ui.perfetto.dev, chrome://tracing, Speedscope"],
  ["shiviz", "ShiViz", "ShiViz: every event with its vector clock"],
  ["otlp", "OpenTelemetry", "Jaeger, Grafana Tempo: one trace per request"],
  ["jepsen", "Jepsen history", "Jepsen’s checkers, lightcone check"],
  ["csv", "CSV", "spreadsheets, pandas, R: a row for each event"],
];

const IMAGES: readonly (readonly [what: ImageSubject, name: string])[] = [
  ["topology", "Topology"],
  ["diagram", "Space-time diagram"],
];
const IMAGE_FORMATS: readonly ImageFormat[] = ["svg", "png"];

/** Exports the run for other tools or as images. All files are generated locally. */
export function ExportMenu(): ReactNode {
  const [statusText, setStatusText] = useState("");
  const [isBusy, setBusy] = useState(false);
  const side = useSide();
  const isPhone = useIsPhone();

  /** Runs one export at a time and shows any error next to the buttons. */
  const runExport = async (subject: string, write: () => Promise<string>): Promise<void> => {
    setBusy(true);
    setStatusText(`Writing ${subject}…`);
    setStatusText(
      await write().catch((error: unknown) => `${subject} could not be written: ${String(error)}.`),
    );
    setBusy(false);
  };
  const exportImageFile = async (
    subject: ImageSubject,
    format: ImageFormat,
    name: string,
  ): Promise<string> => {
    const file = await exportImage(subject, format, { side, isPhone });
    if (file === undefined) return `${name} is not visible. Show it, then export it.`;
    saveFile(file.name, file.content);
    return `Saved ${file.name}.`;
  };

  return (
    <section className="export-menu" aria-busy={isBusy}>
      <h3>Other tools</h3>
      <ul>
        {TRACES.map(([format, name, opensIn]) => (
          <li key={format}>
            <TextButton disabled={isBusy} onClick={() => void runExport(name, () => exportTraceFile(format))}>
              {name}
            </TextButton>
            <span className="quiet">{opensIn}</span>
          </li>
        ))}
      </ul>
      <PartialRunNote />
      <h3>Images</h3>
      <ul>
        {IMAGES.map(([subject, name]) => (
          <li key={subject}>
            <span>{name}</span>
            {IMAGE_FORMATS.map((format) => (
              <TextButton
                key={format}
                disabled={isBusy}
                aria-label={`${name} as ${format.toUpperCase()}`}
                onClick={() => void runExport(name, () => exportImageFile(subject, format, name))}
              >
                {format.toUpperCase()}
              </TextButton>
            ))}
          </li>
        ))}
      </ul>
      <output className="quiet">{statusText}</output>
    </section>
  );
}

async function exportTraceFile(format: ExportFormat): Promise<string> {
  const file = await exportRun(format);
  if (file === undefined) return "The engine has stopped: nothing was written.";
  saveFile(file.name, file.content);
  return `Saved ${file.name}.`;
}

/** Warns that exports are partial while the simulation is still running. */
function PartialRunNote(): ReactNode {
  const done = useRun((state) => state.done);
  const text = useRun(({ computedUs }) => formatSeconds(computedUs, 1));
  return done ? null : (
    <p className="quiet">The run is computed up to {text} s: exports contain only this part.</p>
  );
}
