/** The intersection of the start-up and roster models. The node `b` serves it by default. */
import type { Intersection } from '../../../protocol/district/district.ts';

const groups = ['west', 'north'];
export const crossing: Intersection = {
  id: 'x',
  node: 'b',
  position: [0, 0],
  groups: groups.map((id) => ({
    id,
    kind: 'vehicle',
    minGreenS: 5,
    maxGreenS: 30,
    amberS: 3,
    redClearanceS: 1,
  })),
  conflicts: [['west', 'north']],
  yields: [],
  stages: groups.map((id) => ({ id, green: [id] })),
};
