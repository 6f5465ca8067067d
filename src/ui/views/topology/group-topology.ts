/** Topology code that only multi-system runs need. It is loaded on demand. */
export { CrossLinks } from "./cross-links.tsx";
export { layoutGroups, nameSizeOf } from "./layout/group-layout.ts";
export { GroupTitles } from "./group-titles.tsx";
export { RivalLeaders } from "./rival-leaders.tsx";
