import { createKept } from "../../shared/components/create-kept.ts";

/** Names of the lessons that the user has completed. */
export const useRead = createKept<{ readonly names: readonly string[] }>("lightcone-read", { names: [] });

export function markRead(name: string): void {
  const { names } = useRead.getState();
  if (!names.includes(name)) useRead.setState({ names: [...names, name] });
}
