import { button } from "../shared/button.ts";
import { home } from "../pages/home.ts"; // caught: ui/views may not import ui/pages
import { App } from "../app.tsx"; // caught: ui/views may not import ui/app.tsx
export const chart = [button, home, App];
