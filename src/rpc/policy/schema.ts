import { findPreset, override } from "../preset.ts";
import { policyFields, type PolicyConfig } from "./fields.ts";
import { PRESETS } from "./presets.ts";
import { resolvePolicy, validatePolicy } from "./resolve-policy.ts";
import type { CallPolicy } from "./call-policy.ts";

/** The schema of the `policy` key. Resolves presets and defaults. */
export const callPolicy = policyFields.transform((own, context): CallPolicy => {
  const names = own.preset === undefined ? [] : [own.preset].flat();
  const presets = names.map((name) => findPreset(PRESETS, name));
  presets.forEach((preset, index) => {
    if ("policy" in preset) return;
    const { problem, found, accepted } = preset;
    const path = Array.isArray(own.preset) ? ["preset", index] : ["preset"];
    context.addIssue({
      code: "custom",
      message: problem,
      path,
      params: { found, accepted, names: accepted },
    });
  });
  const known = presets.filter((preset) => "policy" in preset);
  // Later presets take precedence.
  const inherited = known.map(({ policy }) => policyFields.parse(policy)).reduce<PolicyConfig>(override, {});
  const all = override(inherited, own);
  const contradictions = context.issues.length > 0 ? [] : validatePolicy(own, all);
  for (const { path, problem } of contradictions)
    context.addIssue({ code: "custom", message: problem, path: [...path] });
  return resolvePolicy(all, inherited);
});
