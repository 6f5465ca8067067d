import type { ReactNode } from "react";

interface Props {
  readonly topics: readonly (readonly [id: string, title: string])[];
}

export const topicHeading = (id: string): string => `topic-${id}`;

/** Renders a table of contents for the gallery. */
export function TopicList({ topics }: Props): ReactNode {
  return (
    <nav className="topic-list" aria-label="Topics">
      {topics.map(([id, title]) => (
        <button key={id} type="button" className="textual" onClick={() => scrollToTopic(id)}>
          {title}
        </button>
      ))}
    </nav>
  );
}

/** Scrolls to a topic. An anchor link would not work because the URL fragment is used for routing. */
function scrollToTopic(id: string): void {
  const heading = document.getElementById(topicHeading(id));
  heading?.scrollIntoView();
  heading?.focus({ preventScroll: true });
}
