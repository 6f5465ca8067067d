import type { LinkFrame, NodeStatus } from "../../../session/index.ts";
import { formatWordList } from "../../shared/format/list.ts";
import { formatTimestamp } from "../../shared/format/time.ts";
import {
  clockForm,
  cutForm,
  delayForm,
  diskForm,
  lossyLinkForm,
  messageYaml,
  operationForm,
  outageForm,
  slowLinkForm,
  slowNodeForm,
  type FaultForm,
  type MessageNames,
} from "./fault-forms.ts";
import type { FaultTarget } from "./fault-menu-store.ts";

/**
 * A menu item that either adds an entry to the scenario's `faults` list or opens a form for more input. The entry is
 * scheduled at `atUs`, or at the playhead by default.
 */
export type FaultChoice = {
  readonly label: string;
  /** Full label for use outside the menu's context. Default: `label`. */
  readonly fullLabel?: string;
} & ({ readonly yaml: string; readonly atUs?: number } | { readonly form: FaultForm });

export const fullFaultLabel = ({ label, fullLabel }: FaultChoice): string => fullLabel ?? label;

type Condition = LinkFrame["kind"];

/** Returns the faults for a node, given its status and the active network conditions. */
export function nodeFaults(
  name: string,
  status: NodeStatus,
  active: ReadonlySet<Condition>,
  atUs: number,
): FaultChoice[][] {
  const lifecycle: FaultChoice[] =
    status === "down"
      ? [{ label: "Restart", fullLabel: `Restart ${name}`, yaml: `restart: ${name}` }]
      : [
          { label: "Crash", fullLabel: `Crash ${name}`, yaml: `crash: ${name}` },
          status === "paused"
            ? { label: "Resume", fullLabel: `Resume ${name}`, yaml: `resume: ${name}` }
            : { label: "Pause", fullLabel: `Pause ${name}`, yaml: `pause: ${name}` },
          {
            label: "Isolate from all others",
            fullLabel: `Isolate ${name} from all others`,
            yaml: `isolate: ${name}`,
          },
          {
            label: "Temporary fault…",
            fullLabel: `Pause, crash or isolate ${name} temporarily…`,
            form: outageForm(name, atUs),
          },
        ];
  const slow: FaultChoice[] = [
    { label: "Slow its CPU…", fullLabel: `Slow ${name}'s CPU…`, form: slowNodeForm(name, atUs) },
    {
      label: "Disk fault…",
      fullLabel: `Disk fault on ${name}: stall, lose writes…`,
      form: diskForm(name, atUs),
    },
    {
      label: "Step its clock…",
      fullLabel: `Step ${name}'s clock, or let it drift…`,
      form: clockForm(name, atUs),
    },
  ];
  return [lifecycle, healChoices(active, active), slow].filter((group) => group.length > 0);
}

/**
 * Returns the faults for a whole system.
 *
 * @param others - Systems and client groups that it can be partitioned from.
 */
export function systemFaults(
  name: string,
  others: readonly string[],
  hasRoles: boolean,
  atUs: number,
): FaultChoice[][] {
  const leader: FaultChoice[] = [
    { label: "Crash its leader", fullLabel: `Crash the leader of ${name}`, yaml: `crash: ${name}.leader` },
    { label: "Pause its leader", fullLabel: `Pause the leader of ${name}`, yaml: `pause: ${name}.leader` },
    {
      label: "Isolate its leader",
      fullLabel: `Isolate the leader of ${name}`,
      yaml: `isolate: ${name}.leader`,
    },
  ];
  const whole: FaultChoice[] = [
    { label: "Crash all nodes", fullLabel: `Crash all of ${name}`, yaml: `crash: ${name}` },
    { label: "Restart all nodes", fullLabel: `Restart all of ${name}`, yaml: `restart: ${name}` },
    {
      label: "Temporary fault on all nodes…",
      fullLabel: `Pause, crash or isolate all of ${name} temporarily…`,
      form: outageForm(name, atUs),
    },
  ];
  const partitions = others.map((other): FaultChoice => ({
    label: `Partition from ${other}`,
    fullLabel: `Partition ${name} from ${other}`,
    yaml: `partition: [[${name}], [${other}]]`,
  }));
  return [hasRoles ? leader : [], whole, partitions].filter((group) => group.length > 0);
}

/**
 * Returns the extra menu items for the leader `name`: one per node in `others`, which transfers leadership to that
 * node.
 */
