/**
 * Draws streets, traffic and signals for the map and for close-ups. Signals come last, so that
 * nothing covers them.
 */
import type { Paint } from '../../elements/paint.ts';
import type { DistrictView } from '../../model/district-view.ts';
import { resolveLamps } from '../../model/inferred-lamps.ts';
import type { PreemptionView } from '../../model/preemptions.ts';
import { drawPaths, drawSignals } from './junction-signals.ts';
import { drawJunctionSurface } from './junction-surface.ts';
import { drawSymbol } from './junction-symbol.ts';
import { drawPreemptionArrows } from './preemptions.ts';
import { listVisibleSites, type PlacedSite, type Projection } from './projection.ts';
import type { MapScene } from './scene.ts';
import { drawStreets, listVisibleStreets, type VisibleStreet } from './streets.ts';
import { drawTraffic, type TrafficFrame } from './traffic.ts';

export interface LayerState {
  readonly scene: MapScene;
  readonly district: DistrictView;
  readonly traffic: TrafficFrame;
  readonly paint: Paint;
  /** False during the half of each period in which flashing lamps are dimmed. */
  readonly isLit: boolean;
  readonly preemptions?: readonly PreemptionView[];
  /** A signal group to emphasise. */
  readonly highlight?: string | undefined;
}

/**
 * Returns what was drawn, for labelling. `drawOverlay` draws between the traffic and the signals.
 */
export const drawLayers = (
  context: CanvasRenderingContext2D,
  projection: Projection,
  { scene, district, traffic, paint, isLit, highlight, preemptions = [] }: LayerState,
  drawOverlay?: () => void,
): { sites: PlacedSite[]; streets: VisibleStreet[] } => {
  const sites = listVisibleSites(projection);
  const streets = listVisibleStreets(scene, projection);
  const styled = sites.map((placed) => {
    const { lamps, isInferred } = resolveLamps(district, placed.site.intersection);
    return { placed, style: { lamps, isInferred, paint, isLit, highlight } };
  });
  drawStreets(context, streets, paint);
  for (const { placed, style } of styled) {
    if (!placed.isDetailed) continue;
    drawJunctionSurface(context, placed, style);
    drawPaths(context, placed, style);
  }
  drawTraffic(context, projection, traffic, paint);
  for (const preemption of preemptions)
    drawPreemptionArrows(context, preemption, { streets, paint });
  drawOverlay?.();
  for (const { placed, style } of styled) {
    if (placed.isDetailed) drawSignals(context, placed, style);
    else drawSymbol(context, placed, style);
  }
  return { sites, streets };
};
