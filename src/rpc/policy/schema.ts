import { findPreset, override } from "../preset.ts";
import { writtenPolicy, type WrittenPolicy } from "./fields.ts";
import { PRESETS } from "./presets.ts";
import { completePolicy, contradictionsOf } from "./resolve-policy.ts";
import type { CallPolicy } from "./call-policy.ts";

/** The schema of the `policy` key. Resolves presets and defaults. */
export const callPolicy = writtenPolicy.transform((own, context): CallPolicy => {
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
  const inherited = known
    .map(({ policy }) => writtenPolicy.parse(policy))
    .reduce<WrittenPolicy>(override, {});
  const all = override(inherited, own);
  const contradictions = context.issues.length > 0 ? [] : contradictionsOf(own, all);
  for (const { path, problem } of contradictions)
    context.addIssue({ code: "custom", message: problem, path: [...path] });
  return completePolicy(all, inherited);
});
