/** Manages an open map: its camera, its pointer and keyboard input, and its render loop. */
import { effect } from '@preact/signals';
import { Gestures } from '../../elements/gestures.ts';
import { type Paint, readPaint } from '../../elements/paint.ts';
import type { Streets } from '../../model/district-view.ts';
import {
  type Camera,
  type IntersectionLayout,
  type Size,
  toPane,
  type Vector,
} from '../../model/geometry.ts';
import type { ViewModel } from '../../view-model/view-model.ts';
import { fitCamera, panCamera, zoomCamera } from './camera.ts';
import { computeMapDimensions, drawMap } from './draw.ts';
import { isBlinking, isFlashOn } from './lamp-shape.ts';
import { splitNodesByLine } from './partition-line.ts';
import { buildMapScene, type MapScene } from './scene.ts';
import { findBoundaryRoadLengthM } from './streets.ts';

const PAN_STEP_PX = 60;
/**
 * Padding around the outermost intersections for their approaches and labels, as a multiple of the
 * typical distance between intersections.
 */
const PADDING_BLOCKS = 0.45;

export class MapSession {
  readonly #model: ViewModel;
  readonly #canvas: HTMLCanvasElement;
  readonly #disposers: (() => void)[] = [];
  #streets: Streets | undefined;
  #scene: MapScene = buildMapScene({ intersections: [], links: [] });
  #camera: Camera = { at: { x: 0, y: 0 }, scale: 1 };
  #size: Size = { width: 1, height: 1 };
  #paint: Paint;
  /** True while the camera automatically fits the district, until the user pans or zooms. */
  #isAutoFit = true;
  #needsRedraw = true;
  #wasFlashOn = true;
  #line: readonly [Vector, Vector] | undefined;
  #isDrawingLine = false;

