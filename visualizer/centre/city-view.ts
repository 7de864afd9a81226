/** Controls the city map's canvas: the camera, pointer and keyboard input, and redrawing. */
import { computed, effect } from '@preact/signals';
import { computeFrame } from '../../gateways/city/centre/layout.ts';
import { Gestures } from '../elements/gestures.ts';
import { type Paint, readPaint } from '../elements/paint.ts';
import type { Camera, Size, Vector } from '../model/geometry.ts';
import { fitCamera, panCamera, zoomCamera } from '../views/map/camera.ts';
import { buildRedrawKey, computeBox, drawCity, type Scene } from './city-drawing.ts';
import type { CityModel } from './city-model.ts';

const PAN_PX = 60;

export class CityView {
  readonly #model: CityModel;
  readonly #canvas: HTMLCanvasElement;
  readonly #disposers: (() => void)[] = [];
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
    this.#paint = readPaint(canvas);
    this.#addListeners();
    const redrawKey = computed(() => model.shown.value.map(buildRedrawKey).join());
    this.#disposers.push(
      effect(() => {
        void model.selected.value;
        this.fit();
      }),
      effect(() => {
        // Reading the Preact signals subscribes this effect to their changes.
        void [redrawKey.value, model.offsets.value];
        this.#redraw();
      }),
      () => cancelAnimationFrame(this.#frame),
    );
  }

  close(): void {
    for (const dispose of this.#disposers) dispose();
  }

  zoom(factor: number, at: Vector = { x: this.#size.width / 2, y: this.#size.height / 2 }): void {
    this.#move(zoomCamera(this.#camera, this.#size, at, factor));
  }

  fit(): void {
    this.#isFitted = true;
    this.#redraw();
  }

  #addListeners(): void {
    const canvas = this.#canvas;
    const gestures = new Gestures(canvas, {
      keys: {
        ArrowLeft: () => this.#move(panCamera(this.#camera, PAN_PX, 0)),
        ArrowRight: () => this.#move(panCamera(this.#camera, -PAN_PX, 0)),
        ArrowUp: () => this.#move(panCamera(this.#camera, 0, PAN_PX)),
        ArrowDown: () => this.#move(panCamera(this.#camera, 0, -PAN_PX)),
        '+': () => this.zoom(1.4),
        '=': () => this.zoom(1.4),
        '-': () => this.zoom(1 / 1.4),
        '0': () => this.fit(),
      },
      onPan: (dx, dy) => this.#move(panCamera(this.#camera, dx, dy)),
      onZoom: (factor, at) => this.zoom(factor, at),
      onClick: (at) => {
        this.#model.selected.value = this.#districtAt(at);
      },
    });
    const resizeObserver = new ResizeObserver(() => this.#resize());
    resizeObserver.observe(canvas);
    const repaint = () => {
      this.#paint = readPaint(canvas);
      this.#redraw();
    };
    const themeObserver = new MutationObserver(repaint);
    themeObserver.observe(document.documentElement, { attributes: true });
    const dark = matchMedia('(prefers-color-scheme: dark)');
    dark.addEventListener('change', repaint);
    this.#disposers.push(() => {
      gestures.close();
      resizeObserver.disconnect();
      themeObserver.disconnect();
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
    if (this.#isFitted) this.#camera = fitCamera(this.#corners(), this.#size, 0);
    const ratio = this.#canvas.width / this.#size.width;
    context.setTransform(ratio, 0, 0, ratio, 0, 0);
    drawCity(context, this.#scene());
  }

  #scene(): Scene {
    const { shown, offsets, selected } = this.#model;
    return {
      districts: shown.value,
      offsets: offsets.value,
      selected: selected.value,
      camera: this.#camera,
      size: this.#size,
      paint: this.#paint,
    };
  }

  /** Returns the corners of the selected district, or of all districts if none is selected. */
  #corners(): Vector[] {
    const { shown, offsets, selected } = this.#model;
    const all = shown.value.filter(({ map }) => map);
    const only = all.filter(({ name }) => name === selected.value);
    return (only.length > 0 ? only : all).flatMap(({ name, map }) => {
      const [x, y] = offsets.value.get(name) ?? [0, 0];
      if (!map) return [];
      const { left, low, right, high } = computeFrame(map);
      return [
        { x: left + x, y: low + y },
        { x: right + x, y: high + y },
      ];
    });
  }

  #districtAt({ x, y }: Vector): string | undefined {
    const scene = this.#scene();
    return scene.districts.find(({ name, map }) => {
      const offset = scene.offsets.get(name);
      if (!map || !offset) return false;
      const box = computeBox(map, offset, scene);
      return x >= box.x && y >= box.y && x <= box.x + box.width && y <= box.y + box.height;
    })?.name;
  }
}
