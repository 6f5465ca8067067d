import type { ReactNode } from "react";
import { formatTime } from "../../../base/index.ts";
import { formatScenarioYaml, type Failure } from "../../../experiments/index.ts";
import { DEFAULT_SAVED_VIEW } from "../../run/link/link-state.ts";
import { linkHash } from "../../run/link/write-link.ts";
import { DownloadButton } from "../../shared/components/download-button.tsx";
import { VerdictMark } from "../../shared/components/verdict-mark.tsx";
import { goTo } from "../../shared/navigation/url.ts";

interface Props {
  readonly failures: readonly Failure[];
  readonly engine: string;
}

/** Lists each failure with its shrunk scenario. */
export function FailureList({ failures, engine }: Props): ReactNode {
  return (
    <ol className="failure-list">
      {failures.map((failure) => (
        <li key={failure.properties.join()}>
          <h3>
            <VerdictMark verdict="invalid" /> {failure.properties.join(", ")}
          </h3>
          <p>{failure.why}</p>
          <pre className="mono">{formatScenarioYaml(failure.data)}</pre>
          <p className="failure-actions">
            <button
              type="button"
              className="outline"
              onClick={() => void failureHash(failure, engine).then(goTo)}
            >
              Open at {formatTime(failure.atUs)}
            </button>
            <DownloadButton text={formatScenarioYaml(failure.data)} fileName="failure.yaml">
              Download the scenario
            </DownloadButton>
          </p>
        </li>
      ))}
    </ol>
  );
}

/** Returns a URL fragment that opens the failing run at the time of the violation. */
function failureHash({ data, atUs }: Failure, engine: string): Promise<string> {
  const { seed } = data;
  const run = {
    lightcone: "run",
    version: 1,
    engine,
    file: "failure.yaml",
    text: formatScenarioYaml(data),
    seed: typeof seed === "string" || typeof seed === "number" ? String(seed) : "1",
    set: [],
    branches: [],
    shown: 0,
  } as const;
  return linkHash(
    { run, position: { timeUs: atUs, selection: { kind: "none" }, view: DEFAULT_SAVED_VIEW } },
    undefined,
  );
}
