import type { ReactNode } from "react";

interface Props {
  readonly topics: readonly (readonly [id: string, title: string])[];
}

export const topicHeading = (id: string): string => `topic-${id}`;

/** The way to each topic of a long page. */
export function TopicList({ topics }: Props): ReactNode {
  return (
    <nav className="topic-list" aria-label="Topics">
      {topics.map(([id, title]) => (
        <button key={id} type="button" className="textual" onClick={() => goTo(id)}>
          {title}
        </button>
      ))}
    </nav>
  );
}

/** An anchor would change the address, which is the run's. */
function goTo(id: string): void {
  const heading = document.getElementById(topicHeading(id));
  heading?.scrollIntoView();
  heading?.focus({ preventScroll: true });
}
