import * as z from "zod";
import { findPreset, type Versioned } from "../../rpc/index.ts";
import { balancerPresetFields, type BalancerPresetOptions } from "./options.ts";

/** The default behavior of a real load balancer, expressed as scenario options. */
export interface BalancerPreset extends Versioned {
  readonly server: string;
  readonly options: BalancerPresetOptions;
}

/**
 * Presets by name. Settings that the real server leaves to its user are omitted: active health checks, `redispatch` and
 * connection limits.
 */
export const BALANCER_PRESETS: Readonly<Record<string, BalancerPreset>> = {
  haproxy: {
    server: "HAProxy with Debian's timeouts",
    versions: ["2.6.12"],
    options: {
      algorithm: "round-robin",
      withReplacement: true,
      timeout: "50s",
      retries: { most: 3, to: "same", wait: "1s", on: ["unreachable"] },
      connections: { queueTimeout: "5s" },
    },
  },
  nginx: {
    server: "nginx",
    versions: ["1.22.1"],
    options: {
      algorithm: "round-robin",
      timeout: "1min",
      retries: {
        most: 100,
        to: "another",
        on: ["unreachable", "disconnected", "timeout"],
        onlyIdempotent: true,
      },
      // The ejection lasts 11s, because nginx counts whole seconds and requires more than 10 to elapse.
      passiveHealthCheck: {
        maxFailures: 1,
        window: "10s",
        ejectionDuration: "11s",
        on: ["unreachable", "disconnected", "timeout"],
      },
    },
  },
};

const presetOptions = z.strictObject(balancerPresetFields);

/** Resolves a preset name such as `haproxy` or `haproxy@2.6` to its settings. */
export const balancerPresetSchema = z.string().transform((presetName, context) => {
  const preset = findPreset(BALANCER_PRESETS, presetName);
  if ("options" in preset) return presetOptions.parse(preset.options);
  const { problem, found, accepted } = preset;
  context.addIssue({ code: "custom", message: problem, params: { found, accepted, names: accepted } });
  return z.NEVER;
});
