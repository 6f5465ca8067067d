import type { ProgramRegistry } from "../runtime/index.ts";

/** The program of the node that manages a service's replicas. A scenario does not name it; see `ProgramEntry.manages`. */
export const CONTROLLER_PROGRAM = "controller";

export const controllers: ProgramRegistry = {
  controller: () => import("./replica-set/controller.ts"),
};
