export { schemasSchema, type Schemas } from "./options.ts";
export { resolutionsOf } from "./resolve.ts";
export { schemaProblems } from "./validate.ts";
