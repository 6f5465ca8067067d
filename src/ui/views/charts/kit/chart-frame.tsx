import { DownloadIcon } from "lucide-react";
import { useRef, type MouseEvent, type ReactNode } from "react";
import { useSize } from "../../../shared/browser/use-size.ts";
import { Popover } from "../../../shared/components/popover.tsx";
import { useTextSize } from "../../../shared/theme/theme-store.ts";
import { Button } from "../../../shared/components/controls.tsx";
import { downloadCsv, downloadSvg, type Rows } from "./download.ts";
import "./kit.css";

/** The size of a chart's drawing and of its text, in pixels. */
export interface Surface {
  readonly width: number;
  readonly height: number;
  readonly textSize: number;
}

/** Moves through a chart's points by keyboard, and reads them to screen readers. */
export interface Stepper {
  readonly label: string;
  readonly count: number;
  readonly index: number;
  readonly text: string;
  readonly onChange: (index: number) => void;
  readonly onEnter?: () => void;
}

interface Props {
  readonly title: string;
  readonly unit?: string | undefined;
  /** A short caveat about the values that are shown, next to the title. */
  readonly remark?: string | undefined;
  /** Explains the marks, below the title. */
  readonly note?: string | undefined;
  /** The height of the drawing in pixels. Default: the height that the container leaves. */
  readonly height?: number | undefined;
  /** The minimum height of the drawing, in multiples of the text size. The default leaves 80 px for the plot. */
  readonly minHeightEm?: number;
  readonly rows: () => Rows;
  readonly stepper?: Stepper | undefined;
  /** Whether the drawing has its own focusable elements. Otherwise it is hidden from screen readers. */
  readonly isInteractive?: boolean;
  readonly children: (surface: Surface) => ReactNode;
}

/** The parts that all charts share: title, unit, downloads, keyboard access, and a drawing that is redrawn to fit. */
export function ChartFrame(props: Props): ReactNode {
  const { title, note, height, minHeightEm = 10, rows, stepper, isInteractive, children } = props;
  const svg = useRef<SVGSVGElement>(null);
  const size = useSize(svg);
  const textSize = useTextSize();
  // A title such as "Ready replicas" already names its unit.
  const unit = title
    .toLowerCase()
    .split(/\W+/)
    .includes(props.unit ?? "")
    ? ""
    : (props.unit ?? "");
  const heading = unit === "" ? title : `${title} (${unit})`;
  return (
    <figure className="plot">
      <figcaption>
        <span className="plot-title" data-unit={props.unit}>
          <b>{title}</b> {unit !== "" && `(${unit})`} {props.remark}
          {Boolean(note) && <span className="plot-note xs">{note}</span>}
        </span>
        <Popover
          trigger={<DownloadIcon />}
          triggerLabel={`Download ${title}`}
          triggerClass="small"
          label="Download"
          align="end"
          closesOnClick
        >
          <div className="plot-downloads">
            <Button onClick={() => downloadSvg(heading, svg.current!)}>Download SVG</Button>
            <Button onClick={() => void downloadCsv(heading, rows())}>Download CSV</Button>
          </div>
        </Popover>
      </figcaption>
      <div
        className="plot-body"
        style={{
          minHeight: Math.max(height ?? 0, minHeightEm * textSize),
          flexGrow: height === undefined ? 1 : 0,
        }}
      >
        {stepper !== undefined && (
          <input
            type="range"
            aria-label={stepper.label}
            aria-valuetext={stepper.text}
            min={0}
            max={Math.max(0, stepper.count - 1)}
            value={Math.max(0, stepper.index)}
            onChange={(event) => stepper.onChange(event.currentTarget.valueAsNumber)}
            onKeyDown={(event) => event.key === "Enter" && stepper.onEnter?.()}
          />
        )}
        <svg ref={svg} aria-hidden={isInteractive !== true}>
          {size.width > 0 && children({ ...size, textSize })}
        </svg>
      </div>
    </figure>
  );
}

/** Returns the position of a pointer event within the drawing. */
export function pointOf({ currentTarget, clientX, clientY }: MouseEvent<SVGElement>): {
  x: number;
  y: number;
} {
  const { left, top } = currentTarget.ownerSVGElement!.getBoundingClientRect();
  return { x: clientX - left, y: clientY - top };
}
