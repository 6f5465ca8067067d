import { useState } from "react";
import { isDeepEqual } from "../../../base/index.ts";
import { withKey, withoutBlanks, type Data } from "./systems.ts";

interface Draft {
  readonly value: unknown;
  /** The value that the scenario has, followed by the edits of the form that it has not applied yet. */
  readonly expected: readonly unknown[];
}

interface Drafts {
  /** The applied settings, with the drafts in their place. */
  readonly shown: Data;
  /** The keys that have a draft. */
  readonly edited: readonly string[];
  readonly setDrafts: (changes: Data) => void;
  readonly clear: () => void;
}

/**
 * Keeps the changes in a form while they are incomplete or being applied. A draft outlasts the earlier edits of the same
 * form, which are applied asynchronously. Any other change to its setting, such as an undo, ends it.
 */
export function useDrafts(applied: Data): Drafts {
  const [stored, store] = useState<Readonly<Record<string, Draft>>>({});
  const drafts: Record<string, Draft> = {};
  for (const [key, draft] of Object.entries(stored)) {
    const at = draft.expected.findIndex((one) => isDeepEqual(one, applied[key]));
    if (at >= 0) drafts[key] = at === 0 ? draft : { ...draft, expected: draft.expected.slice(at) };
  }
  if (Object.keys(stored).some((key) => drafts[key] !== stored[key])) store(drafts);
  const edited = Object.keys(drafts);
  return {
    shown: edited.reduce((all, key) => withKey(all, key, drafts[key]!.value), applied),
    edited,
    setDrafts(changes) {
      const next = { ...drafts };
      for (const [key, value] of Object.entries(changes))
        next[key] = { value, expected: [...(drafts[key]?.expected ?? [applied[key]]), withoutBlanks(value)] };
      store(next);
    },
    clear: () => store({}),
  };
}
