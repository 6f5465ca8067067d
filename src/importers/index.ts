export { importFile, USES, type ImportOptions } from "./incident/import-file.ts";
export { recordedTimeAt } from "./incident/timestamps.ts";
export { createScenario, findProducts, findSymptom, type Created } from "./presets/create-scenario.ts";
export { PRODUCTS, TIERS, type Product } from "./presets/products.ts";
export { SYMPTOMS, type Symptom } from "./presets/symptoms.ts";
export { importTraces, type ImportedSystem } from "./traces/import-traces.ts";
export { formatScenario } from "./traces/scenario-text.ts";
export {
  compareLatencies,
  comparisonSettings,
  describeAssumption,
  LATENCY_COLUMNS,
  withAnswer,
} from "./traces/review.ts";
