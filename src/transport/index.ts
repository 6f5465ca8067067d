export {
  resolveOptions,
  transportFields,
  transportProblems,
  UNTRIGGERED,
  type TransportSettings,
} from "./options.ts";
export { createTransport } from "./transport.ts";
