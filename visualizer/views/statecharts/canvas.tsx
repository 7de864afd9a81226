/** The statechart pane, which the user can pan and zoom by wheel, touch, buttons and keyboard. */
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { Gestures } from '../../elements/gestures.ts';
import type { ChartTransition } from './chart.ts';
import type { Covered } from './coverage.ts';
import { Drawing } from './drawing.tsx';
import type { Layout } from './layout.ts';
import type { Box } from './text-size.ts';
import { fitted, panned, readable, type Viewport, zoomed } from './viewport.ts';

interface Props {
  /**
   * The node whose machine is displayed. When it changes, the viewport resets to the active state.
   */
  readonly node: string;
  readonly title: string;
  readonly layout: Layout;
  readonly active: ReadonlySet<string>;
  readonly taken: readonly ChartTransition[];
  readonly covered: Covered | undefined;
}

const STEP = 1.25;
const PAN_PX = 60;

export const Canvas = ({ node, title, layout, active, taken, covered }: Props) => {
  const pane = useRef<HTMLDivElement>(null);
  const [view, setView] = useState<Viewport>();
  const shown = useRef(active);
  shown.current = active;

  useLayoutEffect(() => {
    const { current: element } = pane;
    if (!element) return;
    const begin = () =>
      setView(readable(layout, sizeOf(element), innermost(layout, shown.current)));
    const resized = new ResizeObserver(begin);
    resized.observe(element);
    return () => resized.disconnect();
  }, [layout, node]);

  const change = (to: (now: Viewport) => Viewport) => setView((now) => now && to(now));
  const zoom = (times: number) => {
    const { width, height } = sizeOf(pane.current);
    change((now) => zoomed(now, { x: width / 2, y: height / 2 }, times));
  };
  const fit = () => setView(fitted(layout, sizeOf(pane.current)));

  useEffect(() => {
    if (!pane.current) return;
    // The chart handles keyboard input, so it must be focusable.
    pane.current.tabIndex = 0;
    const move = (dx: number, dy: number) => () => change((now) => panned(now, dx, dy));
    const gestures = new Gestures(pane.current, {
      keys: {
        '+': () => zoom(STEP),
        '=': () => zoom(STEP),
        '-': () => zoom(1 / STEP),
        '0': fit,
        ArrowLeft: move(PAN_PX, 0),
        ArrowRight: move(-PAN_PX, 0),
        ArrowUp: move(0, PAN_PX),
        ArrowDown: move(0, -PAN_PX),
      },
      pan: (dx, dy) => change((now) => panned(now, dx, dy)),
      zoom: (times, at) => change((now) => zoomed(now, at, times)),
      click: () => {},
    });
    return () => gestures.close();
  }, [layout]);

  return (
    <div class="chart-place">
      <div class="chart-pane" ref={pane} role="img" aria-label={title}>
        <svg class="chart" aria-hidden="true">
          {view && (
            <g transform={`translate(${view.x} ${view.y}) scale(${view.scale})`}>
              <Drawing layout={layout} active={active} taken={taken} covered={covered} />
            </g>
          )}
        </svg>
      </div>
      <div class="map-tools">
        <button type="button" aria-label="Zoom in" title="Zoom in (+)" onClick={() => zoom(STEP)}>
          +
        </button>
        <button
          type="button"
          aria-label="Zoom out"
          title="Zoom out (−)"
          onClick={() => zoom(1 / STEP)}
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
const innermost = (layout: Layout, active: ReadonlySet<string>): Box => {
  const lit = layout.nodes.filter(
    ({ face }) => face.kind === 'state' && active.has(face.state.path),
  );
  return lit.at(-1) ?? { x: 0, y: 0, width: 0, height: 0 };
};
