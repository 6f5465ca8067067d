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
 * Has all programs, kinds of workload and words for errors loaded; false when none was missing. Only the page's engine begins
 * without some (files called `….on-demand.ts`); what cannot be parsed there is to be parsed again after this.
 */
export async function loadRest(): Promise<boolean> {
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
