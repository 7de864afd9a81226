/**
 * Turns what happens in a node into events of the cabinet's log: why greens ended, who called, which
 * plan is followed, what detectors saw. It is pure, and gets the facts of the node's bus; a saved
 * journal has most of them too.
 *
 * Lamps are told by `lamp-events.ts`, because the lamp driver knows what was lit, with or without a
 * node. A green's reason is known when the next one begins, and is dated back to the end.
 */
import type { Fact } from '../../../protocol/cluster/event.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { IntersectionNumbers } from '../../../protocol/district/numbers.ts';
import { isShared } from '../../../protocol/district/queries.ts';
import { ALARM_OFF, ALARM_ON } from '../event-codes.ts';
import type { CabinetEvent } from './cabinet-event.ts';
import { callEvents } from './call-events.ts';
import { detectorEvents } from './detector-events.ts';
import { greenEndEvents } from './green-end-events.ts';
import { planEvents } from './plan-events.ts';
import { preemptionEvents } from './preemption-events.ts';

/** The intersection whose log it is. */
export interface Recorded {
  readonly intersection: Intersection;
  readonly numbers: IntersectionNumbers;
  /** The number of a plan by its name in the replicated log. */
  readonly planNumber: (id: string) => number;
}

/** Tells the events of one kind. */
export interface EventTeller {
  /** A fact of the node, at this time. Events may be earlier than it. */
  readonly see: (fact: Fact, at: number) => CabinetEvent[];
  /** What is over by now although no fact says so. */
  readonly passed?: (now: number) => CabinetEvent[];
}

/** `node`: whose facts they are. At a shared intersection each node tells of its own groups. */
export const controllerEvents = (node: string, all: Recorded): Required<EventTeller> => {
  const recorded = isShared(all.intersection) ? ownPart(node, all) : all;
  const tellers: readonly EventTeller[] = [
    greenEndEvents(recorded),
    preemptionEvents(recorded),
    planEvents(recorded),
    callEvents(recorded),
    detectorEvents(recorded),
    alarmEvents(),
  ];
  return {
    see: (fact, at) => tellers.flatMap(({ see }) => see(fact, at)),
    passed: (now) => tellers.flatMap(({ passed }) => passed?.(now) ?? []),
  };
};

const ownPart = (node: string, { intersection, numbers, planNumber }: Recorded): Recorded => {
  const groups = intersection.groups.filter(({ id }) => intersection.nodes?.[id] === node);
  const own = (all: ReadonlyMap<string, number>) =>
    new Map([...all].filter(([group]) => groups.some(({ id }) => id === group)));
  const { groups: phases, calls, preemptions } = numbers;
  return {
    planNumber,
    intersection: { ...intersection, groups },
    numbers: {
      ...numbers,
      groups: own(phases),
      calls: own(calls),
      preemptions: own(preemptions),
    },
  };
};

/** The numbers of our alarms. */
const ALARMS = { lampDriver: 1, leader: 2 } as const;

/** What the node cannot reach: its lamp driver, or a leader of its cluster. */
const alarmEvents = (): EventTeller => {
  const standing = new Set<number>();
  const set = (parameter: number, isOn: boolean, at: number): CabinetEvent[] => {
    if (standing.has(parameter) === isOn) return [];
    if (isOn) standing.add(parameter);
    else standing.delete(parameter);
    return [{ at, code: isOn ? ALARM_ON : ALARM_OFF, parameter }];
  };
  return {
    see: ({ type }, at) => {
      if (type === 'lamps.lost') return set(ALARMS.lampDriver, true, at);
      if (type === 'lamps.ready') return set(ALARMS.lampDriver, false, at);
      if (type === 'election.lost') return set(ALARMS.leader, true, at);
      return type === 'election.elected' ? set(ALARMS.leader, false, at) : [];
    },
  };
};
