/**
 * The intersections of the bounded timing check. Between them they have every kind of lamp change,
 * both sides of the road, and stated and unstated rules. Their times are short, to keep runs short.
 */
import type { Group, Intersection } from '../../protocol/district/district.ts';

export interface Site {
  readonly name: string;
  readonly intersection: Intersection;
  /** The pairs [turn, oncoming] on the street, whether or not the file states them. */
  readonly opposing: [string, string][];
  /** The targets of a call, a preemption and a manual order. */
  readonly called: string;
  readonly preempted: string;
  readonly heldStage: string;
}

const createGroup = (id: string, fields: Partial<Group> = {}): Group => ({
  id,
  kind: 'vehicle',
  minGreenS: 3,
  maxGreenS: 6,
  amberS: 2,
  redClearanceS: 1,
  ...fields,
});

const COMMON = {
  id: 'x',
  node: 'n1',
  position: [0, 0],
  yields: [],
} satisfies Partial<Intersection>;
const FLASH_SEQUENCE = { entryRedS: 2, exitAmberS: 3, exitRedS: 3 };
const WALK = { kind: 'pedestrian', onCall: true, flash: 'dark' } as const;

/** Red-amber, a push button, and dark instead of flash, as in the United Kingdom. */
const crossing: Site = {
  name: 'crossing',
  intersection: {
    ...COMMON,
    groups: [createGroup('road', { redAmberS: 1, flash: 'dark' }), createGroup('walk', WALK)],
    conflicts: [['road', 'walk']],
    stages: [
      { id: 'road', green: ['road'] },
      { id: 'walk', green: ['walk'] },
    ],
    flashSequence: { ...FLASH_SEQUENCE, startUpFlashS: 1 },
  },
  opposing: [],
  called: 'walk',
  preempted: 'road',
  heldStage: 'walk',
};

/**
 * One lane for both directions, with an intergreen matrix, a flashing green and green intervals.
 */
const shuttle: Site = {
  name: 'shuttle',
  intersection: {
    ...COMMON,
    groups: [
      createGroup('up', { redAmberS: 1, flash: 'red' }),
      createGroup('down', { flashingGreenS: 2, flash: 'red' }),
    ],
    conflicts: [['up', 'down']],
    intergreensS: { up: { down: 4 }, down: { up: 5 } },
    stages: [
      { id: 'up', green: ['up'] },
      { id: 'down', green: ['down'] },
    ],
    programs: [
      {
        id: '0',
        offsetS: 6,
        steps: [
          { stage: 'up', greenS: 5 },
          { stage: 'down', greenS: 6 },
        ],
        timetable: {
          cycleS: 20,
          greens: { up: [{ fromS: 0, untilS: 5 }], down: [{ fromS: 9, untilS: 15 }] },
        },
      },
    ],
    flashSequence: FLASH_SEQUENCE,
  },
  opposing: [],
  called: 'down',
  preempted: 'up',
  heldStage: 'down',
};

/** Left-hand traffic with a permissive right turn, in a file that states no optional rule. */
const tJunction: Site = {
  name: 'T-junction',
  intersection: {
    ...COMMON,
    groups: [
      createGroup('west', {
        movements: [
          { link: 0, from: 'W', to: 'E', direction: 's' },
          { link: 1, from: 'W', to: 'S', direction: 'r' },
        ],
      }),
      createGroup('east', {
        minGreenS: 4,
        movements: [{ link: 2, from: 'E', to: 'W', direction: 's' }],
      }),
      createGroup('side', { movements: [{ link: 3, from: 'S', to: 'E', direction: 'r' }] }),
    ],
    conflicts: [
      ['west', 'side'],
      ['east', 'side'],
    ],
    yields: [['west', 'east']],
    stages: [
      { id: 'main', green: ['east'], permissive: ['west'] },
      { id: 'side', green: ['side'] },
      { id: 'east', green: ['east'] },
    ],
  },
  opposing: [['west', 'east']],
  called: 'side',
  preempted: 'west',
  heldStage: 'east',
};

const CROSSROADS_TURNS: Site['opposing'] = [
  ['west-left', 'east'],
  ['east-left', 'west'],
  ['north', 'south'],
  ['south', 'north'],
];

/**
 * Protected-permitted turns with and without a flashing yellow arrow, side roads that yield to each
 * other, and flashing amber on the main road, as in the United States.
 */
const crossroads: Site = {
  name: 'crossroads',
  intersection: {
    ...COMMON,
    groups: [
      createGroup('west', {
        flash: 'amber',
        faultDisplay: 'red',
        movements: [{ link: 0, from: 'W_0', to: 'E_0', direction: 's' }],
      }),
      createGroup('west-left', {
        movements: [{ link: 1, from: 'W_1', to: 'N_0', direction: 'l' }],
      }),
      createGroup('east', { flash: 'amber', faultDisplay: 'red', minGreenS: 4 }),
      createGroup('east-left', { head: 'flashingYellowArrow' }),
      createGroup('north'),
      createGroup('south'),
    ],
    conflicts: ['west', 'west-left', 'east', 'east-left'].flatMap((id): Site['opposing'] => [
      [id, 'north'],
      [id, 'south'],
    ]),
    yields: CROSSROADS_TURNS,
    opposing: CROSSROADS_TURNS,
    stages: [
      { id: 'turns', green: ['west-left', 'east-left'] },
      { id: 'main', green: ['west', 'east'], permissive: ['west-left', 'east-left'] },
      { id: 'side', green: [], permissive: ['north', 'south'] },
    ],
    flashSequence: FLASH_SEQUENCE,
  },
  opposing: CROSSROADS_TURNS,
  called: 'west-left',
  preempted: 'north',
  heldStage: 'side',
};

export const SITES = { crossing, shuttle, tJunction, crossroads };
