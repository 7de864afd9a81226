/**
 * Translates pointer, touch, wheel and keyboard events on a map or chart into pan, zoom, click and
 * line-drawing gestures.
 */
import type { Vector } from '../model/geometry.ts';

export interface GestureHandlers {
  readonly keys: Readonly<Record<string, () => void>>;
  /** Returns true if the next drag should draw a line instead of panning. */
  readonly isDrawingLine?: () => boolean;
  readonly onPan: (dx: number, dy: number) => void;
  readonly onZoom: (factor: number, at: Vector) => void;
  readonly onClick: (at: Vector) => void;
  /** Called repeatedly while the user draws a line, and once more when the line is complete. */
  readonly onLine?: (line: readonly [Vector, Vector], isDone: boolean) => void;
}

/**
 * Pointer movement thresholds, in pixels. A movement up to the first threshold is a click. Drawing
 * a line requires a movement of at least the second threshold.
 */
const MAX_CLICK_TRAVEL_PX = 5;
const MIN_LINE_LENGTH_PX = 20;
/** The mouse wheel delta that changes the zoom level by a factor of e (about 2.72). */
const WHEEL_DELTA_SCALE = 400;
/**
 * During pinch zoom, the distance between the two fingers is clamped to this minimum, because
 * smaller distances are unreliable.
 */
const MIN_PINCH_DISTANCE_PX = 20;

export class Gestures {
  readonly #pane: HTMLElement;
  readonly #handlers: GestureHandlers;
  readonly #abortController = new AbortController();
  readonly #pointers = new Map<number, Vector>();
  #travelledPx = 0;
  #lineStart: Vector | undefined;

  constructor(pane: HTMLElement, handlers: GestureHandlers) {
    this.#pane = pane;
    this.#handlers = handlers;
    const on = <K extends keyof HTMLElementEventMap>(
      type: K,
      listener: (event: HTMLElementEventMap[K]) => void,
    ) =>
      pane.addEventListener(type, listener, {
        passive: false,
        signal: this.#abortController.signal,
      });
    on('pointerdown', (event) => this.#onPointerDown(event));
    on('pointermove', (event) => this.#onPointerMove(event));
    on('pointerup', (event) => this.#onPointerUp(event));
    on('pointercancel', (event) => this.#pointers.delete(event.pointerId));
    on('wheel', (event) => {
      event.preventDefault();
      handlers.onZoom(Math.exp(-event.deltaY / WHEEL_DELTA_SCALE), positionOf(event));
    });
    on('keydown', (event) => {
      if (event.ctrlKey || event.metaKey || event.altKey) return;
      // Shift + arrow keys are global shortcuts, handled in `shell/keyboard-shortcuts.ts`.
      if (event.shiftKey && event.key.startsWith('Arrow')) return;
      const handler = handlers.keys[event.key];
      if (!handler) return;
      event.preventDefault();
      event.stopPropagation();
      handler();
    });
  }

  close(): void {
    this.#abortController.abort();
  }

  #onPointerDown(event: PointerEvent): void {
    this.#pane.setPointerCapture(event.pointerId);
    this.#pane.focus();
    const at = positionOf(event);
    this.#pointers.set(event.pointerId, at);
    this.#travelledPx = 0;
    this.#lineStart = this.#handlers.isDrawingLine?.() ? at : undefined;
  }

  #onPointerMove(event: PointerEvent): void {
    const previous = this.#pointers.get(event.pointerId);
    if (!previous) return;
    const at = positionOf(event);
    const [dx, dy] = [at.x - previous.x, at.y - previous.y];
    this.#travelledPx += Math.hypot(dx, dy);
    if (this.#lineStart) this.#handlers.onLine?.([this.#lineStart, at], false);
    else if (this.#pointers.size === 2) this.#pinch(event.pointerId, previous, at);
    else if (this.#travelledPx > MAX_CLICK_TRAVEL_PX) this.#handlers.onPan(dx, dy);
    this.#pointers.set(event.pointerId, at);
  }

  #pinch(id: number, previous: Vector, at: Vector): void {
    const other = [...this.#pointers].find(([pointerId]) => pointerId !== id)?.[1];
    if (!other) return;
    const distanceToOther = (point: Vector) =>
      Math.max(MIN_PINCH_DISTANCE_PX, Math.hypot(point.x - other.x, point.y - other.y));
    const middle = { x: (at.x + other.x) / 2, y: (at.y + other.y) / 2 };
    this.#handlers.onZoom(distanceToOther(at) / distanceToOther(previous), middle);
  }

  #onPointerUp(event: PointerEvent): void {
    if (!this.#pointers.delete(event.pointerId)) return;
    const at = positionOf(event);
    const from = this.#lineStart;
    this.#lineStart = undefined;
    if (from) {
      if (this.#travelledPx > MIN_LINE_LENGTH_PX) this.#handlers.onLine?.([from, at], true);
    } else if (this.#travelledPx <= MAX_CLICK_TRAVEL_PX) this.#handlers.onClick(at);
  }
}

const positionOf = (event: MouseEvent): Vector => ({ x: event.offsetX, y: event.offsetY });
