import { Dialog } from "radix-ui";
import { useState, type FormEvent, type ReactNode } from "react";
import type { RunInfo } from "../../../session/index.ts";
import { edit } from "../../run/engine/run-controller.ts";
import { formatSeconds } from "../../shared/format/time.ts";
import { announce } from "../../shared/components/announcer.tsx";
import { groupsOf, type NodeGroup } from "../../run/data/groups.ts";
import { playheadNow } from "../../run/state/playhead-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import { isPartition, partitionYaml, formatPartitionSides, type Sides } from "./partition-sides.ts";
import { endPartition, usePartitioning } from "./partition-store.ts";
import "../../shared/components/dialog.css";
import "./partition.css";

/** Dialog for choosing the sides of a partition without a pointer. */
export function PartitionDialog(): ReactNode {
  const isOpen = usePartitioning((state) => state.mode === "list");
  const info = useRun((state) => state.info);
  return (
    <Dialog.Root open={isOpen && info !== undefined} onOpenChange={(open) => !open && endPartition()}>
      <Dialog.Portal>
        <Dialog.Overlay className="dialog-ground" />
        <Dialog.Content className="dialog partition-dialog" aria-describedby={undefined}>
          <Dialog.Title>Partition at {formatSeconds(playheadNow().timeUs)} s</Dialog.Title>
          {info !== undefined && <Choice info={info} />}
        </Dialog.Content>
      </Dialog.Portal>
    </Dialog.Root>
  );
}

const MAX_LISTED = 60;

interface GroupProps {
  readonly group: NodeGroup;
  /**
   * IDs of the checked nodes, which form one side of the network partition. The unchecked replicas form the other side.
   */
  readonly first: ReadonlySet<number>;
  readonly setSide: (nodes: readonly number[], isFirst: boolean) => void;
  readonly renderNode: (node: number) => ReactNode;
}

/** Checkboxes for a whole group and for each of its nodes. */
function GroupChoice({ group: { name, nodes }, first, setSide, renderNode }: GroupProps): ReactNode {
  const count = nodes.filter((node) => first.has(node)).length;
  const mark = (box: HTMLInputElement | null): void => {
    if (box !== null) box.indeterminate = count > 0 && count < nodes.length;
  };
  return (
    <div className="partition-nodes">
      <label className="partition-group">
        <input
          ref={mark}
          type="checkbox"
          checked={count === nodes.length}
          onChange={() => setSide(nodes, count < nodes.length)}
        />
        {name}
      </label>
      {nodes.slice(0, MAX_LISTED).map(renderNode)}
    </div>
  );
}

function Choice({ info }: { readonly info: RunInfo }): ReactNode {
  const names = info.nodes.map(({ name }) => name);
  const isReplica = (node: number): boolean => info.nodes[node]?.kind === "replica";
  const replicas = info.nodes.flatMap(({ kind }, id) => (kind === "replica" ? [id] : []));
  const groups = groupsOf(info.nodes);
  const [first, setFirst] = useState<ReadonlySet<number>>(
    () => new Set(groups[0]?.nodes ?? replicas.slice(0, Math.floor((replicas.length - 1) / 2))),
  );
  const [duration, setDuration] = useState("");
  const [problem, setProblem] = useState("");
  const ids = info.nodes.map((_, id) => id);
  // Unchecked clients are left out of both sides, so they can still reach every node.
  const sides: Sides = [
    ids.filter((id) => first.has(id)),
    ids.filter((id) => !first.has(id) && isReplica(id)),
  ];
  const setSide = (nodes: readonly number[], isFirst: boolean): void => {
    const next = new Set(first);
    for (const node of nodes)
      if (isFirst) next.add(node);
      else next.delete(node);
    setFirst(next);
  };
  const renderNode = (id: number): ReactNode => (
    <label key={id}>
      <input type="checkbox" checked={first.has(id)} onChange={() => setSide([id], !first.has(id))} />
      {names[id]}
    </label>
  );
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    const yaml = partitionYaml(sides, names, duration.trim(), groups);
    const atUs = Math.ceil(playheadNow().timeUs);
    void edit({ do: "inject", atUs, yaml }, false).then((errors) => {
      setProblem(errors[0]?.problem ?? "");
      if (errors.length > 0) return;
      announce(`Partition ${formatPartitionSides(sides, names, groups)}`);
      endPartition();
    });
  };
  return (
    <form onSubmit={submit}>
      <fieldset>
        <legend>Replicas on one side; the rest are on the other</legend>
        {groups.length === 0 ? (
          <div className="partition-nodes">{ids.slice(0, MAX_LISTED).map(renderNode)}</div>
        ) : (
          groups.map((group) => <GroupChoice key={group.name} {...{ group, first, setSide, renderNode }} />)
        )}
      </fieldset>
      <p className="partition-label" aria-live="polite">
        {isPartition(sides, isReplica)
          ? formatPartitionSides(sides, names, groups)
          : "A partition needs replicas on both sides"}
      </p>
      <label className="partition-lasts actions">
        for
        <input
          type="text"
          value={duration}
          placeholder="until it is healed"
          onChange={(event) => setDuration(event.currentTarget.value)}
        />
      </label>
      {problem !== "" && (
        <p className="fault-form-problem has-error" role="alert">
          {problem}
        </p>
      )}
      <p className="fault-form-ends actions">
        <button type="submit" className="primary" disabled={!isPartition(sides, isReplica)}>
          Inject
        </button>
        <Dialog.Close type="button">Cancel</Dialog.Close>
      </p>
    </form>
  );
}