export function leaderCommands(name: string, others: readonly string[]): FaultChoice[] {
  return others.map((other) => ({
    label: `Transfer leadership to ${other}`,
    fullLabel: `Transfer leadership from ${name} to ${other}`,
    yaml: `{ admin: ${name}, command: transfer-leadership, target: ${other} }`,
  }));
}

/** Fault plan entries that heal network conditions. Each applies to the whole network. */
const HEAL_ENTRIES: readonly {
  readonly yaml: string;
  readonly labels: readonly (readonly [Condition, string])[];
  readonly label: (words: string) => string;
}[] = [
  {
    yaml: "heal: partitions",
    labels: [
      ["cut", "cuts"],
      ["partition", "partitions"],
    ],
    label: (conditions) => `Heal ${conditions}`,
  },
  {
    yaml: "heal: links",
    labels: [
      ["slow-link", "slow"],
      ["packet-loss", "lossy"],
      ["duplicate", "duplicating"],
      ["reorder", "reordering"],
    ],
    label: (conditions) => `Heal ${conditions} links`,
  },
];

/**
 * Returns the menu items that heal network faults, such as cuts or slow links.
 *
 * An item is offered only if it heals a fault on the menu's target. However, it heals the whole network. For example,
 * if the target link is slow and another link is lossy, the label is "Heal slow and lossy links".
 *
 * @param local - The kinds of network faults that affect the menu's target.
 * @param active - The kinds of network faults anywhere in the network.
 */
function healChoices(local: ReadonlySet<Condition>, active: ReadonlySet<Condition>): FaultChoice[] {
  return HEAL_ENTRIES.filter(({ labels }) => labels.some(([kind]) => local.has(kind))).map(
    ({ yaml, labels, label }) => {
      const healed = labels.filter(([kind]) => active.has(kind)).map(([, word]) => word);
      return { label: label(formatWordList(healed)), yaml };
    },
  );
}

/**
 * Returns the faults for both directions of a link.
 *
 * @param local - Conditions active on this link.
 * @param active - Conditions active anywhere in the network.
 */
export function linkFaults(
  from: string,
  to: string,
  atUs: number,
  local: ReadonlySet<Condition>,
  active: ReadonlySet<Condition>,
): FaultChoice[][] {
  const both = (one: (a: string, b: string) => FaultChoice): FaultChoice[] => [one(from, to), one(to, from)];
  return [
    [
      ...both((a, b) => ({ label: `Cut ${a} to ${b}`, yaml: `cut: [${a}, ${b}]` })),
      {
        label: "Cut temporarily…",
        fullLabel: `Cut ${from} – ${to} temporarily…`,
        form: cutForm(from, to, atUs),
      },
    ],
    [
      { label: "Slow…", fullLabel: `Slow ${from} – ${to}…`, form: slowLinkForm(from, to, atUs) },
      {
        label: "Lose, duplicate, reorder…",
        fullLabel: `Lose, duplicate, reorder messages ${from} – ${to}…`,
        form: lossyLinkForm(from, to, atUs),
      },
    ],
    healChoices(local, active),
  ].filter((group) => group.length > 0);
}

/**
 * Returns the faults for one in-flight message. They are scheduled at the playhead, but at least 1 µs after the message
 * was sent.
 */
export function messageFaults(message: MessageNames, nowUs: number): FaultChoice[][] {
  const atUs = Math.max(nowUs, message.sentUs + 1);
  return [
    [
      {
        label: "Drop this message",
        fullLabel: `Drop ${formatMessage(message)}`,
        yaml: messageYaml("drop-message", message),
        atUs,
      },
      {
        label: "Delay this message…",
        fullLabel: `Delay ${formatMessage(message)}…`,
        form: delayForm(message, atUs),
      },
    ],
  ];
}

function formatMessage({ type, from, to, sentUs }: MessageNames): string {
  return `${type} ${from} to ${to}, sent at ${formatTimestamp(sentUs)}`;
}

/** Returns the menu item for issuing an operation in addition to the client's workload. */
export function clientFaults(name: string, key: string, atUs: number, kind: string): FaultChoice[][] {
  const form = operationForm(name, key, atUs, kind);
  if (form === undefined) return [];
  return [[{ label: "Issue an operation…", fullLabel: `${name} issues an operation…`, form }]];
}

export function formatFaultTarget(target: FaultTarget, names: readonly string[]): string {
  if (target.kind === "node") return names[target.node] ?? "";
  if (target.kind === "system") return target.name;
  if (target.kind === "fault") return "";
  return `${names[target.from]} ${target.kind === "link" ? "–" : "to"} ${names[target.to]}`;
}
