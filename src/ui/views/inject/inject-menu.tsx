import { DropdownMenu } from "radix-ui";
import { useRef, type ReactNode } from "react";
import type { RunInfo } from "../../../session/index.ts";
import { formatSeconds } from "../../shared/format/time.ts";
import { OutlineButton } from "../../shared/components/controls.tsx";
import { groupsOf, isSystem } from "../../run/data/groups.ts";
import { select } from "../../run/state/selection-store.ts";
import { existingNow, inFlightTargets, linkTargets, MAX_LISTED_TARGETS, chooseFault } from "./choices.ts";
import { menuItem } from "./fault-menu.tsx";
import { openFaultMenu, type FaultTarget } from "./fault-menu-store.ts";
import { menuContainer } from "./menu-container.ts";
import { beginPartition } from "./partition-store.ts";

/**
 * Menu for choosing a fault target. It is mounted, already open, on the first click of its button. Choosing a node or
 * link opens the same fault menu as clicking it.
 */
export function InjectMenu({ info }: { readonly info: RunInfo }): ReactNode {
  const trigger = useRef<HTMLButtonElement>(null);
  const next = useRef<FaultTarget>(undefined);
  const systems = groupsOf(info.nodes).filter(isSystem);
  const replicas = info.nodes.flatMap((node, id) => (node.kind === "replica" ? [id] : []));
  const nameOf = (node: number): string => info.nodes[node]!.name;
  const clients = info.nodes.flatMap((node, id) => (node.kind === "client" ? [id] : []));
  const item = (label: string, target: FaultTarget, key?: number): ReactNode => (
    <DropdownMenu.Item key={key ?? label} className="menu-item row" onSelect={() => (next.current = target)}>
      {label}
    </DropdownMenu.Item>
  );
  const nodeItems = (nodes: readonly number[]): ReactNode[] =>
    nodes.slice(0, MAX_LISTED_TARGETS).map((node) => item(nameOf(node), { kind: "node", node }));
  // Open the chosen target's fault menu only after this menu has closed, and do not return focus to the trigger button.
  const onClosed = (event: Event): void => {
    const target = next.current;
    next.current = undefined;
    if (target === undefined || trigger.current === null) return;
    event.preventDefault();
    if (target.kind === "node" || target.kind === "link") select(target);
    openFaultMenu(target, trigger.current);
  };
  return (
    <DropdownMenu.Root defaultOpen modal={false}>
      <DropdownMenu.Trigger asChild>
        <OutlineButton ref={trigger}>Inject fault</OutlineButton>
      </DropdownMenu.Trigger>
      <DropdownMenu.Portal container={menuContainer()}>
        <DropdownMenu.Content className="menu" align="end" collisionPadding={8} onCloseAutoFocus={onClosed}>
          <DropdownMenu.Label className="menu-label label">Fault on</DropdownMenu.Label>
          {systems.length === 0 && nodeItems(replicas)}
          {systems.map(({ name, nodes }) => (
            <Submenu key={name} title={name}>
              {[
                item(`All of ${name}, or its leader`, { kind: "system", name }),
                ...nodeItems(existingNow(nodes)),
              ]}
            </Submenu>
          ))}
          <DropdownMenu.Separator className="menu-line" />
          <Submenu title="Clients">{nodeItems(clients)}</Submenu>
          <Submenu title="Links">
            {linkTargets(info.nodes).map((link) => item(`${nameOf(link.from)} – ${nameOf(link.to)}`, link))}
          </Submenu>
          <Submenu title="Messages in flight">
            {inFlightTargets().map((flight) => {
              const description = `${info.tags[flight.tag]?.name} ${nameOf(flight.from)} to ${nameOf(flight.to)}`;
              const label = `${description}, sent ${formatSeconds(flight.sentUs, 6)}`;
              return item(label, { kind: "message", ...flight }, flight.record);
            })}
          </Submenu>
          <DropdownMenu.Separator className="menu-line" />
          {menuItem("Draw a partition", () => beginPartition("line"))}
          {menuItem("Partition by names…", () => beginPartition("list"))}
          {menuItem("Heal all", () => chooseFault({ label: "Heal all", yaml: "heal: all" }))}
        </DropdownMenu.Content>
      </DropdownMenu.Portal>
    </DropdownMenu.Root>
  );
}

/** Renders a submenu, or nothing if it has no items. */
function Submenu({
  title,
  children,
}: {
  readonly title: string;
  readonly children: readonly ReactNode[];
}): ReactNode {
  if (children.length === 0) return null;
  return (
    <DropdownMenu.Sub>
      <DropdownMenu.SubTrigger className="menu-item row">
        {title}
        <span className="quiet" aria-hidden="true">
          ›
        </span>
      </DropdownMenu.SubTrigger>
      <DropdownMenu.Portal container={menuContainer()}>
        <DropdownMenu.SubContent className="menu" sideOffset={2} collisionPadding={8}>
          {children}
        </DropdownMenu.SubContent>
      </DropdownMenu.Portal>
    </DropdownMenu.Sub>
  );
}
