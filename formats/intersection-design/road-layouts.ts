/** The layouts on a single road: a pedestrian crossing and a one-lane shuttle. */
import {
  formatApproachLane,
  formatExitLane,
  type Layout,
  type Movement,
  type VehicleGroup,
} from './layout.ts';
import type { Arm, Site } from './site.ts';

const listThroughMovements = (
  arm: Arm,
  lengthM: number,
  nameExit: (lane: number) => string,
): Movement[] =>
  arm.lanes.map((_, lane) => ({
    arm,
    from: formatApproachLane(arm, lane),
    to: nameExit(lane),
    direction: 's',
    lengthM,
    radiusM: Number.POSITIVE_INFINITY,
  }));

/** Both directions always show the same signal, so they are one signal group. */
export const layOutCrossing = ({ arms, crossingWidthM }: Site): Layout => {
  const movements = arms.flatMap((arm, k) =>
    listThroughMovements(arm, arm.setbackM + crossingWidthM, (lane) =>
      formatExitLane(arms[1 - k] ?? arm, lane),
    ),
  );
  return {
    groups: [{ id: 'road', movements, isMain: true }],
    crossings: arms.slice(0, 1).map((arm) => ({ id: 'walk', arm })),
    conflicts: [{ pair: ['road', 'walk'], reason: 'the road passes over the crossing' }],
    points: movements.map((movement) => ({
      ending: 'road',
      starting: 'walk',
      movement,
      clearingM: movement.lengthM,
      enteringM: 0,
    })),
    yields: [],
    opposing: [],
    stages: [
      { id: 'road', green: ['road'] },
      { id: 'walk', green: ['walk'] },
    ],
  };
};

/** Both directions enter the same lane, and the last vehicle must pass the other stop line. */
export const layOutShuttle = ({ arms }: Site, lengthM: number): Layout => {
  const groups = arms.map(
    (arm): VehicleGroup => ({
      id: arm.id,
      movements: listThroughMovements(arm, lengthM, () => 'shuttle_0'),
      isMain: false,
    }),
  );
  const [first = '', second = ''] = groups.map(({ id }) => id);
  return {
    groups,
    crossings: [],
    conflicts: [{ pair: [first, second], reason: 'both directions use the same lane' }],
    points: groups.flatMap(({ id, movements }) =>
      movements.map((movement) => ({
        ending: id,
        starting: id === first ? second : first,
        movement,
        clearingM: lengthM,
        enteringM: 0,
      })),
    ),
    yields: [],
    opposing: [],
    stages: groups.map(({ id }) => ({ id, green: [id] })),
  };
};
