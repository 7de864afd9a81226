/** Draws one intersection in full detail, filling a box. */
import { resolveLamps } from '../../model/inferred-lamps.ts';
import { drawGroupLabels } from './group-labels.ts';
import { LabelSpace } from './label-space.ts';
import { drawLayers, type LayerState } from './layers.ts';
import { type Box, projectCloseUp } from './projection.ts';
import type { Site } from './scene.ts';
import { drawStreetNames } from './street-labels.ts';

export const drawCloseUp = (
  context: CanvasRenderingContext2D,
  { site, box, isCompact = false }: { site: Site; box: Box; isCompact?: boolean },
  state: LayerState,
): void => {
  const { district, paint } = state;
  context.save();
  context.beginPath();
  context.rect(box.x, box.y, box.width, box.height);
  context.clip();
  context.fillStyle = paint.ground;
  context.fill();
  const { sites, streets } = drawLayers(context, projectCloseUp(site, box, { isCompact }), state);
  const space = new LabelSpace(box, sites);
  const style = { ...state, ...resolveLamps(district, site.intersection) };
  for (const placed of isCompact ? [] : sites) drawGroupLabels(context, placed, space, style);
  drawStreetNames(context, streets, { space, paint });
  context.restore();
};
