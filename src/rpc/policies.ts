import { describeLayers } from "./policy/describe-layers.ts";
import {
  beginGuarded,
  changePolicy,
  onGuardedDisconnect,
  onGuardedResponse,
  onGuardedTimer,
} from "./policy/guarded-caller.ts";
import { layerCooldowns, layerCountdowns } from "./policy/layer-cooldowns.ts";
import { createLayers } from "./policy/layers.ts";
import { untriggeredLayers } from "./policy/untriggered-layers.ts";

/** Policies of calls, as a caller uses them. The page's engine begins with `policies.on-demand.ts` in place of this file. */
export { callPolicy } from "./policy/schema.ts";

/** Functions that take over from those of `caller.ts` where a caller has a policy. */
export const guarded = {
  createLayers,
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

/** Has all this loaded; false when it was, as here. */
export const loadPolicies = (): Promise<boolean> => Promise.resolve(false);
