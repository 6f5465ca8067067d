import type { ReactNode } from "react";
import { useRun } from "../../run/state/run-store.ts";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";

/** Lists what the open scenario does not simulate. */
export function Assumptions(): ReactNode {
  const assumptions = useRun((state) => state.info?.assumptions);
  const uniqueKey = createUniqueKeys();
  return (
    <ul>
      {assumptions?.map((text) => (
        <li key={text}>
          {text
            .split("`")
            .map((part, index) => (index % 2 === 0 ? part : <code key={uniqueKey(part)}>{part}</code>))}
        </li>
      ))}
    </ul>
  );
}
