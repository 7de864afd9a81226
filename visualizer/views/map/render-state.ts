/** Everything that one frame of the map is drawn from. */
import type { Paint } from '../../elements/paint.ts';
import type { Size, Vector } from '../../model/geometry.ts';
import type { PlaybackFrame, Selection } from '../../view-model/view-model.ts';
import type { CloseUp } from './first-view.ts';
import type { MapProjection } from './map-projector.ts';
import type { Box } from './projection.ts';
import type { MapScene } from './scene.ts';

export interface MapRenderState {
  readonly scene: MapScene;
  readonly playback: PlaybackFrame;
  readonly projection: MapProjection;
  readonly size: Size;
  readonly paint: Paint;
  readonly selection: Selection;
  /** Endpoints of the line that the user is drawing to partition the network, in pixels. */
  readonly line: readonly [Vector, Vector] | undefined;
  /** False during the half of each period in which flashing lamps are dimmed. */
  readonly isLit: boolean;
  readonly closeUps: readonly CloseUp[];
  /** The panels that lie over the canvas, under which no label is placed. */
  readonly panels: readonly Box[];
}
