// These come first, so that the rules of components override theirs.
import "../../shared/theme/tokens.css";
import "../../shared/theme/base.css";
import { LucideProvider } from "lucide-react";
import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import type { CheckReport } from "../../../checkers/report/index.ts";
import { followTheme } from "../../shared/theme/theme-store.ts";
import { ReportPage } from "./report-page.tsx";

followTheme();
const reports: readonly CheckReport[] = JSON.parse(document.getElementById("reports")!.textContent);
document.title = `${reports.map(({ file }) => file).join(", ")}: checked by Lightcone`;
createRoot(document.getElementById("root")!).render(
  <StrictMode>
    <LucideProvider size={16}>
      <ReportPage reports={reports} />
    </LucideProvider>
  </StrictMode>,
);
