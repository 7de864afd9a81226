/**
 * Does the work of a control room in Chromium, without a terminal, on cabinets in other network
 * namespaces. The district starts once. Each test but the last ones leaves it running its schedule,
 * without an order.
 */
import { describe } from 'vitest';
import { CHROMIUM_MISSING, findChromium } from '../../../tools/bench/browser.ts';
import { isSkipped, missingForHosts } from '../../network/prerequisites.ts';
import { ControlRoom } from './control-room/control-room.ts';
import { testEvidenceTasks } from './control-room/evidence-tasks.ts';
import { testOperatorFaults, testOperatorTasks } from './control-room/operator-tasks.ts';
import { testPermissions } from './control-room/permission-tasks.ts';
import { testTimingTasks } from './control-room/timing-tasks.ts';

const missing = [...missingForHosts, ...(findChromium() ? [] : [CHROMIUM_MISSING])];

describe.skipIf(isSkipped('the control room', missing))('a control room', () => {
  const room = new ControlRoom();
  describe('the operator', () => testOperatorTasks(room));
  describe('permissions', () => testPermissions(room));
  describe('the event logs', () => testEvidenceTasks(room));
  describe('timing and history', () => testTimingTasks(room));
  describe('last, with faults', () => testOperatorFaults(room));
});
