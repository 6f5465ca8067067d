import type { ReactNode } from "react";
import { firstErrors, type InputError } from "../../../base/index.ts";
import { createUniqueKeys } from "./unique-keys.ts";

/** Lists the first input errors, each with its source location, message, and accepted values. */
export function ErrorList({ errors }: { readonly errors: readonly InputError[] }): ReactNode {
  const uniqueKey = createUniqueKeys();
  const items = firstErrors(errors).map(({ file, line, column, problem, accepted, nearest, found }) => (
    <li key={uniqueKey(`${line}:${column} ${problem}`)} className="input-error">
      <code>{line > 0 ? `${file}:${line}:${column}` : file}</code>
      <p>
        {problem}
        {found !== undefined && !problem.includes(found) && ` (found ${found})`}
      </p>
      {nearest !== undefined && (
        <p>
          Did you mean <code className="strong">{nearest}</code>?
        </p>
      )}
      {accepted !== undefined && accepted.length > 0 && (
        <p className="quiet">expected: {accepted.join(", ")}</p>
      )}
    </li>
  ));
  return <ol>{items}</ol>;
}
