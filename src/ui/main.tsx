// These come first, so that the rules of components override theirs.
import "./fonts.css";
import "./shared/theme/tokens.css";
import "./shared/theme/base.css";
import { LucideProvider } from "lucide-react";
import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import { App } from "./app.tsx";
import { enableOfflineWhenIdle } from "./shared/offline/offline.ts";
import { followTheme } from "./shared/theme/theme-store.ts";

followTheme();
createRoot(document.getElementById("root")!).render(
  <StrictMode>
    <LucideProvider size={16}>
      <App />
    </LucideProvider>
  </StrictMode>,
);
enableOfflineWhenIdle();
if (new URLSearchParams(location.search).get("watch") === "1")
  void import("./views/file-import/watch-file.ts").then(({ watchFile }) => watchFile());
