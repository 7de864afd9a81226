/** Controls the city map's canvas: the camera, pointer and keyboard input, and redrawing. */
import { computed, effect } from '@preact/signals';
import { frameOf } from '../../integrations/nats/centre/layout.ts';
import { Gestures } from '../elements/gestures.ts';
import { type Paint, paintOf } from '../elements/paint.ts';
import type { Camera, Size, Vector } from '../model/geometry.ts';
import { fitted, panned, zoomed } from '../views/map/camera.ts';
import { boxOf, drawCity, lookOf, type Scene } from './city-drawing.ts';
import type { CityModel } from './city-model.ts';

const PAN_PX = 60;

export class CityView {
  readonly #model: CityModel;
  readonly #canvas: HTMLCanvasElement;
  readonly #stops: (() => void)[] = [];
  #camera: Camera = { at: { x: 0, y: 0 }, scale: 1 };
  #size: Size = { width: 1, height: 1 };
  #paint: Paint;
  /**
   * True while the map automatically fits the city or the selected district. Panning or zooming
   * clears this flag.
   */
  #isFitted = true;
  #frame = 0;

  constructor(model: CityModel, canvas: HTMLCanvasElement) {
    this.#model = model;
    this.#canvas = canvas;
    this.#paint = paintOf(canvas);
    this.#listen();
    const looks = computed(() => model.shown.value.map(lookOf).join());
    this.#stops.push(
      effect(() => {
        void model.chosen.value;
        this.fit();
      }),
      effect(() => {
        // Reading the Preact signals subscribes this effect to them.
        void [looks.value, model.places.value];
        this.#redraw();
      }),
      () => cancelAnimationFrame(this.#frame),
    );
  }

  close(): void {
    for (const stop of this.#stops) stop();
  }

  zoom(times: number, at: Vector = { x: this.#size.width / 2, y: this.#size.height / 2 }): void {
    this.#move(zoomed(this.#camera, this.#size, at, times));
  }

  fit(): void {
    this.#isFitted = true;
    this.#redraw();
  }

  #listen(): void {
    const canvas = this.#canvas;
    const gestures = new Gestures(canvas, {
      keys: {
        ArrowLeft: () => this.#move(panned(this.#camera, PAN_PX, 0)),
        ArrowRight: () => this.#move(panned(this.#camera, -PAN_PX, 0)),
        ArrowUp: () => this.#move(panned(this.#camera, 0, PAN_PX)),
        ArrowDown: () => this.#move(panned(this.#camera, 0, -PAN_PX)),
        '+': () => this.zoom(1.4),
        '=': () => this.zoom(1.4),
        '-': () => this.zoom(1 / 1.4),
        '0': () => this.fit(),
      },
      pan: (dx, dy) => this.#move(panned(this.#camera, dx, dy)),
      zoom: (times, at) => this.zoom(times, at),
      click: (at) => {
        this.#model.chosen.value = this.#districtAt(at);
      },
    });
    const resized = new ResizeObserver(() => this.#resize());
    resized.observe(canvas);
    const repaint = () => {
      this.#paint = paintOf(canvas);
      this.#redraw();
    };
    const themed = new MutationObserver(repaint);
    themed.observe(document.documentElement, { attributes: true });
    const dark = matchMedia('(prefers-color-scheme: dark)');
    dark.addEventListener('change', repaint);
    this.#stops.push(() => {
      gestures.close();
      resized.disconnect();
      themed.disconnect();
      dark.removeEventListener('change', repaint);
    });
  }

  #resize(): void {
    const { clientWidth: width, clientHeight: height } = this.#canvas;
    this.#size = { width: Math.max(1, width), height: Math.max(1, height) };
    this.#canvas.width = Math.round(width * devicePixelRatio);
    this.#canvas.height = Math.round(height * devicePixelRatio);
    // Resizing clears the canvas, so redraw immediately.
    cancelAnimationFrame(this.#frame);
    this.#draw();
  }

  #move(camera: Camera): void {
    this.#camera = camera;
    this.#isFitted = false;
    this.#redraw();
  }

  /** Schedules a redraw. All changes before the next animation frame are drawn together. */
  #redraw(): void {
    cancelAnimationFrame(this.#frame);
    this.#frame = requestAnimationFrame(() => this.#draw());
  }

  #draw(): void {
    const context = this.#canvas.getContext('2d');
    if (!context) return;
    if (this.#isFitted) this.#camera = fitted(this.#corners(), this.#size, 0);
    const ratio = this.#canvas.width / this.#size.width;
    context.setTransform(ratio, 0, 0, ratio, 0, 0);
    drawCity(context, this.#scene());
  }

  #scene(): Scene {
    const { shown, places, chosen } = this.#model;
    return {
      districts: shown.value,
      places: places.value,
      chosen: chosen.value,
      camera: this.#camera,
      size: this.#size,
      paint: this.#paint,
    };
  }

  /** Returns the corners of the selected district, or of all districts if none is selected. */
  #corners(): Vector[] {
    const { shown, places, chosen } = this.#model;
    const all = shown.value.filter(({ map }) => map);
    const only = all.filter(({ name }) => name === chosen.value);
    return (only.length > 0 ? only : all).flatMap(({ name, map }) => {
      const [x, y] = places.value.get(name) ?? [0, 0];
      if (!map) return [];
      const { left, low, right, high } = frameOf(map);
      return [
        { x: left + x, y: low + y },
        { x: right + x, y: high + y },
      ];
    });
  }

  #districtAt({ x, y }: Vector): string | undefined {
    const scene = this.#scene();
    return scene.districts.find(({ name, map }) => {
      const place = scene.places.get(name);
      if (!map || !place) return false;
      const box = boxOf(map, place, scene);
      return x >= box.x && y >= box.y && x <= box.x + box.width && y <= box.y + box.height;
    })?.name;
  }
}
