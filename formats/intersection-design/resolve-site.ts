/**
 * Validates a description and fills in its defaults. Every default that a safety time depends on is
 * recorded as an assumption, so that none is applied in silence.
 */
import { DRIVING_SIDES, type DrivingSide } from '../../protocol/district/district.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { pluralise } from '../../runtime/pluralise.ts';
import { type ArmPosition, compassBearingOf, placeArms } from './arm-positions.ts';
import {
  type ArmKey,
  type ArmValues,
  type Description,
  parseArms,
  parseChoice,
  parseChoices,
  parseLayout,
} from './description.ts';
import { APPROACH_LANES_MAX, countLanes, DIRECTIONS, parseLanes } from './lanes.ts';
import type { Method } from './method.ts';
import {
  BEARING,
  formatMetres,
  formatSpeed,
  GRADE,
  lengthBetween,
  parseQuantity,
  type Quantity,
  speedUpTo,
} from './quantities.ts';
import { type Arm, type LayoutName, PERMISSIONS, type Site } from './site.ts';

const WIDTH = lengthBetween(2.5, 60);
const SETBACK = lengthBetween(0.5, 50);
const LANE_WIDTH_M_MIN = 2.25;
const DEFAULT_SETBACK_M = 3;
const DEFAULT_CORNER_RADIUS_M = 6;
const DEFAULT_CROSSING_WIDTH_M = 4;

interface Context {
  readonly description: Description;
  readonly layout: LayoutName;
  readonly side: DrivingSide;
  readonly method: Method;
  readonly values: ReadonlyMap<string, ArmValues>;
  readonly assumptions: Set<string>;
}

interface Stated {
  readonly place: string;
  readonly text: string;
}

/** Throws an `OperatorError` that names the option at fault. */
export const resolveSite = (description: Description, method: Method): Site => {
  const layout = parseLayout(description);
  const side = parseChoice('--side', description.side ?? method.side, DRIVING_SIDES);
  const values = parseArms(description, layout);
  const context = { description, layout, side, method, values, assumptions: new Set<string>() };
  const arms = resolveArms(context);
  const readLength = (place: string, text: string | undefined, fallback: Fallback) =>
    read(context, text === undefined ? undefined : { place, text }, fallback);
  const cornerRadiusM = readLength('--corner-radius', description.cornerRadius, {
    quantity: lengthBetween(1, 30),
    value: DEFAULT_CORNER_RADIUS_M,
    assumption:
      arms.length > 2 && `corners have a radius of ${DEFAULT_CORNER_RADIUS_M} m (--corner-radius)`,
  });
  const crossingWidthM = readLength('--crossing-width', description.crossingWidth, {
    quantity: lengthBetween(1.5, 12),
    value: DEFAULT_CROSSING_WIDTH_M,
    assumption:
      arms.some(({ hasCrossing }) => hasCrossing) &&
      `crossings are ${DEFAULT_CROSSING_WIDTH_M} m wide and have no refuge (--crossing-width)`,
  });
  const shuttle = layout === 'shuttle' && { shuttle: resolveShuttle(context, arms) };
  const assumptions = [...context.assumptions];
  return { layout, side, arms, cornerRadiusM, crossingWidthM, ...shuttle, assumptions };
};

interface Fallback {
  readonly quantity: Quantity;
  readonly value: number;
  /** False if no derived time depends on the value. */
  readonly assumption: string | false;
}

const read = ({ assumptions }: Context, stated: Stated | undefined, fallback: Fallback): number => {
  if (stated) return parseQuantity(stated.place, stated.text, fallback.quantity);
  if (fallback.assumption) assumptions.add(fallback.assumption);
  return fallback.value;
};

/** Returns what `--arm` states for an arm or, failing that, the option for all arms. */
const findStated = (
  { values, description }: Pick<Context, 'values' | 'description'>,
  id: string,
  key: ArmKey,
): Stated | undefined => {
  const own = values.get(id)?.get(key);
  if (own !== undefined) return { place: `--arm ${id}:${key}`, text: own };
  const common =
    key === 'exits' || key === 'bearing' || key === 'grade' ? undefined : description[key];
  return common === undefined ? undefined : { place: `--${key}`, text: common };
};

const resolveArms = (context: Context): Arm[] => {
  const { description, layout, values } = context;
  const ids = [...values.keys()];
  const positions = placeArms(
    ids.map((id) => {
      const fallback = {
        quantity: BEARING,
        value: compassBearingOf(id),
        assumption: false as const,
      };
      return { id, bearingDeg: read(context, findStated(context, id, 'bearing'), fallback) % 360 };
    }),
  );
  const exits = new Map(ids.map((id) => [id, parseExits(findStated(context, id, 'exits'))]));
  const approaches = positions.map((position) => {
    const open = Object.entries(position.targets).filter(([, to]) => exits.get(to) !== 0);
    const targets = Object.fromEntries(open);
    return { ...position, targets, lanes: resolveLanes(context, { ...position, targets }) };
  });
  if (approaches.every(({ lanes }) => lanes.length === 0)) {
    throw new OperatorError('no arm has an approach lane; correct the lanes');
  }
  const crossings =
    layout === 'crossing' ? ids : parseChoices('--crossings', description.crossings ?? 'none', ids);
  const counted = approaches.map((approach) => ({
    ...approach,
    exitLanes: countExitLanes(approach, approaches, exits.get(approach.id)),
  }));
  return counted.map((arm) => ({
    ...arm,
    ...resolveDimensions(context, arm),
    hasCrossing: crossings.includes(arm.id),
    permissions: resolvePermissions(context, arm.id),
  }));
};

