import { useEffect, useId, useMemo, useRef, useState, type KeyboardEvent, type ReactNode } from "react";
import { useIsPhone } from "../../shared/browser/use-media.ts";
import { TextInput } from "../../shared/components/controls.tsx";
import { rankItems } from "./rank.ts";
import { setSearchOpen, useSearch, type PageCommands, type SearchItem } from "./search-store.ts";
import { siteItems } from "./site-items.ts";
import { Dialog } from "../../shared/components/dialog.tsx";
import "./search-dialog.css";

/**
 * Searches the whole site and the commands of the open run. It is a combobox: focus stays in the input, the arrow keys
 * move the selection, and Enter runs the selected item.
 */
export function SearchDialog(): ReactNode {
  const isPhone = useIsPhone();
  const [search, setSearch] = useState("");
  const [chosen, setChosen] = useState(0);
  const listId = useId();
  const commands = usePageCommands();
  const all = useMemo(() => [...(commands?.list(isPhone) ?? []), ...siteItems()], [commands, isPhone]);
  const items = useMemo(
    () => [...(commands?.parse(search) ?? []), ...rankItems(search, all)],
    [commands, search, all],
  );
  const at = Math.min(chosen, items.length - 1);
  const onKeyDown = (event: KeyboardEvent): void => {
    const delta = { ArrowDown: 1, ArrowUp: -1, PageDown: 8, PageUp: -8 }[event.key];
    if (delta !== undefined) {
      event.preventDefault();
      setChosen(Math.min(Math.max(0, at + delta), Math.max(0, items.length - 1)));
    }
    const item = event.key === "Enter" ? items[at] : undefined;
    if (item === undefined) return;
    event.preventDefault();
    runItem(item);
  };
  return (
    <Dialog title="Search" className="search-dialog" isBare onClose={() => setSearchOpen(false)}>
      <TextInput
        className="search-input"
        // oxlint-disable-next-line jsx-a11y/prefer-tag-over-role -- `TextInput` renders an `input`.
        role="combobox"
        aria-label="Search"
        aria-expanded="true"
        aria-controls={listId}
        aria-autocomplete="list"
        aria-activedescendant={items.length > 0 ? `${listId}-${at}` : undefined}
        placeholder={
          commands === undefined
            ? "Concepts, lessons, tools, terms and documentation"
            : "Concepts, lessons, tools, commands, nodes, or a time such as 2.1s"
        }
        value={search}
        onChange={(value) => {
          setSearch(value);
          setChosen(0);
        }}
        onKeyDown={onKeyDown}
      />
      <ResultList items={items} activeIndex={at} listId={listId} />
      {items.length === 0 && (
        <p className="search-none second">
          No results. Try the name of a concept, a protocol, a fault or a tool.
        </p>
      )}
    </Dialog>
  );
}

function usePageCommands(): PageCommands | undefined {
  const loadCommands = useSearch((state) => state.loadCommands);
  const [commands, setCommands] = useState<PageCommands>();
  // If the commands cannot be loaded, the rest of the search still works.
  useEffect(() => void loadCommands?.().then(setCommands, () => {}), [loadCommands]);
  return commands;
}

interface ResultListProps {
  readonly items: readonly SearchItem[];
  readonly activeIndex: number;
  readonly listId: string;
}

function ResultList({ items, activeIndex, listId }: ResultListProps): ReactNode {
  const list = useRef<HTMLDivElement>(null);
  useEffect(() => {
    list.current?.children[activeIndex]?.scrollIntoView({ block: "nearest" });
  }, [activeIndex]);
  return (
    // The preceding input keeps focus and handles keyboard selection.
    // oxlint-disable-next-line jsx-a11y/prefer-tag-over-role
    <div ref={list} id={listId} className="search-list" role="listbox" aria-label="Results">
      {items.map((item, index) => (
        // oxlint-disable-next-line jsx-a11y/click-events-have-key-events
        <div
          key={item.id}
          id={`${listId}-${index}`}
          // oxlint-disable-next-line jsx-a11y/prefer-tag-over-role
          role="option"
          tabIndex={-1}
          aria-selected={index === activeIndex}
          onClick={() => runItem(item)}
        >
          <span className="truncate">{item.title}</span>
          {item.detail !== undefined && item.detail !== "" && (
            <span className="search-detail second truncate">{item.detail}</span>
          )}
          <span className="search-kind second">{item.kind}</span>
        </div>
      ))}
    </div>
  );
}

/** Closes the dialog before running the command, which may open a dialog or move the focus. */
function runItem(item: SearchItem): void {
  setSearchOpen(false);
  requestAnimationFrame(item.run);
}
