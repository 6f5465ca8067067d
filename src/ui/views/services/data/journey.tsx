import { useMemo, useState, type ReactNode } from "react";
import type { FollowOf } from "../../../../session/index.ts";
import type { Operation } from "../../../run/data/operations.ts";
import { usePlayhead } from "../../../run/state/playhead-store.ts";
import { useRun } from "../../../run/state/run-store.ts";
import { HopList } from "../hop-list.tsx";
import { useFollowed } from "../use-followed.ts";

interface Props {
  readonly operation: Operation;
}

/** Where an update went behind the system that its client called, and what else was asked for its key. */
export function Journey({ operation }: Props): ReactNode {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      {operation.f !== "read" && <Update operation={operation} />}
      <details className="all-settings" open={isOpen} onToggle={(event) => setOpen(event.currentTarget.open)}>
        <summary>Requests for {operation.key} until then</summary>
        {isOpen && <Key operation={operation} />}
      </details>
    </>
  );
}

/** A queue may have it for long, and consumers may get it more than once: each delivery is a line. */
function Update({ operation }: Props): ReactNode {
  const of = useMemo((): FollowOf => {
    const { key, index: operationId, invokeEvent: event } = operation;
    return { key, operationId, event };
  }, [operation]);
  const nodes = useRun((state) => state.info?.nodes);
  const seenUs = usePlayhead((state) => state.seenUs);
  const all = useFollowed(of)?.hops.filter(({ sentUs }) => sentUs <= seenUs) ?? [];
  // The client's own requests are its attempts.
  const hops = all.filter(({ from }) => from !== operation.node);
  const isKept = all.some(({ to }) => KEEPING.includes(nodes?.[to]?.program ?? ""));
  if (hops.length === 0 && !isKept) return null;
  const title = "What became of it";
  return (
    <>
      <h3>
        <span>{title}</span>
      </h3>
      {hops.length === 0 ? (
        <p className="quiet">No consumer has got it yet.</p>
      ) : (
        <HopList label={title} hops={hops} hasAsks={false} selection={selectionOf(operation)} />
      )}
    </>
  );
}

/** Programs that answer before they send an update on. */
const KEEPING: readonly string[] = ["queue", "stream"];

/** The newest come first. */
function Key({ operation }: Props): ReactNode {
  const { key, completeEvent: event } = operation;
  const of = useMemo((): FollowOf => ({ key: operation.key, event }), [operation, event]);
  const seenUs = usePlayhead((state) => state.seenUs);
  const found = useFollowed(of);
  if (found === undefined) return <p className="quiet">Looking…</p>;
  const hops = found.hops.filter(({ sentUs }) => sentUs <= seenUs).toReversed();
  return <HopList label={`Requests for ${key}`} hops={hops} hasAsks selection={selectionOf(operation)} />;
}

const selectionOf = ({ index }: Operation) => ({ kind: "operation", index }) as const;
