/**
 * Functions that the web app uses on scenario text without a run. They are separate from `api.ts` so that they can be
 * loaded on demand.
 */
export {
  addNode,
  callPolicy,
  dataOf,
  editData,
  resetNodePositions,
  formatPath,
  keysAt,
  knownPaths,
  valueAtPath,
  withValueAt,
  parseSettingValue,
  setNodePosition,
  policyPresets,
  removeNode,
  retryBackoffUs,
  declaredAt,
  dereference,
  schemasAt,
  type JsonSchema,
} from "../scenario/index.ts";
