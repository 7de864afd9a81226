/** Test generator inputs for `command`: two targets, and obstacles that do and do not need a person. */
import type { Observation } from '../../../machines/district/operator/command.ts';
import type { Obstacle } from '../../../protocol/district/status/obstacle.ts';
import type { EventDomain } from '../event-domain.ts';

const obstacleOf = (kind: Obstacle['kind'], needsPerson: boolean): Obstacle => ({
  kind,
  cause: 'cause',
  remedy: 'remedy',
  needsPerson,
});

const observe = (targets: Record<string, Observation>) => ({ type: 'targets.observed', targets });
const blockedBy = (kind: Obstacle['kind'], needsPerson: boolean) =>
  observe({ x1: { status: 'waiting', obstacle: obstacleOf(kind, needsPerson) } });

const PREPARED = { type: 'prepare.succeeded', targets: ['x1', 'x2'], limitMs: 60_000 };
const COMMITTED = [{ type: 'join.succeeded' }, PREPARED, { type: 'send.succeeded' }];

/** An obstacle is observed twice, `ms` apart. */
const lasting = (event: ReturnType<typeof observe>, ms: number) => [
  ...COMMITTED,
  event,
  { type: 'stall' as const, ms },
  event,
];

export const command: EventDomain = {
  starts: { 'a command': {} },
  leaves: ['prepare.succeeded', 'command.failed', 'district.observed', 'targets.observed'],
  events: [
    PREPARED,
    { ...PREPARED, targets: [] },
    { type: 'command.failed', isUnknown: false },
    { type: 'command.failed', isUnknown: true },
    { type: 'district.observed' },
    { type: 'district.observed', obstacle: obstacleOf('noMajority', false) },
    observe({ x1: { status: 'done' } }),
    observe({ x2: { status: 'done' } }),
    observe({ x2: { status: 'failed' } }),
    blockedBy('latched', true),
  ],
  cases: [
    lasting(blockedBy('latched', true), 2_999),
    lasting(blockedBy('latched', true), 3_000),
    lasting(blockedBy('startUp', true), 3_000),
    lasting(blockedBy('startUp', true), 10_000),
    lasting(blockedBy('preemption', false), 10_000),
  ],
};
