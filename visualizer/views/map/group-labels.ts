/**
 * Writes the id of each signal group beside its arm, in the order of the lanes, with the shape of
 * its lamp. Ids stay off the street, where they would hide the queue.
 */
import { font } from '../../elements/paint.ts';
import type { Size, Vector } from '../../model/geometry.ts';
import { type Arm, listSignals, locateCrossingHead, pointOnArm } from './arm.ts';
import { move, reverse } from './curve.ts';
import { centreBox, type LabelSpace } from './label-space.ts';
import { drawText, TEXT_HEIGHT_PX } from './label-text.ts';
import { type Box, type PlacedSite, toPixel } from './projection.ts';
import { drawHead, type SignalStyle } from './signal-head.ts';

/** Minimum lane width at which the map has room for the ids. */
export const MIN_LABELLED_LANE_PX = 16;
const ROW_PX = TEXT_HEIGHT_PX + 1;
const HEAD_PX = 12;

export const drawGroupLabels = (
  context: CanvasRenderingContext2D,
  placed: PlacedSite,
  space: LabelSpace,
  style: SignalStyle,
): void => {
  const { paint } = style;
  context.font = font(11, 600);
  context.textAlign = 'left';
  const colourOf = (group: string) => (group === style.highlight ? paint.accent : paint.text);
  for (const arm of placed.site.arms) {
    arm.crossings.forEach((group, k) => {
      const size = { width: context.measureText(group).width, height: TEXT_HEIGHT_PX };
      const head = toPixel(placed, locateCrossingHead(arm, k));
      const away = k % 2 === 0 ? arm.side : reverse(arm.side);
      const box = space.claim(listSpots(move(head, away, placed.lanePx * 0.6), away, arm, size));
      if (box)
        drawText(
          context,
          group,
          { x: box.x, y: box.y + ROW_PX / 2 },
          { colour: colourOf(group), paint },
        );
    });
  }
  for (const arm of placed.site.arms) {
    const groups = [...new Set(listSignals(arm).map(({ group }) => group))];
    if (groups.length === 0) continue;
    if (arm.side.y < -0.5) groups.reverse();
    const textPx = Math.max(...groups.map((group) => context.measureText(group).width));
    const size = { width: HEAD_PX + 4 + textPx, height: groups.length * ROW_PX };
    const kerb = toPixel(placed, pointOnArm(arm, arm.stop, arm.entryWidth));
    const box = space.claim(listSpots(kerb, arm.side, arm, size));
    if (!box) continue;
    groups.forEach((group, k) => {
      const y = box.y + (k + 0.5) * ROW_PX;
      const head = { group, size: HEAD_PX, isPedestrian: false };
      drawHead(context, { x: box.x + HEAD_PX / 2, y }, head, style);
      drawText(context, group, { x: box.x + HEAD_PX + 4, y }, { colour: colourOf(group), paint });
    });
  }
};

/** Yields boxes beside a point of an arm, moving outwards along the arm and then away from it. */
function* listSpots(from: Vector, away: Vector, arm: Arm, size: Size): Generator<Box> {
  const halfExtent = ({ x, y }: Vector) =>
    (Math.abs(x) * size.width + Math.abs(y) * size.height) / 2;
  for (const gap of [5, 16, 30]) {
    for (let along = 0; along <= 90; along += 10) {
      yield centreBox(move(move(from, away, halfExtent(away) + gap), arm.out, along), size);
    }
  }
}
