import { useEffect, useRef, useState, type KeyboardEventHandler, type ReactNode } from "react";
import { pluralize } from "../../../base/index.ts";
import { TextInput } from "../../shared/components/controls.tsx";
import type { MatchResults } from "./use-matches.ts";
import { scrollTopFor, visibleRowRange } from "./virtual-rows.ts";
import { useSize } from "../../shared/browser/use-size.ts";
import { DataTable, type Column } from "../../shared/components/data-table.tsx";
import "./tables.css";

const ROW_HEIGHT = 28;

interface SearchProps {
  /** What a row is, in the singular. */
  readonly noun: string;
  readonly example: string;
  readonly found: MatchResults;
  readonly onSearch: (text: string) => void;
}

export function TableSearch({ noun, example, found, onSearch }: SearchProps): ReactNode {
  return (
    <>
      <TextInput type="search" placeholder={example} aria-label={`Find ${noun}s`} onChange={onSearch} />
      <output className="quiet">
        {pluralize(found.count, noun)} played{found.isComplete ? "" : ", searching…"}
      </output>
    </>
  );
}

interface Props {
  readonly label: string;
  readonly count: number;
  /** The row to keep in view, or -1 for none. */
  readonly shown: number;
  readonly renderRow: (row: number) => ReactNode;
  readonly onKeyDown?: KeyboardEventHandler;
  readonly columns: readonly Column[];
}

/** A table that renders only the rows in view. */
export function VirtualTable({ label, count, shown, renderRow, onKeyDown, columns }: Props): ReactNode {
  const scroller = useRef<HTMLDivElement>(null);
  const [scrollTop, setScrollTop] = useState(0);
  const { height } = useSize(scroller);
  const { first, last, above, below } = visibleRowRange(scrollTop, height, count, ROW_HEIGHT);
  const onScroll = (): void => setScrollTop(scroller.current!.scrollTop);
  useEffect(() => {
    if (shown < 0) return;
    const to = scrollTopFor(Math.min(shown, count - 1), count, ROW_HEIGHT, scroller.current!, ROW_HEIGHT);
    if (to !== undefined) scroller.current!.scrollTop = to;
  }, [shown, count]);
  return (
    // The scroll container handles the arrow keys, which move the selection.
    // oxlint-disable-next-line jsx-a11y/no-static-element-interactions
    <div ref={scroller} className="table-scroll" onKeyDown={onKeyDown} onScroll={onScroll}>
      <DataTable aria-label={label} aria-rowcount={count + 1} columns={columns}>
        {above > 0 && <tr aria-hidden="true" style={{ height: above }} />}
        {Array.from({ length: last - first }, (_, index) => renderRow(first + index))}
        {below > 0 && <tr aria-hidden="true" style={{ height: below }} />}
      </DataTable>
    </div>
  );
}
