/**
 * The statechart pane. A chart opens at a readable size, and follows its active state until the
 * user pans or zooms it by wheel, touch, buttons or keyboard.
 */
import { select } from 'd3-selection';
import { type D3ZoomEvent, zoom, zoomIdentity, zoomTransform } from 'd3-zoom';
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import { Icon } from '../../elements/icon.tsx';
import { Drawing, type DrawingProps } from './drawing.tsx';
import type { Layout } from './positions.ts';
import type { Box, Extent } from './text-size.ts';
import { fitViewport, readableViewport, type Viewport } from './viewport.ts';

interface Props extends DrawingProps {
  readonly title: string;
  /** The active states, as text. */
  readonly state: string;
  /** The smallest scale at which the chart opens whole. */
  readonly fitScaleMin?: number;
  /** Further controls for the toolbar. */
  readonly children: ComponentChildren;
  readonly onSelectNode?: (node: string) => void;
  readonly onToggleFold: (path: string) => void;
  /** Called with the path of a clicked state, or with undefined for a click beside the chart. */
  readonly onSelect: (path: string | undefined) => void;
}

const CLICKABLE = '[data-state], [data-from], [data-token], [data-fold]';
/** A phone shows too little of a chart at a readable size, so there the chart opens fitted. */
const PHONE_QUERY = '(max-width: 600px)';
/** A larger chart would be only a pattern of lines. */
const PHONE_FITTED_PX_MAX = 2_500;
const ZOOM_STEP = 1.25;
const PAN_STEP_PX = 60;
const SCALE_EXTENT: [number, number] = [0.05, 3];

export const Canvas = (props: Props) => {
  const { title, state, fitScaleMin, children, onSelect, onSelectNode, onToggleFold, ...drawn } =
    props;
  const { layout, active } = drawn;
  const pane = useRef<HTMLDivElement>(null);
  const drawing = useRef<SVGGElement>(null);
  const behaviour = useMemo(() => zoom<HTMLDivElement, unknown>().scaleExtent(SCALE_EXTENT), []);

  const hasUserMoved = useRef(false);

  const moveTo = (computeViewport: (size: Extent) => Viewport) => {
    if (!pane.current) return;
    const { clientWidth: width, clientHeight: height } = pane.current;
    const { x, y, scale } = computeViewport({ width, height });
    behaviour.transform(select(pane.current), zoomIdentity.translate(x, y).scale(scale));
  };
  const show = (box: Box) => moveTo((size) => fitViewport(box, size));
  const showAll = () => show({ x: 0, y: 0, width: layout.width, height: layout.height });
  const zoomBy = (factor: number) => () => {
    if (pane.current) behaviour.scaleBy(select(pane.current), factor);
  };
  const panBy = (dx: number, dy: number) => () => {
    if (!pane.current) return;
    const { k } = zoomTransform(pane.current);
    behaviour.translateBy(select(pane.current), dx / k, dy / k);
  };
  const activeBox = findInnermostActiveBox(layout, active);
  const showActive = () => activeBox && show(activeBox);
  const reset = useRef(() => {});
  reset.current = () => {
    const isSmall = Math.max(layout.width, layout.height) <= PHONE_FITTED_PX_MAX;
    if (isSmall && matchMedia(PHONE_QUERY).matches) showAll();
    else moveTo((size) => readableViewport(layout, size, { focus: activeBox, fitScaleMin }));
    hasUserMoved.current = false;
  };

  useLayoutEffect(() => {
    const { current: element } = pane;
    if (!element) return undefined;
    // The chart handles keyboard input, so it must be focusable.
    element.tabIndex = 0;
    behaviour.on('zoom', ({ transform }: D3ZoomEvent<HTMLDivElement, unknown>) => {
      drawing.current?.setAttribute('transform', transform.toString());
      hasUserMoved.current = true;
    });
    select(element).call(behaviour);
    // The observer also fires once at the start, before the first paint.
    const resizeObserver = new ResizeObserver(() => reset.current());
    resizeObserver.observe(element);
    return () => resizeObserver.disconnect();
  }, [layout]);

  useLayoutEffect(() => {
    if (!hasUserMoved.current) reset.current();
  }, [activeBox]);

  const keys: Record<string, () => void> = {
    '+': zoomBy(ZOOM_STEP),
    '=': zoomBy(ZOOM_STEP),
    '-': zoomBy(1 / ZOOM_STEP),
    '0': showAll,
    a: showActive,
    ArrowLeft: panBy(PAN_STEP_PX, 0),
    ArrowRight: panBy(-PAN_STEP_PX, 0),
    ArrowUp: panBy(0, PAN_STEP_PX),
    ArrowDown: panBy(0, -PAN_STEP_PX),
  };
  const onKeyDown = (event: KeyboardEvent) => {
    const handler = keys[event.key];
    if (!handler || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    handler();
  };
  const onClick = ({ target }: MouseEvent) => {
    const element = target instanceof Element ? target.closest(CLICKABLE) : null;
    const { state: path, from, token, fold } = element instanceof SVGElement ? element.dataset : {};
    if (token !== undefined) onSelectNode?.(token);
    else if (fold !== undefined) onToggleFold(fold);
    else onSelect(path ?? from);
  };

  return (
    <div class="chart-place">
      <div class="chart-tools">
        <h2>{title}</h2>
        {children}
        <button
          type="button"
          title="Zoom to the active state (A)"
          disabled={!activeBox}
          onClick={showActive}
        >
          Active state
        </button>
        <button type="button" aria-label="Zoom in" title="Zoom in (+)" onClick={zoomBy(ZOOM_STEP)}>
          <Icon name="plus" />
        </button>
        <button
          type="button"
          aria-label="Zoom out"
          title="Zoom out (−)"
          onClick={zoomBy(1 / ZOOM_STEP)}
        >
          <Icon name="minus" />
        </button>
        <button type="button" aria-label="Fit to view" title="Fit to view (0)" onClick={showAll}>
          <Icon name="fit" />
        </button>
      </div>
      <div
        class="chart-pane"
        ref={pane}
        style={{ '--chart-ratio': `${layout.width} / ${layout.height}` }}
        role="img"
        aria-label={`${title}: ${state}`}
        onKeyDown={onKeyDown}
        onClick={onClick}
      >
        <svg class="chart" aria-hidden="true">
          <g ref={drawing}>
            <Drawing {...drawn} />
          </g>
        </svg>
      </div>
    </div>
  );
};

const findInnermostActiveBox = (layout: Layout, active: ReadonlySet<string>): Box | undefined =>
  layout.nodes.findLast(
    ({ content }) => content.kind === 'state' && active.has(content.state.path),
  );
