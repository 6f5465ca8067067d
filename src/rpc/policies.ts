import { describeLayers } from "./policy/describe-layers.ts";
import {
  beginGuarded,
  changePolicy,
  onGuardedDisconnect,
  onGuardedResponse,
  onGuardedTimer,
} from "./policy/guarded-caller.ts";
import { layerCooldowns, layerCountdowns } from "./policy/layer-cooldowns.ts";
import { createPolicyState } from "./policy/layers.ts";
import { untriggeredLayers } from "./policy/untriggered-layers.ts";

/** The entry point for call policies. The web app's engine replaces this module with `policies.on-demand.ts`. */
export { callPolicy } from "./policy/schema.ts";

/** The functions that handle calls when a caller has a policy. */
export const guarded = {
  createLayers: createPolicyState,
  begin: beginGuarded,
  changePolicy,
  onResponse: onGuardedResponse,
  onTimer: onGuardedTimer,
  onDisconnect: onGuardedDisconnect,
  describe: describeLayers,
  cooldowns: layerCooldowns,
  countdowns: layerCountdowns,
  untriggered: untriggeredLayers,
};

/** Loads the policy code. Resolves to false if it was already loaded, which is always the case in this module. */
export const loadPolicies = (): Promise<boolean> => Promise.resolve(false);