  constructor(model: ViewModel, canvas: HTMLCanvasElement) {
    this.#model = model;
    this.#canvas = canvas;
    this.#paint = readPaint(canvas);
    this.#addListeners();
    this.#disposers.push(
      effect(() => {
        // Reading the Preact signals subscribes this effect to their changes.
        void model.frame.value;
        void model.selection.value;
        this.#needsRedraw = true;
      }),
    );
    let frame = 0;
    const onFrame = (nowMs: number) => {
      frame = requestAnimationFrame(onFrame);
      this.#draw(nowMs);
    };
    frame = requestAnimationFrame(onFrame);
    this.#disposers.push(() => cancelAnimationFrame(frame));
  }

  close(): void {
    for (const dispose of this.#disposers) dispose();
  }

  zoom(factor: number, at: Vector = { x: this.#size.width / 2, y: this.#size.height / 2 }): void {
    this.#setCamera(zoomCamera(this.#camera, this.#size, at, factor));
  }

  fit(): void {
    this.#isAutoFit = true;
    this.#needsRedraw = true;
  }

  /** Enters the mode in which the user draws a line to partition the network. */
  beginLine(): void {
    if (!this.#model.source.can('partition')) return;
    this.#isDrawingLine = true;
    this.#canvas.classList.add('lining');
    const text = 'Draw a line across the streets to partition the network. Press Escape to cancel.';
    this.#model.notice.value = { text, isError: false };
  }

  #addListeners(): void {
    const canvas = this.#canvas;
    const gestures = new Gestures(canvas, {
      keys: this.#createKeyBindings(),
      isDrawingLine: () => this.#isDrawingLine,
      onPan: (dx, dy) => this.#setCamera(panCamera(this.#camera, dx, dy)),
      onZoom: (factor, at) => this.zoom(factor, at),
      onClick: (at) => this.#select(this.#findIntersectionAt(at)),
      onLine: (line, isDone) => this.#onLine(line, isDone),
    });
    this.#disposers.push(() => gestures.close());
    const resizeObserver = new ResizeObserver(() => this.#resize());
    resizeObserver.observe(canvas);
    const themeObserver = new MutationObserver(() => this.#reloadColours());
    themeObserver.observe(document.documentElement, { attributes: true });
    const darkModeQuery = matchMedia('(prefers-color-scheme: dark)');
    const onThemeChange = () => this.#reloadColours();
    darkModeQuery.addEventListener('change', onThemeChange);
    this.#disposers.push(() => {
      resizeObserver.disconnect();
      themeObserver.disconnect();
      darkModeQuery.removeEventListener('change', onThemeChange);
    });
    this.#resize();
  }

  #createKeyBindings(): Record<string, () => void> {
    return {
      ArrowLeft: () => this.#setCamera(panCamera(this.#camera, PAN_STEP_PX, 0)),
      ArrowRight: () => this.#setCamera(panCamera(this.#camera, -PAN_STEP_PX, 0)),
      ArrowUp: () => this.#setCamera(panCamera(this.#camera, 0, PAN_STEP_PX)),
      ArrowDown: () => this.#setCamera(panCamera(this.#camera, 0, -PAN_STEP_PX)),
      '+': () => this.zoom(1.4),
      '=': () => this.zoom(1.4),
      '-': () => this.zoom(1 / 1.4),
      '0': () => this.fit(),
      n: () => this.#selectNext(1),
      p: () => this.#selectNext(-1),
      x: () => this.beginLine(),
      Escape: () => this.#endLine(),
    };
  }

  #resize(): void {
    const { clientWidth: width, clientHeight: height } = this.#canvas;
    const ratio = devicePixelRatio;
    this.#size = { width: Math.max(1, width), height: Math.max(1, height) };
    this.#canvas.width = Math.round(width * ratio);
    this.#canvas.height = Math.round(height * ratio);
    this.#needsRedraw = true;
    // Resizing clears the canvas, so redraw immediately.
    this.#draw(performance.now());
  }

  #reloadColours(): void {
    this.#paint = readPaint(this.#canvas);
    this.#needsRedraw = true;
  }

  #draw(nowMs: number): void {
    const playback = this.#model.frame.value;
    const context = this.#canvas.getContext('2d');
    if (!playback || !context) return;
    const { district } = playback;
    const hasFlashingLamps = () =>
      district.intersections
        .values()
        .some(({ lamps }) => lamps !== undefined && Object.values(lamps).some(isBlinking));
    const hasFlashToggled = isFlashOn(nowMs) !== this.#wasFlashOn;
    if (!this.#needsRedraw && !(hasFlashToggled && hasFlashingLamps())) return;
    this.#needsRedraw = false;
    this.#wasFlashOn = isFlashOn(nowMs);
    if (district.streets !== this.#streets) {
      this.#streets = district.streets;
      this.#scene = buildMapScene(district.streets);
    }
    if (this.#isAutoFit) {
      this.#camera = fitCamera(
        this.#scene.layouts.map(({ at }) => at),
        this.#size,
        this.#scene.blockM * PADDING_BLOCKS +
          findBoundaryRoadLengthM(district.traffic?.roads ?? []),
      );
    }
    const ratio = this.#canvas.width / this.#size.width;
    context.setTransform(ratio, 0, 0, ratio, 0, 0);
    drawMap(context, {
      scene: this.#scene,
      playback,
      camera: this.#camera,
      size: this.#size,
      paint: this.#paint,
      selection: this.#model.selection.value,
      line: this.#line,
      nowMs,
    });
  }

  #setCamera(camera: Camera): void {
    this.#camera = camera;
    this.#isAutoFit = false;
    this.#needsRedraw = true;
  }

  #onLine(line: readonly [Vector, Vector], isDone: boolean): void {
    this.#line = line;
    this.#needsRedraw = true;
    if (!isDone) return;
    this.#endLine();
    const sides = splitNodesByLine(this.#scene, { camera: this.#camera, size: this.#size }, line);
    if (sides.every((side) => side.length > 0)) {
      void this.#model.act({ kind: 'partition', sides }, 'The network is partitioned.');
    } else {
      const text = 'No partition was created, because all nodes are on the same side of the line.';
      this.#model.notice.value = { text, isError: true };
    }
  }

  #endLine(): void {
    this.#line = undefined;
    this.#isDrawingLine = false;
    this.#canvas.classList.remove('lining');
    this.#needsRedraw = true;
  }

  #findIntersectionAt(pixel: Vector): IntersectionLayout | undefined {
    const hitRadius = Math.max(
      16,
      computeMapDimensions({ scene: this.#scene, camera: this.#camera }).radius * 2,
    );
    const distance = ({ at }: IntersectionLayout) => {
      const { x, y } = toPane(this.#camera, this.#size, at);
      return Math.hypot(x - pixel.x, y - pixel.y);
    };
    const [nearest] = [...this.#scene.layouts].sort((a, b) => distance(a) - distance(b));
    return nearest && distance(nearest) <= hitRadius ? nearest : undefined;
  }

  /** Selects an intersection. Selecting it repeatedly cycles through its nodes. */
  #select(layout: IntersectionLayout | undefined): void {
    const nodes = (layout && this.#scene.nodes.get(layout.id)) ?? [];
    const { node: selectedNode = '' } = this.#model.selection.value;
    const node = nodes[(nodes.indexOf(selectedNode) + 1) % nodes.length];
    this.#model.selection.value = {
      ...(layout && { intersection: layout.id }),
      ...(node !== undefined && { node }),
    };
  }

  #selectNext(step: number): void {
    const { layouts } = this.#scene;
    const { intersection } = this.#model.selection.value;
    const index = layouts.findIndex(({ id }) => id === intersection);
    const nextIndex = index < 0 ? (step > 0 ? 0 : -1) : index + step;
    this.#select(layouts.at(nextIndex % Math.max(1, layouts.length)));
  }
}
