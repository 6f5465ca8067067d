import type { ReactNode } from "react";

/** The logo: two light cones that meet at an event. */
export const Logo = (): ReactNode => (
  <svg
    viewBox="0 0 20 20"
    width="20"
    height="20"
    aria-hidden="true"
    fill="none"
    stroke="currentColor"
    strokeWidth="1.25"
  >
    <path d="M3 2L17 18M17 2L3 18M3 2h14M3 18h14" />
    <circle cx="10" cy="10" r="2.5" fill="var(--accent)" stroke="none" />
  </svg>
);
