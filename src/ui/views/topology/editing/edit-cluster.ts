import type { InputError, Result } from "../../../../base/index.ts";
import { addNode, resetNodePositions, setNodePosition, removeNode } from "../../../../session/index.ts";
import { edit } from "../../../run/engine/run-controller.ts";
import { announce } from "../../../shared/components/announcer.tsx";
import { runNow } from "../../../run/state/run-store.ts";
import { useTopologyEdit, type RelativePosition } from "./edit-store.ts";
import { describeReferences } from "../describe-references.ts";

/**
 * Cluster edits made in the topology view. Each edit changes the scenario text, and the scenario reruns if it is still
 * valid. A node cannot be removed while a fault, a claim, or another setting refers to it. The error then lists those
 * references.
 */

/** Adds a node. `system` selects the system if the run has several. */
export const addClusterNode = (system?: string): Promise<void> =>
  applyTextEdit(
    (text, file) => addNode(text, file, serviceNames(), system),
    system === undefined ? "Added a node" : `Added a node to ${system}`,
  );

export const removeClusterNode = (name: string): Promise<void> =>
  applyTextEdit(
    (text, file) => removeNode(text, file, serviceNames(), name),
    `${name} is removed`,
    (names) => `${name} cannot be removed: it is referenced by ${names}`,
  );

export const saveNodePosition = (name: string, at: RelativePosition): Promise<void> =>
  applyTextEdit((text, file) => setNodePosition(text, file, name, at), `${name} moved`);

export const resetAllPositions = (): Promise<void> =>
  applyTextEdit(resetNodePositions, "Node positions reset");

function serviceNames(): ReadonlySet<string> {
  const nodes = runNow().info?.nodes ?? [];
  return new Set(
    nodes.flatMap(({ kind, displayKind, group }) =>
      kind === "replica" && displayKind !== "store" ? (group ?? []) : [],
    ),
  );
}

async function applyTextEdit(
  editText: (text: string, file: string) => Result<string, readonly InputError[]>,
  successMessage: string,
  formatReferenceError?: (names: string) => string,
): Promise<void> {
  const { info } = runNow();
  if (info === undefined) return;
  const edited = editText(info.text, info.file);
  const errors = edited.ok ? await edit({ do: "text", text: edited.value }, false) : edited.error;
  const names =
    edited.ok && formatReferenceError !== undefined ? describeReferences(edited.value, errors) : "";
  const error =
    names === "" || formatReferenceError === undefined
      ? (errors[0]?.problem ?? "")
      : formatReferenceError(names);
  const errorLines = edited.ok ? linesOf(edited.value, errors) : [];
  useTopologyEdit.setState({ moved: undefined, error, errorLines });
  if (error === "") announce(successMessage);
}

function linesOf(text: string, errors: readonly InputError[]): readonly string[] {
  const all = text.split("\n");
  const lines = errors.flatMap(({ line }) => (line > 0 ? [all[line - 1]?.trim() ?? ""] : []));
  return Array.from(new Set(lines));
}
