/** Builds the fields of an intersection in a district file, each derived value with its reason. */

import { roundToHundredths, sumOf } from '../../protocol/arithmetic.ts';
import { greenGroupsOf } from '../../protocol/district/queries.ts';
import { DEFAULT_MAX_WAIT_S } from '../../protocol/district/signal-rules.ts';
import { Commented } from './commented-json.ts';
import { buildFlashFields, chooseVehicleDisplays } from './flash-fields.ts';
import { type Crossing, formatApproachLane, type Layout, type VehicleGroup } from './layout.ts';
import type { Derived } from './method.ts';
import { chooseDisplays } from './national-flash.ts';
import { roundUp } from './quantities.ts';
import {
  type GroupTimes,
  type Inputs,
  RED_CLEARANCE_S_MAX,
  timeCrossing,
  timeVehicleGroup,
} from './signal-times.ts';

type Times = ReadonlyMap<string, GroupTimes>;

const toField = ({ seconds, formula }: Derived) => new Commented(seconds, formula);

export const buildIntersectionFields = (inputs: Inputs) => {
  const { site, layout, method } = inputs;
  const vehicles = layout.groups.map((one) => [one, timeVehicleGroup(one, inputs)] as const);
  const crossings = layout.crossings.map((one) => [one, timeCrossing(one, inputs)] as const);
  const times = new Map([...vehicles, ...crossings].map(([{ id }, own]) => [id, own]));
  const needsMatrix =
    method.hasMatrix ||
    vehicles.some(([, { redClearance }]) => redClearance.seconds >= RED_CLEARANCE_S_MAX);
  return {
    position: [0, 0],
    drivingSide: site.side,
    statutoryAmberS: method.statutoryAmberS,
    control: new Commented('actuated', 'Without working detectors, greens have fixed durations.'),
    groups: [
      ...vehicles.map(([group, own]) => describeVehicleGroup(group, own, inputs)),
      ...crossings.map(([crossing, own]) => describeCrossing(crossing, own, inputs)),
    ],
    conflicts: layout.conflicts.map(({ pair, reason }) => new Commented(pair, reason)),
    yields: new Commented(
      layout.yields,
      'The conflicts that may be green together, because the first group yields (--permissive).',
    ),
    opposing: new Commented(
      layout.opposing,
      'The yields to oncoming traffic. The lamp driver rejects a yellow trap for these pairs.',
    ),
    intergreensS: needsMatrix ? describeMatrix(times) : undefined,
    ...buildFlashFields(inputs),
    maxWaitS: toField(computeMaxWait(layout, times)),
    lanes: describeLanes(inputs),
    stages: layout.stages,
  };
};

const describeTimes = ({ minGreen, maxGreen, amber, redClearance }: GroupTimes) => ({
  minGreenS: toField(minGreen),
  maxGreenS: toField(maxGreen),
  amberS: toField(amber),
  redClearanceS: toField(redClearance),
});

const listMovements = ({ groups }: Layout) => groups.flatMap(({ movements }) => movements);

const describeVehicleGroup = (
  group: VehicleGroup,
  times: GroupTimes,
  { layout, method }: Inputs,
) => ({
  id: group.id,
  kind: 'vehicle',
  number: layout.groups.indexOf(group) + 1,
  ...describeTimes(times),
  redAmberS: method.redAmber && toField(method.redAmber),
  speedMps: roundToHundredths(Math.max(...group.movements.map(({ arm }) => arm.speedMps))),
  recall: group.isMain ? new Commented('minimum', 'Green returns to the main road.') : undefined,
  ...chooseVehicleDisplays(group, { layout, method }),
  movements: group.movements.map((movement) => {
    const { from, to, direction } = movement;
    return { link: listMovements(layout).indexOf(movement), from, to, direction };
  }),
});

const describeCrossing = (crossing: Crossing, times: GroupTimes, { layout, method }: Inputs) => {
  const index = layout.crossings.indexOf(crossing);
  const isYieldedTo = layout.yields.some(([, other]) => other === crossing.id);
  const { leadingInterval } = method;
  const place = `${crossing.arm.id}-walk`;
  return {
    id: crossing.id,
    kind: 'pedestrian',
    number: layout.groups.length + index + 1,
    head: method.pedestrianHead,
    crossingLengthM: roundToHundredths(crossing.arm.widthM),
    ...describeTimes(times),
    leadingIntervalS: isYieldedTo && leadingInterval ? toField(leadingInterval) : undefined,
    onCall: new Commented(true, 'Served when its push button is pressed.'),
    callNumber: index + 1,
    ...chooseDisplays(method.flash, 'crossing'),
    movements: [{ link: listMovements(layout).length + index, from: place, to: place }],
  };
};

const describeMatrix = (times: Times) =>
  new Commented(
    Object.fromEntries(
      [...times]
        .filter(([, { intergreens }]) => intergreens.size > 0)
        .map(([ending, { intergreens }]) => [
          ending,
          Object.fromEntries([...intergreens].map(([starting, one]) => [starting, toField(one)])),
        ]),
    ),
    'From the end of the green of the outer group to the start of the green of the inner group.',
  );

const describeLanes = ({ site }: Inputs) =>
  new Commented(
    site.arms
      .flatMap((arm) => arm.lanes.map((_, lane) => ({ arm, id: formatApproachLane(arm, lane) })))
      .map(({ arm, id }, k) => ({
        id,
        speedMps: roundToHundredths(arm.speedMps),
        approach: arm.id,
        number: 2 * k + 1,
        advanceNumber: 2 * k + 2,
      })),
    'Lanes count from the kerb. The numbers are the channels of the stop-line and advance loops.',
  );

/** The waiting limit must cover a cycle in which every stage runs to its maximum. */
const computeMaxWait = ({ stages }: Layout, times: Times): Derived => {
  const stagesS = stages.map((stage) => {
    const lit = greenGroupsOf(stage).flatMap((id) => times.get(id) ?? []);
    const spansS = lit.map(
      ({ maxGreen, intergreens }) =>
        maxGreen.seconds + Math.max(0, ...[...intergreens.values()].map(({ seconds }) => seconds)),
    );
    return roundUp(Math.max(...spansS));
  });
  const cycleS = sumOf(stagesS);
  return {
    seconds: Math.max(DEFAULT_MAX_WAIT_S, cycleS),
    formula: `longest cycle (maximum green + intergreen of each stage) = ${stagesS.join(' + ')} = ${cycleS} s, at least ${DEFAULT_MAX_WAIT_S} s`,
  };
};
