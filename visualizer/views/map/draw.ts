/** Draws one frame of the map: the district, messages and network faults, labels and close-ups. */
import { nodesOf } from '../../../protocol/district/queries.ts';
import { drawBadge, measureBadge } from '../../elements/badge.ts';
import { font, type Paint } from '../../elements/paint.ts';
import { listLatched, listLeaders } from '../../model/district-view.ts';
import type { Vector } from '../../model/geometry.ts';
import { resolveLamps } from '../../model/inferred-lamps.ts';
import { formatPreemption, listPreemptions } from '../../model/preemptions.ts';
import { tracePoints } from './canvas-paths.ts';
import { drawCloseUp } from './close-up.ts';
import { clamp } from './curve.ts';
import { type CloseUp, HEADING_PX, locateCardDrawing } from './first-view.ts';
import { drawGroupLabels, MIN_LABELLED_LANE_PX } from './group-labels.ts';
import { LabelSpace } from './label-space.ts';
import { drawLabels } from './labels.ts';
import { drawLayers, type LayerState } from './layers.ts';
import { drawMessages } from './messages.ts';
import { drawNetworkFaults } from './network-faults.ts';
import { drawPreemptionRing } from './preemptions.ts';
import { type Box, isInside, type PlacedSite } from './projection.ts';
import type { MapRenderState } from './render-state.ts';
import type { Site } from './scene.ts';
import { readTraffic } from './traffic.ts';

export const drawMap = (context: CanvasRenderingContext2D, state: MapRenderState): void => {
  const { scene, playback, projection, size, paint, selection, isLit, closeUps } = state;
  const { district } = playback;
  const traffic = readTraffic(scene, district.traffic, playback.t);
  const preemptions = listPreemptions(district, playback.t);
  const layers = { scene, district, traffic, paint, isLit, preemptions };
  const { box: view, camera } = projection;
  const toProjected = (box: Box): Box => ({ ...box, x: box.x + view.x, y: box.y + view.y });
  const panels = state.panels.map(toProjected);
  const isSelected = ({ site }: { site: Site }) =>
    selection.intersection === site.id ||
    (selection.node !== undefined && scene.layoutByNode.get(selection.node) === site);
  context.fillStyle = paint.ground;
  context.fillRect(0, 0, size.width, size.height);
  context.save();
  context.translate(-view.x, -view.y);
  const selected = [...projection.sites.values()].filter(isSelected);
  for (const placed of selected) if (placed.isDetailed) shadeSelection(context, placed, paint);
  const { sites, streets } = drawLayers(context, projection, layers, () => {
    drawMessages(context, state);
    for (const preemption of preemptions) {
      const site = scene.byId.get(preemption.intersection);
      const placed = site && projection.sites.get(site);
      if (placed) drawPreemptionRing(context, preemption, { placed, paint });
    }
    for (const id of listLatched(district)) {
      const site = scene.byId.get(id);
      const placed = site && projection.sites.get(site);
      if (placed) drawRing(context, placed, { colour: paint.bad, gapPx: 7 });
    }
    drawNetworkFaults(
      context,
      { ...state, camera },
      clamp(scene.blockM * camera.scale * 0.2, 5, 60),
    );
    for (const placed of selected)
      if (!placed.isDetailed) drawRing(context, placed, { colour: paint.accent, gapPx: 3 });
  });
  const space = new LabelSpace(projection.box, sites);
  for (const box of [...panels, ...closeUps.map((closeUp) => toProjected(closeUp.box))])
    space.reserve(box);
  for (const placed of sites.filter(({ lanePx }) => lanePx >= MIN_LABELLED_LANE_PX)) {
    const style = { ...layers, ...resolveLamps(district, placed.site.intersection) };
    drawGroupLabels(context, placed, space, style);
  }
  const shown = sites.filter(
    ({ centre }) =>
      isInside(centre, projection.box) && !panels.some((panel) => isInside(centre, panel)),
  );
  const { scale } = camera;
  drawLabels(context, { space, paint, district, scale, sites: shown, streets, isSelected });
  context.restore();
  for (const closeUp of closeUps) {
    drawCard(context, closeUp, layers, isSelected(closeUp) ? paint.accent : paint.kerb);
  }
  if (state.line) drawPartitionLine(context, state.line, paint);
};

