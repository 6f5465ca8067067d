import type { ReactNode } from "react";
import type { ParamInfo } from "../../../session/index.ts";
import { VariantClaims, runWithSettings } from "../inspector/variant-claims.tsx";
import { useRun } from "../../run/state/run-store.ts";
import "../inspector/inspector.css";

/**
 * Renders a value in the lesson text as a button that runs the scenario with it. Returns undefined unless exactly one
 * parameter offers that value.
 */
export function renderValueButton(params: readonly ParamInfo[], value: string): ReactNode {
  const [param, ...others] = params.filter(({ choices }) => choices?.includes(value) === true);
  if (param === undefined || others.length > 0) return undefined;
  return (
    <button
      type="button"
      className="value-to-try"
      title={`Try it: ${param.label ?? param.name} is ${value}`}
      aria-pressed={param.value === value}
      onClick={() => void runWithSettings([[param.name, value]])}
    >
      <code>{value}</code>
    </button>
  );
}

/** Lists the lesson's claims about other settings, below the lesson text. */
export function ThingsToTry(): ReactNode {
  const hasVariantClaims = useRun((state) => (state.info?.claimsElsewhere.length ?? 0) > 0);
  if (!hasVariantClaims) return null;
  return (
    <ul className="verdicts claims things-to-try" aria-label="Things to try">
      <VariantClaims />
    </ul>
  );
}
