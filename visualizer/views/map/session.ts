/** Manages an open map: its camera, its pointer and keyboard input, and its render loop. */
import { effect } from '@preact/signals';
import { isFlashing } from '../../../protocol/cabinet/lamp.ts';
import { Gestures } from '../../elements/gestures.ts';
import { type Paint, paintOf } from '../../elements/paint.ts';
import type { Streets } from '../../model/district-view.ts';
import {
  type Camera,
  type Crossing,
  type Size,
  toPane,
  type Vector,
} from '../../model/geometry.ts';
import type { ViewModel } from '../../view-model/view-model.ts';
import { fitted, panned, zoomed } from './camera.ts';
import { draw, measuresOf } from './draw.ts';
import { isOn } from './lamp-shape.ts';
import { sidesOf } from './partition-line.ts';
import { type Scene, sceneOf } from './scene.ts';
import { edgeOf } from './streets.ts';

const PAN_PX = 60;
/** Padding around the outermost intersections for their approaches and labels, in block lengths. */
const AROUND = 0.45;

export class MapSession {
  readonly #model: ViewModel;
  readonly #canvas: HTMLCanvasElement;
  readonly #stops: (() => void)[] = [];
  #streets: Streets | undefined;
  #scene: Scene = sceneOf({ intersections: [], links: [] });
  #camera: Camera = { at: { x: 0, y: 0 }, scale: 1 };
  #size: Size = { width: 1, height: 1 };
  #paint: Paint;
  /** True while the camera automatically fits the district, until the user pans or zooms. */
  #isFitted = true;
  #isStale = true;
  #wasOn = true;
  #line: readonly [Vector, Vector] | undefined;
  #isLining = false;

