/**
 * A node's local events are converted to controller log events for phase terminations, calls,
 * plans, vehicle detectors and alarms.
 */
import { expect, test } from 'vitest';
import { createControllerEvents } from '../../../../formats/event-log/recording/controller-events.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import type { Fact } from '../../../../protocol/district/events/event.ts';
import { createAdoptCommand } from '../../../../protocol/district/log/free-plans.ts';
import { createPlanNumberLookup, numbersOf } from '../../../../protocol/district/numbers.ts';
import type { Plan } from '../../../../protocol/district/plan.ts';
import { sharedCrossing } from '../../../cabinet/crossing.ts';

const times = { minGreenS: 6, maxGreenS: 30, amberS: 3, redClearanceS: 1 };
const x1: Intersection = {
  id: 'x1',
  node: 'n1',
  position: [0, 0],
  groups: [
    { id: 'NS', kind: 'vehicle', ...times },
    { id: 'EW', kind: 'vehicle', ...times },
    { id: 'walk', kind: 'pedestrian', ...times },
  ],
  conflicts: [['NS', 'EW']],
  yields: [],
  stages: [
    { id: 'ns', green: ['NS', 'walk'] },
    { id: 'ew', green: ['EW'] },
  ],
};

type Step = readonly [atS: number, fact: Fact];

/**
 * Returns the log events that a node produces for the steps, as `time code:parameter` with times in
 * seconds.
 */
const eventsOf = (
  steps: readonly Step[],
  { intersection = x1, node = 'n1', awaitsCallStart = false } = {},
): string[] => {
  const numbers = numbersOf({ intersections: [intersection], plans: [{ ...plan, id: 'day' }] });
  const own = numbers.intersections.get(intersection.id);
  if (!own) throw new Error('the intersection is not numbered');
  const recorded = { intersection, numbers: own, planNumber: createPlanNumberLookup(numbers) };
  const { handle, collectDue } = createControllerEvents(node, { ...recorded, awaitsCallStart });
  return steps
    .flatMap(([atS, fact]) => [...collectDue(atS * 1000), ...handle(fact, atS * 1000)])
    .map(({ at, code, parameter }) => `${at / 1000} ${code}:${parameter}`);
};

const plan: Plan = {
  id: 'day.t3.1',
  cycleS: 300,
  intersections: [
    {
      id: 'x1',
      offsetS: 12.4,
      splits: [
        { stage: 'ns', splitS: 180 },
        { stage: 'ew', splitS: 120 },
      ],
    },
  ],
};

/** The events of free operation: its pattern, and a cycle length, offset and splits of 0. */
const free = (atS: number): string[] =>
  ['131:254', '132:0', '133:0', '136:0', '135:0', '134:0'].map((event) => `${atS} ${event}`);

const green = (group: string): Fact => ({
  type: 'lamps.shown',
  lamps: { NS: 'red', EW: 'red', walk: 'red', [group]: 'green' },
});
const red = green('nobody');
const changed = (rest: Partial<Extract<Fact, { type: 'phases.changed' }>>): Fact => ({
  type: 'phases.changed',
  stage: 'ns',
  mode: 'actuated',
  greenS: 5,
  ...rest,
});
const committed = (command: Extract<Fact, { type: 'replica.committed' }>['command']): Fact => ({
  type: 'replica.committed',
  index: 1,
  term: 1,
  command,
});

const terminated = (group: string, reason: 'gapOut' | 'maxOut'): Fact => ({
  type: 'phases.terminated',
  intersection: 'x1',
  terminations: [{ group, reason }],
});

test('each green is logged once with its own reason, reported before or after its end', () => {
  const steps: Step[] = [
    [1, { type: 'lamps.shown', lamps: { NS: 'green', EW: 'green', walk: 'green' } }],
    [19, terminated('NS', 'maxOut')],
    [20, red],
    [21, terminated('EW', 'gapOut')],
    [21, terminated('walk', 'gapOut')],
    [24, changed({ endedBy: 'maxOut' })],
  ];
  expect(eventsOf(steps)).toEqual(['20 5:1', '20 4:2', ...free(24)]);
});

