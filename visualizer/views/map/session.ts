/** Manages an open map: its camera, and its pointer and keyboard input. */
import { Gestures } from '../../elements/gestures.ts';
import type { Camera, Size, Vector } from '../../model/geometry.ts';
import type { ViewModel } from '../../view-model/view-model.ts';
import { panCamera, zoomCamera } from './camera.ts';
import { type CanvasFrame, CanvasLoop } from './canvas-loop.ts';
import { distance, findBest } from './curve.ts';
import { drawMap } from './draw.ts';
import { type CloseUp, focusOn, layOutFirstView, measureExtent } from './first-view.ts';
import { MapProjector } from './map-projector.ts';
import { MapPanels } from './panels.ts';
import { splitNodesByLine } from './partition-line.ts';
import { isInside, projectMap } from './projection.ts';
import { buildMapScene, type MapScene, type Site, sceneOf } from './scene.ts';

const PAN_STEP_PX = 60;
const MIN_HIT_RADIUS_PX = 16;

export class MapSession {
  readonly #model: ViewModel;
  readonly #canvas: HTMLCanvasElement;
  readonly #loop: CanvasLoop;
  readonly #gestures: Gestures;
  readonly #panels: MapPanels;
  readonly #projector = new MapProjector();
  #scene: MapScene = buildMapScene({ intersections: [], links: [] });
  #camera: Camera = { at: { x: 0, y: 0 }, scale: 1 };
  #size: Size = { width: 1, height: 1 };
  /** True while the camera automatically fits the district, until the user pans or zooms. */
  #isAutoFit = true;
  #closeUps: readonly CloseUp[] = [];
  #line: readonly [Vector, Vector] | undefined;
  #isDrawingLine = false;

  constructor(model: ViewModel, canvas: HTMLCanvasElement) {
    this.#model = model;
    this.#canvas = canvas;
    this.#panels = new MapPanels(canvas, () => this.#loop.invalidate());
    this.#loop = new CanvasLoop(model, canvas, (context, frame) => this.#draw(context, frame));
    this.#gestures = new Gestures(canvas, {
      keys: this.#createKeyBindings(),
      isDrawingLine: () => this.#isDrawingLine,
      onPan: (dx, dy) => this.#setCamera(panCamera(this.#camera, dx, dy)),
      onZoom: (factor, at) => this.zoom(factor, at),
      onClick: (at) => this.#select(this.#findIntersectionAt(at)),
      onDoubleClick: (at) => {
        const site = this.#findIntersectionAt(at);
        if (site) model.openIntersection(site.id);
        else this.zoom(2, at);
      },
      onLine: (line, isDone) => this.#onLine(line, isDone),
    });
  }

  close(): void {
    this.#loop.close();
    this.#gestures.close();
    this.#panels.close();
  }

  /**
   * Zooms at a pixel or at the centre. Zooming into a close-up moves the map to its intersection.
   */
  zoom(factor: number, at?: Vector): void {
    const closeUp = at && this.#closeUps.find(({ box }) => isInside(at, box));
    if (closeUp && factor > 1) {
      this.#focus(closeUp.site);
      return;
    }
    const centre = { x: this.#size.width / 2, y: this.#size.height / 2 };
    // Beside close-ups the district is off centre, and would be zoomed out of the pane.
    const isOffCentre = !at && this.#closeUps.length > 0;
    const camera = isOffCentre ? { ...this.#camera, at: measureExtent(this.#scene) } : this.#camera;
    this.#setCamera(zoomCamera(camera, this.#size, at ?? centre, factor));
  }

  fit(): void {
    this.#isAutoFit = true;
    this.#loop.invalidate();
  }

  /** Enters the mode in which the user draws a line to partition the network. */
  beginLine(): void {
    if (!this.#model.can('partition')) return;
    this.#isDrawingLine = true;
    this.#canvas.classList.add('lining');
    const text = 'Draw a line across the streets to partition the network. Press Escape to cancel.';
    this.#model.notice.value = { text, isError: false };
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
      z: () => this.#focus(this.#scene.byId.get(this.#model.selection.value.intersection ?? '')),
      Enter: () => this.#model.openIntersection(),
      x: () => this.beginLine(),
      Escape: () => this.#endLine(),
    };
  }

  #draw(context: CanvasRenderingContext2D, frame: CanvasFrame): void {
    this.#size = frame.size;
    this.#scene = sceneOf(frame.playback.district.streets);
    if (this.#isAutoFit) {
      const view = layOutFirstView(this.#scene, this.#size, this.#panels.insets);
      this.#camera = view.camera;
      this.#closeUps = view.closeUps;
    }
    drawMap(context, {
      ...frame,
      scene: this.#scene,
      projection: this.#projector.project(this.#scene, this.#camera, this.#size, {
        hasDetail: this.#closeUps.length === 0,
      }),
      selection: this.#model.selection.value,
      line: this.#line,
      closeUps: this.#closeUps,
      panels: this.#panels.boxes,
    });
  }

  #setCamera(camera: Camera): void {
    this.#camera = camera;
    this.#isAutoFit = false;
    this.#closeUps = [];
    this.#loop.invalidate();
  }

  #focus(site: Site | undefined): void {
    if (site) this.#setCamera(focusOn(site, this.#size));
  }

  #onLine(line: readonly [Vector, Vector], isDone: boolean): void {
    this.#line = line;
    this.#loop.invalidate();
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
    this.#loop.invalidate();
  }

  #findIntersectionAt(pixel: Vector): Site | undefined {
    const closeUp = this.#closeUps.find(({ box }) => isInside(pixel, box));
    if (closeUp) return closeUp.site;
    const options = { hasDetail: this.#closeUps.length === 0 };
    const hits = [
      ...projectMap(this.#scene, this.#camera, this.#size, options).sites.values(),
    ].filter(
      ({ centre, radius }) => distance(centre, pixel) <= Math.max(MIN_HIT_RADIUS_PX, radius * 1.5),
    );
    return findBest(hits, ({ centre }) => -distance(centre, pixel))?.site;
  }

  /** Selects an intersection. Selecting it repeatedly cycles through its nodes. */
  #select(layout: Site | undefined): void {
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
    const next = layouts.at(nextIndex % Math.max(1, layouts.length));
    this.#select(next);
    if (next && !this.#isAutoFit) this.#setCamera({ ...this.#camera, at: next.at });
  }
}
