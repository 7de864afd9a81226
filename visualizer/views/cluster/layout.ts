/**
 * Places the nodes of the cluster drawing. Each group of nodes that can reach each other has an area
 * of its own, with its nodes on a ring. In a large cluster only the voters are on the ring, and the
 * learners are small boxes below it.
 */
import { sumOf } from '../../../protocol/arithmetic.ts';
import type { Vector } from '../../model/geometry.ts';

export interface Box extends Vector {
  readonly width: number;
  readonly height: number;
}

/** A node's box. `x` and `y` are its centre. */
export interface Place extends Box {
  readonly isSmall: boolean;
}

export interface GroupPlan {
  readonly ring: readonly string[];
  readonly small: readonly string[];
}

interface Area extends Box {
  /** The top of the caption above the small boxes. */
  readonly captionY: number;
}

export interface Layout {
  readonly height: number;
  readonly places: ReadonlyMap<string, Place>;
  /** The area of each group. `x` and `y` are its top left corner. */
  readonly areas: readonly Area[];
  readonly isStacked: boolean;
}

const CARD = { width: 112, height: 56 };
const SMALL = { width: 46, height: 20, gap: 4 };
/** The distance between two groups, which holds the line that separates them. */
export const GAP_PX = 28;
const PADDING_PX = 8;
/** The height of the tag that a replay puts above a node. */
export const TAG_PX = 14;
/** Leaves room for a group's heading, and for the tag above the top node. */
const HEADING_PX = 42;
const RING_HEIGHT_PX = 310;
/** Three nodes need less, which leaves room for their table. */
const TRIANGLE_HEIGHT_PX = 240;
const STACKED_TRIANGLE_PX = 160;
/** The ring is lower if small boxes and their caption follow. */
const CAPTION_PX = 28;

/** Returns the narrowest area that leaves room for arrows between the nodes of a ring. */
const findRoomyWidth = ({ ring: { length } }: GroupPlan): number => {
  const columns = length <= 2 ? 1 : length <= 4 ? 2.6 : length <= 7 ? 3 : 4;
  return columns * CARD.width + 2 * PADDING_PX + (length <= 2 ? 30 : 0);
};

/** Returns the narrowest area in which the cards do not overlap. */
const findTightWidth = ({ ring: { length } }: GroupPlan): number =>
  (length <= 2 ? CARD.width : 2 * CARD.width + 4) + 2 * PADDING_PX;

/** Returns how many nodes a ring can hold at this width. */
export const findRingCapacity = (width: number): number => (width >= 470 ? 9 : 7);

export const layOut = (groups: readonly GroupPlan[], width: number): Layout => {
  const room = width - GAP_PX * (groups.length - 1);
  // Short arrows are better than a group below the edge of the view.
  const roomy = groups.map(findRoomyWidth);
  const minimums = sumOf(roomy) <= room ? roomy : groups.map(findTightWidth);
  const total = sumOf(minimums);
  const isStacked = total > room;
  const count = sumOf(groups.map(({ ring, small }) => ring.length + small.length));
  const fullHeight = count <= 3 ? TRIANGLE_HEIGHT_PX : RING_HEIGHT_PX;
  const places = new Map<string, Place>();
  const areas: Area[] = [];
  for (const [k, group] of groups.entries()) {
    const previous = areas.at(-1);
    const x = previous && !isStacked ? previous.x + previous.width + GAP_PX : 0;
    const y = previous && isStacked ? previous.y + previous.height + GAP_PX : 0;
    const areaWidth = isStacked ? width : (room * (minimums[k] ?? 0)) / total;
    const isFlat = isStacked && groups.length > 1 && group.ring.length <= 2;
    const captionPx = group.small.length > 0 ? CAPTION_PX : 0;
    const isLow = isStacked && groups.length > 1 && group.ring.length === 3;
    const ringHeight = isFlat ? CARD.height : isLow ? STACKED_TRIANGLE_PX : fullHeight - captionPx;
    const ring = {
      x,
      y: y + HEADING_PX,
      width: areaWidth,
      height: group.ring.length > 0 ? ringHeight : 0,
    };
    const round = placeOnRing(group.ring, ring);
    const cards = hasOverlap(round) ? placeInColumns(group.ring, ring) : round;
    for (const [node, place] of cards) places.set(node, place);
    const bottoms = [...cards.values()].map((card) => card.y + CARD.height / 2);
    const captionY = Math.max(ring.y + ring.height, ...bottoms) + PADDING_PX;
    const rowsY = captionY + captionPx;
    const rowsHeight = placeInRows(group.small, { ...ring, y: rowsY }, places);
    areas.push({ x, y, width: areaWidth, height: rowsY + rowsHeight - y, captionY });
  }
  const height = Math.max(0, ...areas.map((area) => area.y + area.height));
  return {
    height,
    places,
    areas: isStacked ? areas : areas.map((area) => ({ ...area, height })),
    isStacked,
  };
};

