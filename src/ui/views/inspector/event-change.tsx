import { MoveRightIcon } from "lucide-react";
import { useEffect, useState, type ReactNode } from "react";
import type { InFlight } from "../../../session/index.ts";
import { frameAt } from "../../run/engine/frame-at.ts";
import { frameChanges, type NodeChanges } from "../../run/data/frame-changes.ts";
import { useRun } from "../../run/state/run-store.ts";
import { MessageList } from "./message-list.tsx";

interface Effect {
  readonly event: number;
  readonly nodes: readonly NodeChanges[];
  readonly sent: readonly InFlight[];
}

/** Effects of an event: its node's state before and after, and the messages it sent. */
export function EventChange({ event }: { readonly event: number }): ReactNode {
  const effect = useEffectOf(event);
  const names = useRun((state) => state.info?.nodes);
  if (effect === undefined) return null;
  return (
    <>
      <h3>
        <span>State before and after</span>
        {effect.nodes.length === 0 && <span>nothing changed</span>}
      </h3>
      {effect.nodes.map(({ node, changes }) => (
        <dl key={node} className="changes" aria-label={`What changed at ${names?.[node]?.name}`}>
          {changes.map(({ label, before, after }) => (
            <div key={label}>
              <dt>
                {effect.nodes.length > 1 && `${names?.[node]?.name} `}
                {label}
              </dt>
              <dd>
                <span className="quiet">{before === "" ? "none" : before}</span>{" "}
                <MoveRightIcon className="becomes" size={14} />
                <span className="visually-hidden">becomes</span> {after === "" ? "none" : after}
              </dd>
            </div>
          ))}
        </dl>
      ))}
      <MessageList title="Sent here" messages={effect.sent} endpoint="to" />
    </>
  );
}

/** Fetches an event's effects. Refetches when an edit changes the scenario text. */
function useEffectOf(event: number): Effect | undefined {
  const [effect, setEffect] = useState<Effect>();
  const text = useRun((state) => state.info?.text);
  useEffect(() => {
    if (text === undefined) return;
    let isStale = false;
    void effectOf(event).then((result) => {
      if (!isStale) setEffect(result);
    });
    return () => {
      isStale = true;
    };
  }, [event, text]);
  return effect?.event === event ? effect : undefined;
}

async function effectOf(event: number): Promise<Effect | undefined> {
  const before = await frameAt(event - 1);
  const after = await frameAt(event);
  if (before === undefined || after === undefined) return undefined;
  const sent = after.messages.filter(({ cause }) => cause === event);
  const termLabels = useRun.getState().info?.nodes.map(({ termLabel }) => termLabel);
  return { event, nodes: frameChanges(before, after, termLabels), sent };
}
