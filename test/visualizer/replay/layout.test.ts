/** Tests where the Cluster view places its nodes. */
import { expect, test } from 'vitest';
import { findRingCapacity, layOut } from '../../../visualizer/views/cluster/layout.ts';

const WIDTHS = [336, 366, 470, 559, 567, 900];
/** The number of nodes in each group. */
const PARTITIONS = [
  [1],
  [2],
  [3],
  [6],
  [7],
  [9],
  [50],
  [2, 1],
  [4, 2],
  [3, 3],
  [3, 2, 1],
  [5, 4],
  [7, 2],
  [48, 2],
  [2, 2, 2],
];

// At 1366 × 768, the drawing is 567 px wide, or 559 px beside a scroll bar.
test.each([
  [5, 1],
  [4, 2],
  [3, 3],
  [4, 1, 1],
  [3, 2, 1],
  [2, 2, 2],
])('groups of six nodes stand side by side on a laptop: %i, %i and the rest', (...sizes) => {
  const groups = sizes.map((size, group) => ({
    ring: Array.from({ length: size }, (_, k) => `${group}.${k}`),
    small: [],
  }));
  const { isStacked, height } = layOut(groups, 559);
  expect(isStacked).toBe(false);
  expect(height).toBeLessThan(400);
});

test.each(WIDTHS)('at %i px, every node is inside the drawing and overlaps no other', (width) => {
  for (const sizes of PARTITIONS) {
    const groups = sizes.map((size, group) => {
      const ids = Array.from({ length: size }, (_, k) => `${group}.${k}`);
      const capacity = findRingCapacity(width);
      return { ring: ids.slice(0, capacity), small: ids.slice(capacity) };
    });
    const { places, height } = layOut(groups, width);
    const boxes = [...places.values()];
    expect(boxes).toHaveLength(sizes.reduce((sum, size) => sum + size));
    const misplaced = boxes.filter(
      (a) =>
        Math.abs(a.x - width / 2) > (width - a.width) / 2 ||
        Math.abs(a.y - height / 2) > (height - a.height) / 2 ||
        boxes.some(
          (b) =>
            a !== b &&
            Math.abs(a.x - b.x) < (a.width + b.width) / 2 &&
            Math.abs(a.y - b.y) < (a.height + b.height) / 2,
        ),
    );
    expect(misplaced, `groups of ${sizes}`).toEqual([]);
  }
});
