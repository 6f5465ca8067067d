import { createContext, useContext, type ReactNode } from "react";
import { useSide } from "../../run/state/sides.ts";

/** Whether the drawing is a lesson's figure. Its parts react to the pointer, but they are not controls. */
export const IsFigure = createContext(false);

/** Whether the handles of the editor cover the nodes and take their input. */
export const IsCovered = createContext(false);

interface Props {
  readonly label: string;
  readonly className: string;
  /** Whether pressing opens a menu. */
  readonly hasMenu?: boolean;
  readonly onPress: (target: Element) => void;
  readonly children: ReactNode;
}

/** Makes a part of the drawing a button. */
export function Pressable({ label, className, hasMenu = false, onPress, children }: Props): ReactNode {
  const { isMain } = useSide();
  const isCovered = useContext(IsCovered);
  if (useContext(IsFigure) || isCovered)
    return (
      <g className={className} onClick={(event) => onPress(event.currentTarget)}>
        {children}
      </g>
    );
  return (
    <g
      className={`${className} pressable`}
      // An SVG group cannot be a button element, so it gets the role and key handling instead.
      // oxlint-disable-next-line jsx-a11y/prefer-tag-over-role
      role="button"
      tabIndex={0}
      aria-haspopup={hasMenu && isMain ? "menu" : undefined}
      aria-label={isMain ? label : `${label}, in run B`}
      onClick={(event) => onPress(event.currentTarget)}
      onKeyDown={(event) => {
        if (event.key !== "Enter" && event.key !== " ") return;
        event.preventDefault();
        event.stopPropagation();
        onPress(event.currentTarget);
      }}
    >
      {children}
    </g>
  );
}
