import { create } from "zustand";
import { visitNow } from "./address.ts";

/** The reason a visited URL could not be opened. It is shown instead of the requested page. */
interface Refusal {
  readonly visit: number;
  readonly why: string;
}

export const useRefusal = create<{ readonly refusal: Refusal | undefined }>(() => ({ refusal: undefined }));

/** Records that the current visit's URL could not be opened. */
export function refuse(why: string): void {
  useRefusal.setState({ refusal: { visit: visitNow().count, why } });
}
