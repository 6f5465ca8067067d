import type { ReactNode } from "react";
import { AttemptsBar } from "./attempts-bar.tsx";
import { applyBuilderEdit } from "./edits.ts";
import {
  explicitPolicyValue,
  POLICY_FIELDS,
  presetNames,
  presetOf,
  retriesOfBudget,
  defaultPolicyValue,
  withPolicy,
  withPreset,
  withValue,
} from "./policy.ts";
import { EditError } from "./edit-error.tsx";
import { componentsOf, mapAt, type Component, type Data } from "./systems.ts";
import { ValueField } from "./value-field.tsx";

/** Edits a caller's call policy as a library preset with optional overrides. */
export function PolicyPanel({ caller }: { readonly caller: Component }): ReactNode {
  const { name, calls, settings } = caller;
  const policy = mapAt(settings, "policy");
  const preset = presetOf(policy);
  const retries = retriesOfBudget(policy);
  const change = (next: (before: Data) => Data, announcement: string): void =>
    void applyBuilderEdit(
      "policy",
      (data) => {
        const now = componentsOf(data).find((one) => one.name === name) ?? caller;
        return withPolicy(data, now, next(mapAt(now.settings, "policy")));
      },
      announcement,
    );
  return (
    <fieldset className="build-policy">
      <legend>
        <b>
          {name} → {calls.join(", ")}
        </b>{" "}
        call policy
      </legend>
      <label className="build-like">
        Policy preset
        <select
          value={preset}
          onChange={({ currentTarget: { value } }) =>
            change(
              (before) => withPreset(before, value),
              value === "" ? `${name} uses a custom policy` : `${name} uses the ${value} preset`,
            )
          }
        >
          <option value="">custom</option>
          {preset !== "" && !presetNames.includes(preset) && <option value={preset}>{preset}</option>}
          {presetNames.map((one) => (
            <option key={one} value={one}>
              {one}
            </option>
          ))}
        </select>
      </label>
      <AttemptsBar policy={policy} />
      {POLICY_FIELDS.map((field) => (
        <ValueField
          key={field.label}
          label={field.label}
          value={explicitPolicyValue(policy, field)}
          usual={defaultPolicyValue(policy, field)}
          choices={field.choices}
          commit={(text) =>
            change(
              (before) => withValue(before, field, text),
              `${field.label} of ${name}: ${text || "default"}`,
            )
          }
        />
      ))}
      {retries !== undefined && (
        <p className="xs second">A client whose calls all fail sends {retries} retries, then none.</p>
      )}
      <EditError at="policy" />
    </fieldset>
  );
}
