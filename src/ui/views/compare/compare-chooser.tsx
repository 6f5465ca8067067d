import { useState, type ReactNode } from "react";
import type { Change, RunInfo } from "../../../session/index.ts";
import { compareWith, showBranch } from "../../run/engine/run-controller.ts";
import { edit, renameBranch } from "../../run/engine/run-edits.ts";
import { ScenarioOptions } from "../scenario-list/scenario-options.tsx";
import { findScenario, scenarioFile, scenarioName } from "../../shared/catalog/scenarios.ts";
import { playheadNow } from "../../run/state/playhead-store.ts";
import { seek } from "../../run/state/player.ts";
import { runNow, useRun } from "../../run/state/run-store.ts";
import { setCompareChooser } from "./compare-store.ts";
import { defaultComparisonScenario } from "./default-comparison.ts";
import { Dialog } from "../../shared/components/dialog.tsx";
import { Form, Problem, Select, SubmitButton, TextInput } from "../../shared/components/controls.tsx";
import "./compare.css";

/**
 * Dialog for choosing what to compare the current run with: an existing branch, or another scenario, seed or parameter
 * value.
 */
export function CompareChooser(): ReactNode {
  const info = useRun((state) => state.info);
  if (info === undefined) return null;
  const name = info.branches.find(({ id }) => id === info.branch)?.name;
  return (
    <Dialog title={`Compare ${name} with`} onClose={() => setCompareChooser(false)}>
      <Choice info={info} />
    </Dialog>
  );
}

type Kind = "branch" | "scenario" | "seed" | "parameter";

function Choice({ info }: { readonly info: RunInfo }): ReactNode {
  const others = info.branches.filter(({ id }) => id !== info.branch);
  // The defaults follow `info`, because the branch of a recent fault can arrive after the dialog opens.
  const [kind = others.length > 0 ? "branch" : "seed", setKind] = useState<Kind>();
  const [branch = others.at(-1)?.id ?? 0, setBranch] = useState<number>();
  const nextSeed = /^\d{1,9}$/.test(info.seed) ? String(Number(info.seed) + 1) : `${info.seed} again`;
  const [seed, setSeed] = useState(nextSeed);
  const [path, setPath] = useState(info.params[0]?.path ?? "");
  const param = info.params.find((other) => other.path === path);
  const [value, setValue] = useState(param?.value ?? "");
  const open = useRun((state) => scenarioName(state.source?.file ?? ""));
  const [scenario, setScenario] = useState(() => defaultComparisonScenario(open));
  const [problem, setProblem] = useState("");
  const submit = (): void => {
    const changes: Readonly<Record<Kind, () => Promise<Change | undefined>>> = {
      branch: async () => undefined,
      scenario: async () => ({ do: "text", text: (await scenarioFile(scenario))?.text ?? "" }),
      seed: async () => ({ do: "seed", seed: seed.trim() }),
      parameter: async () => ({ do: "set", path, value: value.trim() }),
    };
    void changes[kind]().then(async (change) => {
      const name = kind === "scenario" ? findScenario(scenario)?.title : undefined;
      const found = await startComparison(info, change, branch, name);
      setProblem(found);
      if (found === "") setCompareChooser(false);
    });
  };
  const option = (which: Kind, words: string, field: ReactNode): ReactNode => (
    <div className="compare-choice">
      <label>
        <input type="radio" name="with" checked={kind === which} onChange={() => setKind(which)} />
        {words}
      </label>
      {/* Focusing an input also checks the radio button next to it. */}
      <div onFocus={() => setKind(which)}>{field}</div>
    </div>
  );
  return (
    <Form onSubmit={submit}>
      {others.length > 0 &&
        option(
          "branch",
          "a branch",
          <Select
            aria-label="Branch"
            value={branch}
            options={others.map(({ id, name }) => [id, name])}
            onChange={(id) => setBranch(Number(id))}
          />,
        )}
      {option(
        "scenario",
        "another scenario",
        <Select aria-label="Scenario" value={scenario} onChange={setScenario}>
          <ScenarioOptions without={open} />
        </Select>,
      )}
      {option("seed", "another seed", <TextInput aria-label="Seed" value={seed} onChange={setSeed} />)}
      {info.params.length > 0 &&
        option(
          "parameter",
          "another value of",
          <>
            <Select
              aria-label="Parameter"
              value={path}
              options={info.params.map((other) => [other.path, other.name])}
              onChange={(next) => {
                setPath(next);
                setValue(info.params.find((other) => other.path === next)?.value ?? "");
              }}
            />
            <TextInput aria-label="Value" value={value} onChange={setValue} />
          </>,
        )}
      <Problem text={problem} />
      <SubmitButton>Compare</SubmitButton>
    </Form>
  );
}

/**
 * Compares the current run with another branch. If `change` is set, the other branch is created by applying that
 * change. Otherwise, it is the existing branch with the ID `branch`. Returns an error message, or an empty string on
 * success.
 */
async function startComparison(
  info: RunInfo,
  change: Change | undefined,
  branch: number,
  name: string | undefined,
): Promise<string> {
  const { timeUs } = playheadNow();
  let other = branch;
  if (change !== undefined) {
    const [first] = await edit(change, false);
    if (first !== undefined) return first.problem;
    other = runNow().info?.branch ?? info.branch;
    if (other === info.branch) return "This is the same run";
    if (name !== undefined) await renameBranch(other, name);
    await showBranch(info.branch);
    // Restore the playhead, which a shorter run may have clamped.
    if (playheadNow().timeUs < timeUs) seek(timeUs);
  }
  compareWith(other);
  return "";
}
