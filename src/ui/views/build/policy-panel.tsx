import type { ReactNode } from "react";
import { applyBuilderEdit, EditError } from "./edits.tsx";
import {
  attemptsOf,
  defaultPolicyValue,
  explicitPolicyValue,
  POLICY_FIELDS,
  policyOf,
  policySideEffects,
  presetNames,
  presetOf,
  retriesOfBudget,
  withPreset,
  withValue,
} from "./policy.ts";
import { componentNamed, withChanges, type Component, type Data } from "./systems.ts";
import { ValueField } from "./value-field.tsx";
import { formatTime, pluralize } from "../../../base/index.ts";
import { Select } from "../../shared/components/controls.tsx";

/** Edits a caller's call policy as a library preset with optional overrides. */
export function PolicyPanel({ caller }: { readonly caller: Component }): ReactNode {
  const { name } = caller;
  const policy = policyOf(caller);
  const preset = presetOf(policy);
  const retries = retriesOfBudget(policy);
  const change = (next: (before: Data) => Data, announcement: string, edited?: string): void =>
    void applyBuilderEdit(
      "policy",
      (data, warn) => {
        const current = componentNamed(data, name) ?? caller;
        const changed = next(policyOf(current));
        for (const text of policySideEffects(policyOf(current), changed, edited)) warn?.(text);
        return withChanges(data, current, { policy: changed });
      },
      announcement,
    );
  return (
    <fieldset className="build-policy">
      <legend>
        Call policy of <b>{name}</b>
      </legend>
      <label className="build-preset">
        Policy preset
        <Select
          value={preset}
          options={[["", "none"], ...new Set([...presetNames, preset].filter(Boolean))]}
          onChange={(value) =>
            change((before) => withPreset(before, value), `Policy preset of ${name}: ${value || "none"}`)
          }
        />
      </label>
      <AttemptsBar policy={policy} />
      {POLICY_FIELDS.map((field) => (
        <ValueField
          key={field.label}
          label={field.label}
          value={explicitPolicyValue(policy, field)}
          defaultValue={defaultPolicyValue(policy, field)}
          choices={field.choices}
          commit={(text) =>
            change(
              (before) => withValue(before, field, text),
              `${field.label} of ${name}: ${text || "default"}`,
              field.label,
            )
          }
        />
      ))}
      {retries !== undefined && (
        <p className="xs second">
          A client whose calls all fail sends {pluralize(retries, "retry", "retries")}, then none.
        </p>
      )}
      <EditError at="policy" />
    </fieldset>
  );
}

/** Width of the drawing, in pixels. */
const WIDTH = 240;

/** Draws the timeline of a call that gets no response, with one bar per attempt that lasts until its timeout. */
function AttemptsBar({ policy }: { readonly policy: Data }): ReactNode {
  const attempts = attemptsOf(policy);
  if (attempts === undefined) return <p className="attempts second">Waits indefinitely for a response.</p>;
  const { timeoutsUs, backoffsUs, isBounded, maxAttempts, deadlineUs = Infinity } = attempts;
  const starts = [0];
  for (const [index, waitUs] of backoffsUs.entries())
    starts.push(starts[index]! + timeoutsUs[index]! + waitUs);
  const endUs = Math.min(starts.at(-1)! + timeoutsUs.at(-1)!, deadlineUs);
  const scale = WIDTH / endUs;
  const showsAllAttempts = maxAttempts === starts.length || endUs === deadlineUs;
  const limitUs = showsAllAttempts && isBounded ? endUs : deadlineUs;
  return (
    <figure className="attempts">
      <svg viewBox={`0 0 ${WIDTH + 14} 16`} aria-hidden="true">
        {starts.map((startUs, index) => {
          if (startUs >= endUs) return null;
          const [from, to] = [startUs * scale, Math.min(startUs + timeoutsUs[index]!, endUs) * scale];
          return (
            <g key={startUs}>
              <path className={index === 0 ? "attempt" : "attempt retry"} d={`M${from} 8H${to}`} />
              <path className="attempt-end" d={`M${to} 1v14`} />
            </g>
          );
        })}
        {showsAllAttempts && <path className="attempt-end" d={`M${WIDTH + 5} 5l6 6m0 -6l-6 6`} />}
      </svg>
      <figcaption className="xs second">
        {limitUs < Infinity
          ? `No response: fails within ${formatTime(limitUs)}${limitUs === deadlineUs ? ", the deadline for all attempts" : ""}`
          : maxAttempts === Infinity
            ? "No response: retries indefinitely"
            : `No response: fails after ${pluralize(maxAttempts, "attempt")}`}
      </figcaption>
    </figure>
  );
}
