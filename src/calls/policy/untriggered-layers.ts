import type { Ineffective } from "../../cluster/index.ts";
import type { Layers } from "./layers.ts";

/** Returns the settings of the policy at the dotted `path` that have not acted, as `Program.untriggeredOptions` does. */
export function untriggeredLayers(path: string, all: readonly Layers[]): Ineffective {
  const never = (key: keyof Layers["counts"]): boolean => all.every(({ counts }) => counts[key] === 0);
  const idle = (key: keyof Layers["triggered"]): boolean => all.every(({ triggered }) => !triggered[key]);
  const evidence = {
    timeout: idle("timeout") && "never expired",
    deadline: idle("deadline") && "never expired",
    retry: never("retries") && never("budget") && idle("retry") && "no retry",
    budget: never("budget") && "no retry denied",
    hedge: never("hedges") && idle("hedge") && "no hedge sent",
    breaker: never("breaker") && "rejected no call",
    limit: never("limit") && "rejected no call",
    throttle: never("throttle") && "rejected no call",
    room: never("room") && idle("room") && "rejected or queued no call",
  };
  return Object.fromEntries(Object.entries(evidence).map(([key, text]) => [`${path}.${key}`, text]));
}