test('a green that the lamp driver ends without the node has no termination event', () => {
  const terminations = [{ group: 'NS', reason: 'gapOut' as const, rule: 'gap' }];
  const steps: Step[] = [
    [1, green('NS')],
    [19, { type: 'phases.terminated', intersection: 'x1', terminations }],
    [20, red],
    [24, green('EW')],
    [54, red],
    [58, changed({ mode: 'actuated' })],
  ];
  expect(eventsOf(steps)).toEqual(['20 4:1', ...free(58)]);
});

test('in a journal of an earlier release, the next stage gives the reason of a green', () => {
  const steps: Step[] = [
    [0, changed({ mode: 'actuated' })],
    [1, green('NS')],
    [20, red],
    [24, changed({ stage: 'ew', endedBy: 'gapOut' })],
    [24, green('EW')],
    [54, red],
    [58, changed({ endedBy: 'maxOut' })],
    [58, green('NS')],
    [70, red],
    [74, changed({ stage: 'ew' })],
  ];
  expect(eventsOf(steps)).toEqual([...free(0), '20 4:1', '54 5:2', '70 6:1']);
});

test('a plan is logged once, with its cycle, offset and splits, when it takes effect', () => {
  const steps: Step[] = [
    [0, committed({ kind: 'plan.adopt', plan })],
    [5, changed({ mode: 'coordinated', plan: plan.id })],
    [40, changed({ mode: 'coordinated', plan: plan.id })],
    [80, changed({ mode: 'free' })],
  ];
  expect(eventsOf(steps)).toEqual([
    '5 131:1',
    '5 132:255',
    '5 156:45',
    '5 133:12',
    '5 136:180',
    '5 135:120',
    '5 134:180',
    ...free(80).toSpliced(2, 0, '80 156:0'),
  ]);
});

test('a free plan has no cycle, even if its splits run as fixed times', () => {
  const intersections = plan.intersections.map((one) => ({ ...one, free: true }));
  const steps: Step[] = [
    [0, committed(createAdoptCommand({ ...plan, intersections }))],
    [5, changed({ mode: 'free', plan: plan.id })],
  ];
  expect(eventsOf(steps)).toEqual(free(5));
});

test('the permissive green of a turn adds neither a termination nor a split to its arrow', () => {
  const stages = [
    { id: 'ns', green: ['NS'] },
    { id: 'ew', green: ['EW'], permissive: ['NS'] },
  ];
  const steps: Step[] = [
    [0, committed({ kind: 'plan.adopt', plan })],
    [1, { type: 'lamps.shown', lamps: { NS: 'greenPermissive', EW: 'green' } }],
    [19, terminated('NS', 'maxOut')],
    [20, red],
    [24, changed({ mode: 'coordinated', plan: plan.id })],
  ];
  const events = eventsOf(steps, { intersection: { ...x1, stages } });
  expect(events.filter((event) => / ([456]|134):/.test(event))).toEqual(['20 6:2', '24 134:180']);
});

test('a preemption logs its call, entry, dwell and exit', () => {
  const call = { id: 'fire', intersection: 'x1', group: 'EW', forS: 60 };
  const steps: Step[] = [
    [0, green('NS')],
    [10, committed({ kind: 'preempt.call', ...call })],
    [12, red],
    [16, changed({ stage: 'ew', mode: 'preempted', call: 'fire' })],
    [30, committed({ kind: 'preempt.clear', id: 'fire' })],
    [40, changed({})],
  ];
  expect(eventsOf(steps)).toEqual([
    '10 102:2',
    '12 6:1',
    '12 105:2',
    '16 107:2',
    '30 104:2',
    '40 111:2',
    ...free(40),
  ]);
});

test('a call that is committed together with its cancellation is not logged', () => {
  const call = { id: 'fire', intersection: 'x1', group: 'EW', forS: 60 };
  const steps: Step[] = [
    [10, committed({ kind: 'preempt.call', ...call })],
    [10.01, committed({ kind: 'preempt.clear', id: 'fire' })],
    [20, committed({ kind: 'priority.call', ...call, id: 'bus', forS: 5 })],
    [40, red],
  ];
  expect(eventsOf(steps)).toEqual(['20 112:2', '25 115:2']);
});

test.each([
  ['priority.call', ['21 112:2', '24 115:2']],
  ['preempt.call', ['21 102:2', '24 104:2']],
] as const)('a node that catches up logs only the remainder of a %s', (kind, remainder) => {
  const command = { kind, id: 'c', intersection: 'x1', group: 'EW', forS: 10 };
  const log = (...agesMs: number[]) => {
    const starts = agesMs.map((ageMs): Step => [21, { type: 'calls.started', command, ageMs }]);
    return eventsOf([[20, committed(command)], ...starts, [40, red]], { awaitsCallStart: true });
  };
  expect(log()).toEqual([]);
  expect(log(10_000)).toEqual([]);
  expect(log(7_000)).toEqual(remainder);
});

