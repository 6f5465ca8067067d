import type { ProgramRegistry } from "../runtime/index.ts";

/** The program of the node that manages a service's replicas. A scenario does not name it; see `ProgramEntry.manages`. */
export const CONTROLLER_PROGRAM = "controller";

/** The program of an entry of `controllers`. */
export const RULE_PROGRAM = "rule";

export const controllers: ProgramRegistry = {
  controller: () => import("./replica-set/controller.ts"),
  rule: () => import("./rule/rule.ts"),
};
