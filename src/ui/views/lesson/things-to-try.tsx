import type { ReactNode } from "react";
import type { ParamInfo } from "../../../session/index.ts";
import { Tries, tryWith } from "../inspector/tries.tsx";
import { useRun } from "../../run/state/run-store.ts";
import "../inspector/inspector.css";

/** A value in a lesson's text that one parameter alone can have: a button that makes a run with it. */
export function valueToTry(params: readonly ParamInfo[], value: string): ReactNode {
  const [param, ...others] = params.filter(({ choices }) => choices?.includes(value) === true);
  if (param === undefined || others.length > 0) return undefined;
  return (
    <button
      type="button"
      className="value-to-try"
      title={`Try it: ${param.label ?? param.name} is ${value}`}
      aria-pressed={param.value === value}
      onClick={() => void tryWith([[param.name, value]])}
    >
      <code>{value}</code>
    </button>
  );
}

/** Below a lesson's text, which ends with what to try: the runs with other settings of which it says something. */
export function ThingsToTry(): ReactNode {
  const hasTries = useRun((state) => (state.info?.claimsElsewhere.length ?? 0) > 0);
  if (!hasTries) return null;
  return (
    <ul className="verdicts claims things-to-try" aria-label="Things to try">
      <Tries />
    </ul>
  );
}
