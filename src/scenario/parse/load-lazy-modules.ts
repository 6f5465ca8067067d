import { loadPower } from "../../base/index.ts";
import { loadPolicies } from "../../rpc/index.ts";
import { loadConnections } from "../../runtime/index.ts";
import { loadWorkloads } from "../../workloads/index.ts";
import { loadSystemChecks } from "../validate/systems.ts";
import { loadDocumentProblems } from "./schema-diagnostics.ts";
import { loadJsonSchema } from "../schema/json-schema.ts";
import { loadPrograms } from "../programs.ts";
import { loadRecording } from "../compile/recording.ts";
import { loadYamlParser } from "./yaml-parser.ts";

/**
 * Loads all lazily loaded modules, such as programs, workloads and error messages. Resolves to false if all were
 * already loaded. Only the web app's engine starts without them (see the `*.on-demand.ts` files), so it should retry a
 * failed parse after this call.
 */
export async function loadLazyModules(): Promise<boolean> {
  const loaded = await Promise.all([
    loadPrograms(),
    loadWorkloads(),
    loadDocumentProblems(),
    loadSystemChecks(),
    loadJsonSchema(),
    loadRecording(),
    loadConnections(),
    loadPolicies(),
    loadPower(),
    loadYamlParser(),
  ]);
  return loaded.includes(true);
}
