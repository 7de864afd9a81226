/** `greenwave plan` says where the control mode takes precedence over the plan. */
import { expect, test } from 'vitest';
import { formatPlanResult } from '../../../cli/output/plan-text.ts';
import { listUncoordinated } from '../../../protocol/district/schedule-status.ts';
import { crossroads } from '../../machines/signals/signal-control/two-stage-intersection.ts';

test('intersections that are not coordinated are listed by control mode', () => {
  const { control: _, ...base } = crossroads;
  const uncoordinated = listUncoordinated([
    { ...base, id: 'x1' },
    { ...base, id: 'x2', control: 'coordinated' },
    { ...base, id: 'x3', control: 'fixed' },
    { ...base, id: 'x4', control: 'adaptive' },
  ]);
  const result = { plan: 'rush', index: 5, term: 1, commitMs: 9, nodes: [], uncoordinated };
  const lines = formatPlanResult(result).split('\n');
  expect(lines.filter((line) => line.includes('control'))).toEqual([
    'x1, x4: adaptive control follows the plan only without working sensors, or under `order fixed`.',
    'x3: fixed control ignores the plan.',
  ]);
});
