import { create } from "zustand";
import { visitNow } from "./url.ts";

/** The reason a visited URL could not be opened. It is shown instead of the requested page. */
interface RouteError {
  readonly visit: number;
  readonly why: string;
}

export const useRouteError = create<{ readonly routeError: RouteError | undefined }>(() => ({
  routeError: undefined,
}));

/** Records that the current visit's URL could not be opened. */
export function setRouteError(why: string): void {
  useRouteError.setState({ routeError: { visit: visitNow().count, why } });
}