/** Draws a close-up in a frame, under a heading with its name, its preemption and its node. */
const drawCard = (
  context: CanvasRenderingContext2D,
  { site, box }: CloseUp,
  state: LayerState,
  frameColour: string,
): void => {
  const { paint, district } = state;
  const { x, y, width, height } = box;
  context.save();
  context.beginPath();
  context.roundRect(x, y, width, height, 8);
  context.clip();
  const own = state.preemptions?.filter(({ intersection }) => intersection === site.id) ?? [];
  const active = own.find(({ status }) => status === 'active');
  context.fillStyle = active ? paint.preemption : paint.panel;
  context.fillRect(x, y, width, HEADING_PX);
  drawCloseUp(context, { site, box: locateCardDrawing(box), isCompact: true }, state);
  const middle = y + HEADING_PX / 2;
  const node = district.nodes.get(nodesOf(site.intersection)[0] ?? '');
  let titlePx = width - 16;
  if (node) {
    const full = { node, paint, isSmall: false, isLeader: listLeaders(district).includes(node) };
    const badge = { ...full, isSmall: measureBadge(context, full) > width * 0.4 };
    const badgePx = measureBadge(context, badge);
    if (!badge.isSmall || badge.isLeader)
      drawBadge(context, { x: x + width - badgePx - 5, y: middle }, badge);
    titlePx -= badgePx + 4;
  }
  context.font = font(12, 600);
  context.fillStyle = active ? paint.marking : paint.text;
  context.textAlign = 'left';
  context.textBaseline = 'middle';
  const preemption = active ?? own[0];
  const isLatched = listLatched(district).includes(site.id);
  const condition = isLatched ? 'latched' : preemption && formatPreemption(preemption);
  const title = `${site.name ?? site.id}${condition ? `: ${condition}` : ''}`;
  context.fillText(fitText(context, title, titlePx), x + 8, middle);
  context.restore();
  context.strokeStyle = frameColour;
  context.lineWidth = frameColour === paint.accent ? 2.5 : 1;
  context.beginPath();
  context.roundRect(x + 0.5, y + 0.5, width - 1, height - 1, 8);
  context.stroke();
};

/** Shortens a text with an ellipsis until it fits a width. */
const fitText = (context: CanvasRenderingContext2D, text: string, widthPx: number): string => {
  let fitted = text;
  for (let length = text.length - 1; length > 0; length -= 1) {
    if (context.measureText(fitted).width <= widthPx) break;
    fitted = `${text.slice(0, length)}…`;
  }
  return fitted;
};

/** Tints the ground around a detailed intersection, where a ring would cross lanes and labels. */
const shadeSelection = (
  context: CanvasRenderingContext2D,
  { centre, radius }: PlacedSite,
  paint: Paint,
): void => {
  context.fillStyle = paint.accent;
  context.globalAlpha = 0.12;
  context.beginPath();
  context.arc(centre.x, centre.y, radius * 1.15, 0, 2 * Math.PI);
  context.fill();
  context.globalAlpha = 1;
};

const drawRing = (
  context: CanvasRenderingContext2D,
  { centre, radius }: PlacedSite,
  { colour, gapPx }: { colour: string; gapPx: number },
): void => {
  context.strokeStyle = colour;
  context.lineWidth = 2.5;
  context.beginPath();
  context.arc(centre.x, centre.y, radius + gapPx, 0, 2 * Math.PI);
  context.stroke();
};

const drawPartitionLine = (
  context: CanvasRenderingContext2D,
  line: readonly [Vector, Vector],
  paint: Paint,
): void => {
  context.strokeStyle = paint.bad;
  context.lineWidth = 2;
  context.setLineDash([8, 5]);
  context.beginPath();
  tracePoints(context, line);
  context.stroke();
  context.setLineDash([]);
};