const parseExits = (stated: Stated | undefined): number | undefined => {
  const counts = Array.from({ length: APPROACH_LANES_MAX + 1 }, (_, count) => `${count}`);
  return stated && Number(parseChoice(stated.place, stated.text, counts));
};

/** Lanes for all arms lose the turns that an arm lacks. Lanes for one arm must fit it. */
const resolveLanes = (context: Context, { id, targets }: ArmPosition): Arm['lanes'] => {
  const { place, text } = findStated(context, id, 'lanes') ?? { place: '--lanes', text: '1' };
  const lanes = parseLanes(place, text, context.side);
  const missing = lanes.flat().find((direction) => targets[direction] === undefined);
  if (missing !== undefined && place !== '--lanes' && !/^\d$/.test(text.trim())) {
    const possible = Object.keys(targets).join(', ') || 'none';
    throw new OperatorError(
      `${place}: no exit lies in direction ${missing}; possible: ${possible}`,
    );
  }
  return lanes
    .map((lane) => lane.filter((direction) => targets[direction] !== undefined))
    .filter((lane) => lane.length > 0);
};

type Approach = Pick<Arm, 'id' | 'targets' | 'lanes'>;

/** Parallel lanes must not merge within the junction, where no signal can separate them. */
const countExitLanes = (
  { id, lanes: own }: Approach,
  approaches: readonly Approach[],
  stated: number | undefined,
): number => {
  const counts = approaches.flatMap(({ targets, lanes }) =>
    DIRECTIONS.flatMap((way) => (targets[way] === id ? [countLanes(lanes, way)] : [])),
  );
  const required = Math.max(0, ...counts);
  if (required === 0 && own.length === 0) {
    throw new OperatorError(`no traffic enters or leaves by arm ${id}; correct the lanes`);
  }
  if (stated === undefined || stated >= required) return stated ?? required;
  throw new OperatorError(
    `--arm ${id}:exits is ${stated}, but ${required} lanes of one approach lead there; add an exit lane, or change the lanes`,
  );
};

const resolveDimensions = (context: Context, arm: Pick<Arm, 'id' | 'lanes' | 'exitLanes'>) => {
  const { layout, method } = context;
  const { speedUnit, laneWidthM, defaultSpeedMps } = method;
  const readKey = (key: ArmKey, fallback: Fallback) =>
    read(context, findStated(context, arm.id, key), fallback);
  const laneCount = arm.lanes.length + arm.exitLanes;
  const widthM = readKey('width', {
    quantity: WIDTH,
    value: laneCount * laneWidthM,
    assumption:
      layout !== 'shuttle' &&
      `lanes are ${formatMetres(laneWidthM)} wide, with no parking lane or median (--width)`,
  });
  if (widthM < laneCount * LANE_WIDTH_M_MIN) {
    throw new OperatorError(
      `arm ${arm.id} is ${formatMetres(widthM)} wide, which is too narrow for ${pluralise(laneCount, 'lane')}; state the width from kerb to kerb, for both directions`,
    );
  }
  const isApproach = arm.lanes.length > 0;
  return {
    widthM,
    speedMps: readKey('speed', {
      quantity: speedUpTo(method.speedMax, speedUnit),
      value: defaultSpeedMps,
      assumption:
        isApproach && `the speed limit is ${formatSpeed(defaultSpeedMps, speedUnit)} (--speed)`,
    }),
    setbackM: readKey('setback', {
      quantity: SETBACK,
      value: DEFAULT_SETBACK_M,
      assumption:
        isApproach &&
        layout !== 'shuttle' &&
        `stop lines are ${DEFAULT_SETBACK_M} m before the crossing or corner (--setback)`,
    }),
    grade: readKey('grade', {
      quantity: GRADE,
      value: 0,
      assumption: isApproach && 'approaches are level (--arm NAME:grade=PERCENT)',
    }),
  };
};

const resolvePermissions = (context: Context, id: string): Arm['permissions'] => {
  const stated = findStated(context, id, 'permissive');
  if (!stated) return [];
  const permissions = parseChoices(stated.place, stated.text, PERMISSIONS);
  const { leadingInterval, country } = context.method;
  if (leadingInterval || !permissions.includes('pedestrians')) return permissions;
  throw new OperatorError(
    `${stated.place}: in ${country}, no traffic may cross a green pedestrian signal; use only “oncoming”`,
  );
};

const resolveShuttle = (context: Context, arms: readonly Arm[]) => {
  const { description, method } = context;
  const { length, clearingSpeed } = description;
  if (length === undefined) {
    throw new OperatorError(
      'a shuttle needs the distance between its two stop lines; add it, such as --length 80m',
    );
  }
  const limitMps = Math.min(...arms.map(({ speedMps }) => speedMps));
  const value = Math.min(limitMps, method.shuttleClearingMps);
  const stated =
    clearingSpeed === undefined ? undefined : { place: '--clearing-speed', text: clearingSpeed };
  const clearingMps = read(context, stated, {
    quantity: speedUpTo(method.speedMax, method.speedUnit),
    value,
    assumption: `the slowest road user passes at ${formatSpeed(value, method.speedUnit)} (--clearing-speed)`,
  });
  if (clearingMps > limitMps) {
    throw new OperatorError(
      `--clearing-speed exceeds the speed limit of ${formatSpeed(limitMps, method.speedUnit)}; state the speed of the slowest road user`,
    );
  }
  const lengthM = parseQuantity('--length', length, lengthBetween(10, method.shuttleLengthMaxM));
  return { lengthM, clearingMps };
};
