import { OBJECT_LEVELS, TRANSACTION_LEVELS } from "../../checkers/index.ts";
import { CONVERGENCE, DELIVERY_CHECKS, ENDPOINT_CHECKS } from "../evaluate/checks.ts";
import { CONVERGENCE_DESCRIPTION } from "../evaluate/convergence-description.ts";
import { programs } from "../programs.ts";

/** Returns the name and description of every history check and program invariant, for the reference. */
export function describeChecks(): readonly (readonly [name: string, says: string])[] {
  const objects = OBJECT_LEVELS.map(({ name, definition }) => [name, definition] as const);
  const transactions = TRANSACTION_LEVELS.map(
    ({ name, definition }) => [name, `For transactions. ${definition}`] as const,
  );
  const invariants = Object.entries(programs).flatMap(([name, { program }]) =>
    (program.safety?.invariants ?? []).map(
      (invariant) => [`${name}/${invariant.name}`, `${invariant.description} (${invariant.source})`] as const,
    ),
  );
  const deliveries = Object.entries(DELIVERY_CHECKS).map(
    ([name, { description }]) => [name, description] as const,
  );
  return [
    ...objects,
    ...transactions,
    [CONVERGENCE, CONVERGENCE_DESCRIPTION],
    ...deliveries,
    ...Object.entries(ENDPOINT_CHECKS),
    ...invariants,
  ];
}
