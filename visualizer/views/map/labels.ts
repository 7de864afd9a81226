/**
 * Places and draws the labels of the map, in order of importance: the leader, the selection, latched
 * signals and nodes in trouble; street names; then the other intersections.
 */

import { nodesOf } from '../../../protocol/district/queries.ts';
import { drawBadge, measureBadge } from '../../elements/badge.ts';
import { font, type Paint } from '../../elements/paint.ts';
import { measureWidth } from '../../elements/text-width.ts';
import { type DistrictView, listLatched, listLeaders, roleOf } from '../../model/district-view.ts';
import type { Size } from '../../model/geometry.ts';
import { distance, move } from './curve.ts';
import { centreBox, enclose } from './label-space.ts';
import { drawText, shorten, TEXT_HEIGHT_PX } from './label-text.ts';
import type { Box, PlacedSite } from './projection.ts';
import { drawStreetNames, type LabelOptions } from './street-labels.ts';
import type { VisibleStreet } from './streets.ts';

interface SiteLabelOptions extends LabelOptions {
  readonly district: DistrictView;
  /** Pixels per metre. */
  readonly scale: number;
  readonly sites: readonly PlacedSite[];
  readonly streets: readonly VisibleStreet[];
  readonly isSelected: (placed: PlacedSite) => boolean;
}

/** Minimum radius at which an intersection is labelled although nothing is special about it. */
const MIN_LABELLED_RADIUS_PX = 11;

const CAPTION_FONT = font(12, 600);
const SHORT_NAME_PX = 80;
/** A name that finds no place in full is tried with this many characters. */
const SHORT_NAME_LENGTH = 14;
const BADGE_ROW_PX = 20;
/** Directions in which a label is tried. Diagonals come first, because most streets are not. */
const DIRECTIONS = [
  [1, 1],
  [1, -1],
  [-1, 1],
  [-1, -1],
  [0, 1],
  [0, -1],
  [1, 0],
  [-1, 0],
] as const;
type Direction = (typeof DIRECTIONS)[number];
/** A label within 25° of a street would hide its queue. */
const ALIGNED_COSINE_MIN = 0.9;
const RING_STEP_PX = 14;

/** A label keeps its place while the map is panned, as long as that place is free. */
const previousBoxes = new WeakMap<PlacedSite, Box>();

export const drawLabels = (context: CanvasRenderingContext2D, options: SiteLabelOptions): void => {
  const { district, sites, streets, isSelected } = options;
  const leaders = listLeaders(district);
  const latched = listLatched(district);
  // While the district has no leader, a node without one is no exception.
  const ordinaryRoles = ['backup', 'unknown', ...(leaders.length === 0 ? ['leaderless'] : [])];
  for (const { start, end, curve } of streets) {
    // Text across the short streets around a symbol would hide their queues.
    if (!end && !start.placed.isDetailed) options.space.reserve(enclose(curve, 2));
  }
  const labels = sites.map((placed) => {
    const nodes = nodesOf(placed.site.intersection).flatMap((id) => district.nodes.get(id) ?? []);
    const isLatched = latched.includes(placed.site.id);
    const isKey = isLatched || isSelected(placed) || nodes.some((node) => leaders.includes(node));
    const isTroubled = nodes.some(
      (node) => node.standing === 'stalled' || !ordinaryRoles.includes(roleOf(node)),
    );
    return { placed, nodes, isKey, isTroubled, isLatched };
  });
  const measureCaption = (text: string) => measureWidth(context, CAPTION_FONT, text);
  const draw = ({ placed, nodes, isKey, isTroubled, isLatched }: (typeof labels)[number]) => {
    const isSmall = !isKey && placed.radius < MIN_LABELLED_RADIUS_PX;
    if (isSmall && !isTroubled) return;
    const badges = nodes.map((node) => {
      const badge = { node, paint: options.paint, isSmall, isLeader: leaders.includes(node) };
      return { badge, width: measureBadge(context, badge) };
    });
    const { id, name = id } = placed.site;
    // A long id would only repeat the id of the node.
    const isRedundant = name.length > 5 && nodes.some(({ node }) => node.includes(name));
    // A name that reaches as far as the next intersection could be taken for that one's.
    const roomPx = Math.max(SHORT_NAME_PX, placed.site.nearestM * options.scale - 2 * RING_STEP_PX);
    const names = [...new Set([shorten(name), shorten(name, SHORT_NAME_LENGTH)])].filter(
      (text) => isKey || measureCaption(text) <= roomPx,
    );
    const isCrowded = !placed.isDetailed && placed.site.nearestM * options.scale < SHORT_NAME_PX;
    const isBadgeEnough = isCrowded && name === id && nodes.length > 0;
    const plain = isSmall || isRedundant || isBadgeEnough ? [''] : [...names, ''];
    const captions = isLatched ? plain.map((text) => `${text} latched`.trim()) : plain;
    const rings = isKey ? 10 : isSmall ? 1 : placed.isDetailed ? 4 : 2;
    for (const caption of captions) {
      const captionPx = caption === '' ? 0 : TEXT_HEIGHT_PX + 2;
      const size = {
        width: Math.max(measureCaption(caption), ...badges.map(({ width }) => width)),
        height: captionPx + badges.length * BADGE_ROW_PX,
      };
      function* candidates(directions: readonly Direction[]) {
        // Between close neighbours, only a label straight above or below is unambiguous.
        if (isCrowded && !isSmall)
          yield* surround(
            placed,
            size,
            3,
            directions.filter(([dx]) => dx === 0),
          );
        yield* surround(placed, size, rings, directions);
      }
      // A label nearer to another intersection would be misread, so it is only a last resort.
      const previous = previousBoxes.get(placed);
      const isSameSize = previous?.width === size.width && previous.height === size.height;
      const box =
        options.space.claim(isSameSize ? [previous] : []) ??
        options.space.claim(keepNearest(candidates(listOpenDirections(placed)), placed, sites)) ??
        (isKey || isTroubled ? options.space.claim(candidates(DIRECTIONS)) : undefined);
      if (!box) continue;
      previousBoxes.set(placed, box);
      drawCallout(context, placed, box, options.paint);
      const isLeft = box.x + box.width <= placed.centre.x;
      const align = (width: number) => (isLeft ? box.x + box.width - width : box.x);
      if (caption !== '') {
        const { paint } = options;
        const at = { x: align(measureCaption(caption)), y: box.y + TEXT_HEIGHT_PX / 2 };
        context.font = CAPTION_FONT;
        context.textAlign = 'left';
        drawText(context, caption, at, { colour: isLatched ? paint.bad : paint.text, paint });
      }
      badges.forEach(({ badge, width }, k) => {
        const y = box.y + captionPx + (k + 0.5) * BADGE_ROW_PX;
        drawBadge(context, { x: align(width), y }, badge);
      });
      return;
    }
  };
  labels.filter(({ isKey }) => isKey).forEach(draw);
  labels.filter(({ isKey, isTroubled }) => !isKey && isTroubled).forEach(draw);
  drawStreetNames(context, streets, options);
  labels.filter(({ isKey, isTroubled }) => !isKey && !isTroubled).forEach(draw);
};

