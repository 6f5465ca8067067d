import { useState, type ReactNode } from "react";
import type { RunInfo } from "../../../session/index.ts";
import { edit } from "../../run/engine/run-edits.ts";
import { formatSeconds } from "../../shared/format/time.ts";
import { announce } from "../../shared/components/announcer.tsx";
import { groupsOf, type NodeGroup } from "../../run/data/groups.ts";
import { playheadNow } from "../../run/state/playhead-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import { existingNow } from "./choices.ts";
import { isPartition, partitionYaml, formatPartitionSides, type Sides } from "./partition-sides.ts";
import { endPartition } from "./partition-store.ts";
import { Dialog } from "../../shared/components/dialog.tsx";
import {
  Button,
  Checkbox,
  Form,
  Problem,
  SubmitButton,
  TextInput,
} from "../../shared/components/controls.tsx";
import "../../shared/components/dialog.css";
import "./partition.css";

/** Dialog for choosing the sides of a partition without a pointer. */
export function PartitionDialog(): ReactNode {
  const info = useRun((state) => state.info);
  const title = `Partition at ${formatSeconds(playheadNow().timeUs)} s`;
  return (
    <Dialog title={title} className="partition-dialog" onClose={endPartition}>
      {info !== undefined && <Choice info={info} />}
    </Dialog>
  );
}

const MAX_LISTED = 60;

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
  const setSide = (nodes: readonly number[], isFirst: boolean): void =>
    setFirst(new Set(ids.filter((id) => (nodes.includes(id) ? isFirst : first.has(id)))));
  const renderNode = (id: number): ReactNode => (
    <Checkbox key={id} checked={first.has(id)} onChange={() => setSide([id], !first.has(id))}>
      {names[id]}
    </Checkbox>
  );
  const renderGroup = ({ name, nodes }: NodeGroup): ReactNode => {
    const count = nodes.filter((node) => first.has(node)).length;
    const mark = (box: HTMLInputElement | null): void => {
      if (box !== null) box.indeterminate = count > 0 && count < nodes.length;
    };
    return (
      <div key={name} className="partition-nodes actions">
        <Checkbox
          className="partition-group strong"
          ref={mark}
          checked={count === nodes.length}
          onChange={() => setSide(nodes, count < nodes.length)}
        >
          {name}
        </Checkbox>
        {existingNow(nodes).slice(0, MAX_LISTED).map(renderNode)}
      </div>
    );
  };
  const submit = (): void => {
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
    <Form onSubmit={submit}>
      <fieldset>
        <legend className="second">Replicas on one side; the rest are on the other</legend>
        {groups.length === 0 ? (
          <div className="partition-nodes actions">{ids.slice(0, MAX_LISTED).map(renderNode)}</div>
        ) : (
          groups.map(renderGroup)
        )}
      </fieldset>
      <p className="partition-label strong" aria-live="polite">
        {isPartition(sides, isReplica)
          ? formatPartitionSides(sides, names, groups)
          : "A partition needs replicas on both sides"}
      </p>
      <label className="partition-lasts actions">
        for
        <TextInput value={duration} placeholder="until it is healed" onChange={setDuration} />
      </label>
      <Problem text={problem} />
      <p className="fault-form-ends actions">
        <SubmitButton disabled={!isPartition(sides, isReplica)}>Inject</SubmitButton>
        <Button onClick={endPartition}>Cancel</Button>
      </p>
    </Form>
  );
}
