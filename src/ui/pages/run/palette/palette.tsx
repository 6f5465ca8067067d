import { Dialog } from "radix-ui";
import { useEffect, useId, useMemo, useRef, useState, type KeyboardEvent, type ReactNode } from "react";
import { useIsPhone } from "../../../shared/browser/use-media.ts";
import { isHidden, setView } from "../../../run/state/view-store.ts";
import { commandItems, shareItems } from "./commands.ts";
import { faultItems, positionItems, runItems } from "./run-items.ts";
import { searchPaletteItems, type PaletteItem } from "./item.ts";
import { compareWith, showBranch } from "../../../run/engine/run-controller.ts";
import { formatSeconds } from "../../../shared/format/time.ts";
import { announce } from "../../../shared/components/announcer.tsx";
import { runNow } from "../../../run/state/run-store.ts";
import { shownScenarios } from "../../../shared/catalog/scenarios.ts";
import { VIEWS } from "../views.ts";
import { runHash } from "../../../shared/navigation/route.ts";
import "../../../shared/components/dialog.css";
import "./palette.css";

/** Command palette with fuzzy search over all commands and destinations. */
export function Palette(): ReactNode {
  const [opener] = useState(() => document.activeElement);
  const restoreFocus = (event: Event): void => {
    event.preventDefault();
    if (opener instanceof HTMLElement || opener instanceof SVGElement) opener.focus();
  };
  return (
    <Dialog.Root open onOpenChange={() => setView({ isPaletteOpen: false })}>
      <Dialog.Portal>
        <Dialog.Overlay className="dialog-ground" />
        <Dialog.Content className="palette" aria-describedby={undefined} onCloseAutoFocus={restoreFocus}>
          <Dialog.Title className="visually-hidden">Find</Dialog.Title>
          <Search />
        </Dialog.Content>
      </Dialog.Portal>
    </Dialog.Root>
  );
}

/** A combobox. Focus stays in the input, the arrow keys move the selection, and Enter runs the selected item. */
function Search(): ReactNode {
  const isPhone = useIsPhone();
  const [search, setSearch] = useState("");
  const [chosen, setChosen] = useState(0);
  const listId = useId();
  const all = useMemo(
    () => [
      ...commandItems(isPhone),
      ...shareItems(),
      ...branchItems(),
      ...runItems(),
      ...faultItems(),
      ...pageItems(isPhone),
    ],
    [isPhone],
  );
  const items = useMemo(() => [...positionItems(search), ...searchPaletteItems(search, all)], [search, all]);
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
    <>
      <input
        className="palette-search"
        type="text"
        role="combobox"
        aria-label="Find a command, node, key event, operation, scenario or time"
        aria-expanded="true"
        aria-controls={listId}
        aria-autocomplete="list"
        {...(items.length > 0 ? { "aria-activedescendant": `${listId}-${at}` } : {})}
        placeholder="Commands, nodes, key events, operations; 2.1s or #12431"
        autoComplete="off"
        spellCheck={false}
        value={search}
        onChange={(event) => {
          setSearch(event.currentTarget.value);
          setChosen(0);
        }}
        onKeyDown={onKeyDown}
      />
      <ResultList items={items} activeIndex={at} listId={listId} />
      {items.length === 0 && <p className="palette-none">Nothing found in this run or on this page.</p>}
    </>
  );
}

interface ResultListProps {
  readonly items: readonly PaletteItem[];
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
    <div ref={list} id={listId} className="palette-list" role="listbox" aria-label="Found">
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
          <span className="palette-title">{item.title}</span>
          {item.detail !== undefined && item.detail !== "" && (
            <span className="palette-detail">{item.detail}</span>
          )}
          <span className="palette-kind">{item.kind}</span>
        </div>
      ))}
    </div>
  );
}

/** Closes the palette before running the command, which may open a dialog or move the focus. */
function runItem(item: PaletteItem): void {
  setView({ isPaletteOpen: false });
  requestAnimationFrame(item.run);
}

/**
 * Returns palette items that switch to each other branch at the current time, or compare it with the current branch.
 */
function branchItems(): PaletteItem[] {
  if (isHidden("branches")) return [];
  const { info } = runNow();
  const others = info?.branches.filter(({ id }) => id !== info.branch) ?? [];
  return others.flatMap(({ id, name, divergeUs, parent }) => {
    const from = parent === undefined || divergeUs === Infinity ? "" : `from ${formatSeconds(divergeUs)}`;
    const show = (): void => void showBranch(id).then(() => announce(`Branch ${name}, at the same time`));
    return [
      { id: `branch show ${id}`, kind: "branch", title: `Show ${name}`, detail: from, run: show },
      {
        id: `branch compare ${id}`,
        kind: "branch",
        title: `Compare with ${name}`,
        detail: from,
        run: () => compareWith(id),
      },
    ];
  });
}

/** Returns palette items for the run's views, the app's pages, and the gallery scenarios. */
function pageItems(isPhone: boolean): PaletteItem[] {
  const views = VIEWS.filter((view) => view.narrowOnly !== true || isPhone).map(
    ({ id, title }): PaletteItem => ({
      id: `view ${id}`,
      kind: "view",
      title,
      run: () => setView({ tab: id }),
    }),
  );
  const scenarios = shownScenarios.map(({ name, title, concept }): PaletteItem => ({
    id: `scenario ${name}`,
    kind: "scenario",
    title: title ?? name,
    detail: concept ?? "",
    run: () => {
      location.hash = runHash({ name });
    },
  }));
  return [...views, ...PAGES, ...scenarios];
}

const PAGES: readonly PaletteItem[] = [
  page("gallery", "Gallery"),
  page("build", "Build a run by hand"),
  page("matrix", "Stores under faults: the matrix"),
  page("find", "Compare consistency models: find a history that separates two"),
  page("history", "Check a recorded history: Jepsen, Elle, porcupine"),
];

function page(path: string, title: string): PaletteItem {
  return {
    id: `page ${path}`,
    kind: "page",
    title,
    run: () => {
      location.hash = `#/${path}`;
    },
  };
}