/** Lists the directions in which no street leads to another intersection. */
const listOpenDirections = ({ site }: PlacedSite): Direction[] => {
  const arms = [...site.armByLink.values()];
  return DIRECTIONS.filter(([x, y]) =>
    arms.every(({ out }) => out.x * x + out.y * y < ALIGNED_COSINE_MIN * Math.sqrt(x * x + y * y)),
  );
};

/** Yields the boxes that are nearer to an intersection than to any other. */
function* keepNearest(
  boxes: Iterable<Box>,
  own: PlacedSite,
  sites: readonly PlacedSite[],
): Generator<Box> {
  for (const box of boxes) {
    const middle = { x: box.x + box.width / 2, y: box.y + box.height / 2 };
    const ownPx = distance(own.centre, middle);
    if (sites.every(({ centre }) => distance(centre, middle) >= ownPx)) yield box;
  }
}

/** Yields boxes around an intersection, the nearest first. */
function* surround(
  placed: PlacedSite,
  { width, height }: Size,
  rings: number,
  directions: readonly Direction[],
): Generator<Box> {
  const { centre, site, lanePx, radius, isDetailed } = placed;
  const widest = Math.max(...site.arms.map((arm) => Math.max(arm.entryWidth, arm.exitWidth)));
  const nearest = isDetailed ? (widest + 1.4) * lanePx : radius + 2;
  for (let ring = 0; ring < rings; ring += 1) {
    const gap = nearest + ring * Math.max(RING_STEP_PX, lanePx);
    for (const [dx, dy] of directions) {
      const at = { x: centre.x + dx * (gap + width / 2), y: centre.y + dy * (gap + height / 2) };
      yield centreBox(at, { width, height });
    }
  }
}

/** Connects a label to its symbol if it had to be placed at a distance. */
const drawCallout = (
  context: CanvasRenderingContext2D,
  { centre, radius }: PlacedSite,
  { x, y, width, height }: Box,
  paint: Paint,
): void => {
  const corner = {
    x: Math.min(x + width, Math.max(x, centre.x)),
    y: Math.min(y + height, Math.max(y, centre.y)),
  };
  const length = distance(centre, corner);
  if (length < radius * 1.5 + RING_STEP_PX / 2) return;
  const rim = move(centre, move(corner, centre, -1), radius / length);
  context.strokeStyle = paint.text;
  context.lineWidth = 1;
  context.beginPath();
  context.moveTo(rim.x, rim.y);
  context.lineTo(corner.x, corner.y);
  context.stroke();
};
