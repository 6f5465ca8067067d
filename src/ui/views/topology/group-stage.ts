/** All that the stage needs for several systems only: fetched when a run has them. */
export { CrossLinks } from "./cross-links.tsx";
export { layoutGroups, nameSizeOf } from "./layout/group-layout.ts";
export { GroupTitles } from "./group-titles.tsx";
export { RivalLeaders } from "./rival-leaders.tsx";
