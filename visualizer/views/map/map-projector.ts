/**
 * Projects the map for a camera. Panning only moves the visible box over the previous projection,
 * so that the shapes of streets and lanes are computed once for each zoom level.
 */
import type { Camera, Size } from '../../model/geometry.ts';
import { type Projection, projectMap } from './projection.ts';
import type { MapScene } from './scene.ts';

export interface MapProjection extends Projection {
  /** The camera for which the intersections were placed. `box` is the offset from its view. */
  readonly camera: Camera;
}

export class MapProjector {
  #last: { inputs: readonly unknown[]; projection: MapProjection } | undefined;

  project(
    scene: MapScene,
    camera: Camera,
    size: Size,
    options: { hasDetail: boolean },
  ): MapProjection {
    const { at, scale } = camera;
    const inputs = [scene, scale, size.width, size.height, options.hasDetail];
    if (!this.#last?.inputs.every((input, k) => input === inputs[k])) {
      this.#last = { inputs, projection: { ...projectMap(scene, camera, size, options), camera } };
    }
    const { projection } = this.#last;
    const origin = projection.camera.at;
    return {
      ...projection,
      box: { x: (at.x - origin.x) * scale, y: (origin.y - at.y) * scale, ...size },
    };
  }
}