  constructor(model: ViewModel, canvas: HTMLCanvasElement) {
    this.#model = model;
    this.#canvas = canvas;
    this.#paint = paintOf(canvas);
    this.#listen();
    this.#stops.push(
      effect(() => {
        // Reading the signals subscribes this effect to them.
        void model.moment.value;
        void model.selection.value;
        this.#isStale = true;
      }),
    );
    let frame = 0;
    const next = (nowMs: number) => {
      frame = requestAnimationFrame(next);
      this.#draw(nowMs);
    };
    frame = requestAnimationFrame(next);
    this.#stops.push(() => cancelAnimationFrame(frame));
  }

  close(): void {
    for (const stop of this.#stops) stop();
  }

  zoom(times: number, at: Vector = { x: this.#size.width / 2, y: this.#size.height / 2 }): void {
    this.#move(zoomed(this.#camera, this.#size, at, times));
  }

  fit(): void {
    this.#isFitted = true;
    this.#isStale = true;
  }

  /** Enters the mode in which the user draws a line to partition the network. */
  beginLine(): void {
    if (!this.#model.source.can('partition')) return;
    this.#isLining = true;
    this.#canvas.classList.add('lining');
    const text = 'Draw a line across the streets to partition the network. Press Escape to cancel.';
    this.#model.notice.value = { text, isBad: false };
  }

  #listen(): void {
    const canvas = this.#canvas;
    const gestures = new Gestures(canvas, {
      keys: this.#keys(),
      isLining: () => this.#isLining,
      pan: (dx, dy) => this.#move(panned(this.#camera, dx, dy)),
      zoom: (times, at) => this.zoom(times, at),
      click: (at) => this.#select(this.#crossingAt(at)),
      line: (line, isDone) => this.#drawLine(line, isDone),
    });
    this.#stops.push(() => gestures.close());
    const resized = new ResizeObserver(() => this.#resize());
    resized.observe(canvas);
    const themed = new MutationObserver(() => this.#repaint());
    themed.observe(document.documentElement, { attributes: true });
    const dark = matchMedia('(prefers-color-scheme: dark)');
    const repaint = () => this.#repaint();
    dark.addEventListener('change', repaint);
    this.#stops.push(() => {
      resized.disconnect();
      themed.disconnect();
      dark.removeEventListener('change', repaint);
    });
    this.#resize();
  }

  #keys(): Record<string, () => void> {
    return {
      ArrowLeft: () => this.#move(panned(this.#camera, PAN_PX, 0)),
      ArrowRight: () => this.#move(panned(this.#camera, -PAN_PX, 0)),
      ArrowUp: () => this.#move(panned(this.#camera, 0, PAN_PX)),
      ArrowDown: () => this.#move(panned(this.#camera, 0, -PAN_PX)),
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
    this.#isStale = true;
    // Resizing clears the canvas, so redraw immediately.
    this.#draw(performance.now());
  }

  #repaint(): void {
    this.#paint = paintOf(this.#canvas);
    this.#isStale = true;
  }

  #draw(nowMs: number): void {
    const moment = this.#model.moment.value;
    const context = this.#canvas.getContext('2d');
    if (!moment || !context) return;
    const { district } = moment;
    const flashes = () =>
      district.intersections
        .values()
        .some(({ lamps }) => lamps !== undefined && Object.values(lamps).some(isFlashing));
    const isTurned = isOn(nowMs) !== this.#wasOn;
    if (!this.#isStale && !(isTurned && flashes())) return;
    this.#isStale = false;
    this.#wasOn = isOn(nowMs);
    if (district.streets !== this.#streets) {
      this.#streets = district.streets;
      this.#scene = sceneOf(district.streets);
    }
    if (this.#isFitted) {
      this.#camera = fitted(
        this.#scene.crossings.map(({ at }) => at),
        this.#size,
        this.#scene.blockM * AROUND + edgeOf(district.traffic?.roads ?? []),
      );
    }
    const ratio = this.#canvas.width / this.#size.width;
    context.setTransform(ratio, 0, 0, ratio, 0, 0);
    draw(context, {
      scene: this.#scene,
      moment,
      camera: this.#camera,
      size: this.#size,
      paint: this.#paint,
      selection: this.#model.selection.value,
      line: this.#line,
      nowMs,
    });
  }

  #move(camera: Camera): void {
    this.#camera = camera;
    this.#isFitted = false;
    this.#isStale = true;
  }

  #drawLine(line: readonly [Vector, Vector], isDone: boolean): void {
    this.#line = line;
    this.#isStale = true;
    if (!isDone) return;
    this.#endLine();
    const sides = sidesOf(this.#scene, { camera: this.#camera, size: this.#size }, line);
    if (sides.every((side) => side.length > 0)) {
      void this.#model.act({ kind: 'partition', sides }, 'The network is partitioned.');
    } else {
      const text = 'No partition was created, because all nodes are on the same side of the line.';
      this.#model.notice.value = { text, isBad: true };
    }
  }

  #endLine(): void {
    this.#line = undefined;
    this.#isLining = false;
    this.#canvas.classList.remove('lining');
    this.#isStale = true;
  }

  #crossingAt(pixel: Vector): Crossing | undefined {
    const reach = Math.max(16, measuresOf({ scene: this.#scene, camera: this.#camera }).radius * 2);
    const distance = ({ at }: Crossing) => {
      const { x, y } = toPane(this.#camera, this.#size, at);
      return Math.hypot(x - pixel.x, y - pixel.y);
    };
    const [nearest] = [...this.#scene.crossings].sort((a, b) => distance(a) - distance(b));
    return nearest && distance(nearest) <= reach ? nearest : undefined;
  }

  /** Selects an intersection. Selecting it repeatedly cycles through its nodes. */
  #select(crossing: Crossing | undefined): void {
    const nodes = (crossing && this.#scene.nodes.get(crossing.id)) ?? [];
    const { node: known = '' } = this.#model.selection.value;
    const node = nodes[(nodes.indexOf(known) + 1) % nodes.length];
    this.#model.selection.value = {
      ...(crossing && { intersection: crossing.id }),
      ...(node !== undefined && { node }),
    };
  }

  #selectNext(step: number): void {
    const { crossings } = this.#scene;
    const { intersection } = this.#model.selection.value;
    const place = crossings.findIndex(({ id }) => id === intersection);
    const next = place < 0 ? (step > 0 ? 0 : -1) : place + step;
    this.#select(crossings.at(next % Math.max(1, crossings.length)));
  }
}
