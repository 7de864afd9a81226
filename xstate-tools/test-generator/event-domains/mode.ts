/** Test generator inputs for `mode`: adaptive control, and one set of conditions for each way out. */
import type { Conditions } from '../../../machines/signals/signal-control/mode-conditions.ts';
import type { EventDomain } from '../event-domain.ts';

const adaptive: Conditions = {
  control: 'adaptive',
  lampControl: 'running',
  orderedLamps: 'none',
  hasFixedOrder: false,
  call: 'none',
  isCallServed: false,
  detection: 'good',
  hasMispredicted: false,
  hasProgram: true,
  hasPlan: true,
  isSynced: true,
  keepsTimetable: false,
  keepsActuation: false,
};

const changes: readonly Partial<Conditions>[] = [
  {},
  ...(['shared', 'fixed', 'actuated', 'coordinated'] as const).map((control) => ({ control })),
  ...(['waiting', 'lost', 'rejected', 'starting', 'released'] as const).map((lampControl) => ({
    lampControl,
  })),
  ...(['lost', 'external', 'noDetections', 'lowDetectionRate'] as const).map((detection) => ({
    detection,
  })),
  ...(['manual', 'preemption'] as const).flatMap((call) => [
    { call },
    { call, isCallServed: true },
  ]),
  { orderedLamps: 'amber' },
  { orderedLamps: 'dark' },
  { hasFixedOrder: true },
  { hasMispredicted: true },
  { control: 'coordinated', hasPlan: false },
  { control: 'coordinated', isSynced: false },
  { control: 'coordinated', runsFree: true },
  { detection: 'absent', runsFree: true },
  { needsCycle: true },
  { needsCycle: true, isSynced: false },
  { detection: 'absent', keepsTimetable: true },
  { detection: 'absent', isSynced: false },
  { detection: 'absent', hasPlan: false },
];

export const mode: EventDomain = {
  starts: { 'a node': {} },
  leaves: ['phases.assessed'],
  events: changes.map((changed) => ({ type: 'phases.assessed', ...adaptive, ...changed })),
};