type Places = Map<string, Place>;

const hasOverlap = (places: Places): boolean =>
  [...places.values()].some((a, k, all) =>
    all
      .slice(k + 1)
      .some(
        (b) => Math.abs(a.x - b.x) < CARD.width + 4 && Math.abs(a.y - b.y) < CARD.height + TAG_PX,
      ),
  );

/** For a ring that does not fit: the first node at the top, and the others down the two sides. */
const placeInColumns = (nodes: readonly string[], area: Box): Places => {
  const rightCount = Math.ceil((nodes.length - 1) / 2);
  const offsetX = (area.width - CARD.width) / 2 - PADDING_PX;
  return new Map(
    nodes.map((node, k) => {
      const [side, row] = k <= rightCount ? [Math.sign(k), k] : [-1, nodes.length - k];
      const y = area.y + CARD.height / 2 + row * (CARD.height + 2 * TAG_PX);
      return [node, { ...CARD, x: area.x + area.width / 2 + side * offsetX, y, isSmall: false }];
    }),
  );
};

const placeOnRing = (nodes: readonly string[], area: Box): Places => {
  const places: Places = new Map();
  const isFlat = area.height <= CARD.height;
  const points = nodes.map((_, k) => {
    const angle = (2 * Math.PI * k) / nodes.length - (isFlat ? Math.PI / 2 : 0);
    return { x: Math.sin(angle), y: -Math.cos(angle) };
  });
  // Stretch the ring until its outermost nodes touch the edges of the area.
  const stretch = (axis: 'x' | 'y', value: number, length: number) => {
    const values = points.map((point) => point[axis]);
    const [low, high] = [Math.min(...values), Math.max(...values)];
    return high - low < 1e-6 ? 0 : ((value - low) / (high - low) - 0.5) * length;
  };
  const spanX = Math.min(area.width - CARD.width - 2 * PADDING_PX, 1.6 * RING_HEIGHT_PX);
  for (const [k, node] of nodes.entries()) {
    const { x = 0, y = 0 } = points[k] ?? {};
    places.set(node, {
      ...CARD,
      x: area.x + area.width / 2 + stretch('x', x, spanX),
      y: area.y + area.height / 2 + stretch('y', y, area.height - CARD.height),
      isSmall: false,
    });
  }
  return places;
};

/** Returns the height of the rows. */
const placeInRows = (nodes: readonly string[], area: Box, places: Places): number => {
  const { width, height, gap } = SMALL;
  const columns = Math.max(1, Math.floor((area.width - 2 * PADDING_PX + gap) / (width + gap)));
  const left = area.x + (area.width - (Math.min(columns, nodes.length) - 1) * (width + gap)) / 2;
  for (const [k, node] of nodes.entries()) {
    const x = left + (k % columns) * (width + gap);
    const y = area.y + gap + height / 2 + Math.floor(k / columns) * (height + gap);
    places.set(node, { x, y, width, height, isSmall: true });
  }
  return nodes.length === 0 ? 0 : Math.ceil(nodes.length / columns) * (height + gap) + 2 * gap;
};

/** Returns the point at which the line from the centre of `box` to `target` leaves the box. */
export const leaveBox = (box: Box, target: Vector, marginPx: number): Vector => {
  const [dx, dy] = [target.x - box.x, target.y - box.y];
  const share = Math.min(
    (box.width / 2 + marginPx) / Math.abs(dx),
    (box.height / 2 + marginPx) / Math.abs(dy),
  );
  return { x: box.x + dx * share, y: box.y + dy * share };
};
