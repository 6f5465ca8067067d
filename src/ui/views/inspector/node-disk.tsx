import { pluralize } from "../../../base/index.ts";
import type { ReactNode } from "react";
import type { NodeFrame } from "../../../session/index.ts";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";

/** Shows the durable state that survives a restart, and the unsynced writes that might not. */
export function NodeDisk({ disk }: { readonly disk: NodeFrame["disk"] }): ReactNode {
  const rows: (readonly [string, string])[] = [
    ...disk.cells,
    ...disk.files.map(([file, length]) => [file, pluralize(length, "entry", "entries")] as const),
  ];
  if (rows.length === 0 && disk.pendingWrites === 0 && disk.pendingSyncs === 0) return null;
  const uniqueKey = createUniqueKeys();
  return (
    <>
      <h3>
        <span>Disk: durable state</span>
        <span className={disk.lying ? "look-fault" : ""}>
          {disk.lying ? "loses acknowledged writes" : formatSyncStatus(disk)}
        </span>
      </h3>
      <ul className="lines">
        {rows.map(([label, value]) => (
          <li key={uniqueKey(label)} className="line">
            <span>{label}</span>
            <span>{value}</span>
          </li>
        ))}
      </ul>
    </>
  );
}

function formatSyncStatus({ pendingWrites, pendingSyncs }: NodeFrame["disk"]): string {
  const writes = pendingWrites === 1 ? "1 write not synced" : `${pendingWrites} writes not synced`;
  if (pendingWrites === 0) return pendingSyncs === 0 ? "all synced" : "sync in progress";
  return pendingSyncs === 0 ? writes : `${writes}, sync in progress`;
}
