/** The statechart pane, which the user can pan and zoom by wheel, touch, buttons and keyboard. */
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { Gestures } from '../../elements/gestures.ts';
import type { ChartTransition } from './chart.ts';
import type { ChartCoverage } from './coverage.ts';
import { Drawing } from './drawing.tsx';
import type { Layout } from './layout.ts';
import type { Box } from './text-size.ts';
import {
  computeInitialViewport,
  fitViewport,
  panViewport,
  type Viewport,
  zoomViewport,
} from './viewport.ts';

interface Props {
  /**
   * The node whose machine is displayed. When it changes, the viewport resets to the active state.
   */
  readonly node: string;
  readonly title: string;
  readonly layout: Layout;
  readonly active: ReadonlySet<string>;
  readonly taken: readonly ChartTransition[];
  readonly coverage: ChartCoverage | undefined;
}

const ZOOM_STEP = 1.25;
const PAN_STEP_PX = 60;

export const Canvas = ({ node, title, layout, active, taken, coverage }: Props) => {
  const pane = useRef<HTMLDivElement>(null);
  const [view, setView] = useState<Viewport>();
  const activeRef = useRef(active);
  activeRef.current = active;

  useLayoutEffect(() => {
    const { current: element } = pane;
    if (!element) return;
    const resetView = () =>
      setView(
        computeInitialViewport(
          layout,
          sizeOf(element),
          findInnermostActiveBox(layout, activeRef.current),
        ),
      );
    const resizeObserver = new ResizeObserver(resetView);
    resizeObserver.observe(element);
    return () => resizeObserver.disconnect();
  }, [layout, node]);

  const updateView = (update: (previous: Viewport) => Viewport) =>
    setView((previous) => previous && update(previous));
  const zoom = (factor: number) => {
    const { width, height } = sizeOf(pane.current);
    updateView((previous) => zoomViewport(previous, { x: width / 2, y: height / 2 }, factor));
  };
  const fit = () => setView(fitViewport(layout, sizeOf(pane.current)));

  useEffect(() => {
    if (!pane.current) return;
    // The chart handles keyboard input, so it must be focusable.
    pane.current.tabIndex = 0;
    const move = (dx: number, dy: number) => () =>
      updateView((previous) => panViewport(previous, dx, dy));
    const gestures = new Gestures(pane.current, {
      keys: {
        '+': () => zoom(ZOOM_STEP),
        '=': () => zoom(ZOOM_STEP),
        '-': () => zoom(1 / ZOOM_STEP),
        '0': fit,
        ArrowLeft: move(PAN_STEP_PX, 0),
        ArrowRight: move(-PAN_STEP_PX, 0),
        ArrowUp: move(0, PAN_STEP_PX),
        ArrowDown: move(0, -PAN_STEP_PX),
      },
      onPan: (dx, dy) => updateView((previous) => panViewport(previous, dx, dy)),
      onZoom: (factor, at) => updateView((previous) => zoomViewport(previous, at, factor)),
      onClick: () => {},
    });
    return () => gestures.close();
  }, [layout]);

  return (
    <div class="chart-place">
      <div class="chart-pane" ref={pane} role="img" aria-label={title}>
        <svg class="chart" aria-hidden="true">
          {view && (
            <g transform={`translate(${view.x} ${view.y}) scale(${view.scale})`}>
              <Drawing layout={layout} active={active} taken={taken} coverage={coverage} />
            </g>
          )}
        </svg>
      </div>
      <div class="map-tools">
        <button
          type="button"
          aria-label="Zoom in"
          title="Zoom in (+)"
          onClick={() => zoom(ZOOM_STEP)}
        >
          +
        </button>
        <button
          type="button"
          aria-label="Zoom out"
          title="Zoom out (−)"
          onClick={() => zoom(1 / ZOOM_STEP)}
        >
          −
        </button>
        <button type="button" aria-label="Fit to view" title="Fit to view (0)" onClick={fit}>
          ⤢
        </button>
      </div>
    </div>
  );
};

const sizeOf = (element: HTMLElement | null) => ({
  width: element?.clientWidth ?? 0,
  height: element?.clientHeight ?? 0,
});

/** Returns the bounding box of the innermost active state. */
const findInnermostActiveBox = (layout: Layout, active: ReadonlySet<string>): Box => {
  const activeNodes = layout.nodes.filter(
    ({ content }) => content.kind === 'state' && active.has(content.state.path),
  );
  return activeNodes.at(-1) ?? { x: 0, y: 0, width: 0, height: 0 };
};
