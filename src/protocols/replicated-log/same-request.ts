import { toCanonicalJson, type ClientRequest } from "../../runtime/index.ts";

/**
 * Returns whether two requests are equal. Equal requests are usually the same object, but restoring a checkpoint can
 * turn them into separate copies.
 */
export function isSameRequest(one: ClientRequest | null, other: ClientRequest | null): boolean {
  if (one === other) return true;
  if (one === null || other === null) return false;
  return (
    one.session === other.session &&
    one.id === other.id &&
    one.f === other.f &&
    one.key === other.key &&
    toCanonicalJson(one.value) === toCanonicalJson(other.value)
  );
}
