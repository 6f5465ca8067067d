import type { ReactNode } from "react";
import type { InputError } from "../../../base/index.ts";

/** Renders one input error as a list item with its source location, message, and accepted values. */
export function ErrorLine({ error }: { readonly error: InputError }): ReactNode {
  const { file, line, column, problem, accepted, nearest, found } = error;
  const showsFound = found !== undefined && !problem.includes(found);
  return (
    <li>
      <code>{line > 0 ? `${file}:${line}:${column}` : file}</code>
      <p>
        {problem}
        {showsFound && ` (found ${found})`}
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
  );
}