test('waiting vehicles log phase calls, and button presses log pedestrian calls', () => {
  const waiting = (...groups: string[]): Fact => ({
    type: 'arrivals.expected',
    sensing: 'loops',
    stepS: 1,
    flows: [],
    inside: 0,
    stuck: [],
    barred: [],
    overdue: [],
    lanes: groups.map((group) => ({
      lane: group,
      vehicles: [{ groups: [group], etaS: 0, waitedS: 1 }],
    })),
  });
  const steps: Step[] = [
    [0, green('NS')],
    [1, waiting('NS', 'EW')],
    [2, waiting('NS', 'EW')],
    [3, { type: 'lamps.input', input: 'call', group: 'walk', active: true }],
    [9, green('EW')],
  ];
  expect(eventsOf(steps)).toEqual(['1 43:2', '3 90:3', '3 45:3', '9 44:2']);
});

test('detector events are logged only for the edges that a sensor reports', () => {
  const loop = (place: 'stopLine' | 'advance') => ({
    kind: 'loop' as const,
    loop: `${place} 1`,
    place,
    distanceM: 2,
    lanes: ['n'],
    groups: ['NS'],
    passed: 1,
    occupancy: 0.4,
    gapS: 0,
  });
  const read = { type: 'sensors.read' as const, sensing: 'loops' as const, stepS: 1 };
  const readings = [loop('stopLine'), loop('advance')];
  const edges = [
    { loop: 'advance 1', isOn: true, agoS: 0.7 },
    { loop: 'advance 1', isOn: false, agoS: 0.3 },
  ];
  const steps: Step[] = [
    [10, { ...read, readings }],
    [11, { ...read, readings, edges }],
    [50, { type: 'sensors.failed', sensor: 'stopLine 1', fault: 'maxPresence', groups: ['NS'] }],
    [60, { type: 'sensors.restored', sensor: 'stopLine 1' }],
  ];
  expect(eventsOf(steps)).toEqual(['10.3 82:2', '10.7 81:2', '50 87:1', '60 83:1']);
});

test('a node at a shared intersection logs only its own signal groups', () => {
  const intersection = sharedCrossing();
  const groups = Object.keys(intersection.nodes ?? {});
  const lamps = (lamp: 'green' | 'red'): Fact => ({
    type: 'lamps.shown',
    lamps: Object.fromEntries(groups.map((group) => [group, lamp])),
  });
  const nodes = [...new Set(Object.values(intersection.nodes ?? {}))];
  const eventsByNode = nodes.map((node) =>
    eventsOf(
      [
        [0, lamps('green')],
        [9, lamps('red')],
      ],
      { intersection, node },
    ),
  );
  const vehicles = intersection.groups.filter(({ kind }) => kind !== 'pedestrian');
  expect(eventsByNode.every((events) => events.length > 0)).toBe(true);
  expect(eventsByNode.flat().length).toBe(vehicles.length);
});

test('a lost lamp driver and a lost leader are logged as alarms until they recover', () => {
  const steps: Step[] = [
    [0, { type: 'lamps.ready' }],
    [5, { type: 'lamps.lost', reason: 'gone' }],
    [6, { type: 'lamps.lost', reason: 'gone' }],
    [9, { type: 'lamps.ready' }],
    [20, { type: 'election.lost', term: 1, reason: 'silent' }],
    [21, { type: 'election.elected', leader: 'n2', term: 2 }],
  ];
  expect(eventsOf(steps)).toEqual(['5 200:1', '9 201:1', '20 200:2', '21 201:2']);
});

test('silent sensors leave one gap, from their last reading to their next', () => {
  const read: Fact = { type: 'sensors.read', sensing: 'loops', stepS: 1, readings: [] };
  const lost: Fact = { type: 'arrivals.lost', reason: 'r' };
  const steps: Step[] = [
    [1, read],
    [2, read],
    [5.5, lost],
    [9, lost],
    [60, read],
    [61, read],
  ];
  expect(eventsOf(steps)).toEqual(['2 200:254', '60 201:254']);
});
