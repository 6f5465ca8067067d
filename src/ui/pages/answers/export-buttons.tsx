import type { ReactNode } from "react";
import { DownloadButton } from "../../shared/components/download-button.tsx";
import type { Answers } from "../../run/state/answers-store.ts";
import { toCsv, toJson } from "./answer-records.ts";

export function ExportButtons({ all }: { readonly all: readonly Answers[] }): ReactNode {
  return (
    <>
      <DownloadButton className="outline" text={toCsv(all)} fileName="answers.csv">
        Download CSV
      </DownloadButton>
      <DownloadButton className="outline" text={toJson(all)} fileName="answers.json">
        Download JSON
      </DownloadButton>
    </>
  );
}
