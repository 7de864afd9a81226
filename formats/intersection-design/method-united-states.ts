/**
 * United States: the kinematic equations of the Institute of Transportation Engineers (ITE) with the
 * parameters of NCHRP Report 731, and the pedestrian intervals of the MUTCD 2009, section 4E.06.
 *
 * Three departures lengthen the times. The red clearance is not reduced by the report's start-up
 * delay of 1 s, turns get the amber of the through traffic, and the buffer does not count towards
 * the pedestrian clearance.
 */

import { FOOT_M } from '../../protocol/district/length.ts';
import type { Derived, Method } from './method.ts';
import { UNITED_STATES_FLASH } from './national-flash.ts';
import { formatNumber, formatSpeed, MPH_MPS, roundUp } from './quantities.ts';

const REACTION_S = 1;
const DECELERATION_FPS2 = 10;
const GRAVITY_FPS2 = 32.2;
const VEHICLE_LENGTH_FT = 20;
/** The 85th percentile speed is estimated as the limit plus this margin. */
const SPEED_MARGIN_MPS = 7 * MPH_MPS;
const TURNING_MPS = 20 * MPH_MPS;
const AMBER_S_MIN = 3;
const RED_CLEARANCE_S_MIN = 1;
const WALK_S_MIN = 7;
const WALKING_FPS = 3.5;
/** A slow pedestrian who starts at the push button must cross within walk and clearance. */
const SLOW_WALKING_FPS = 3;
const BUTTON_SETBACK_FT = 6;
const HIGH_SPEED_MPS = 45 * MPH_MPS;

const formatFeet = (lengthM: number): string => `${formatNumber(lengthM / FOOT_M)} ft`;
const formatFps = (speedMps: number): string => `${formatNumber(speedMps / FOOT_M)} ft/s`;

const addRedClearance = (amberS: number, widthM: number, speedMps: number): Derived => {
  const exactS = (widthM + VEHICLE_LENGTH_FT * FOOT_M) / speedMps;
  return {
    seconds: roundUp(amberS + Math.max(RED_CLEARANCE_S_MIN, exactS), 0.1),
    formula:
      `red clearance (W + L) / v = (${formatFeet(widthM)} + ${VEHICLE_LENGTH_FT} ft) / ${formatFps(speedMps)} ` +
      `= ${formatNumber(exactS, 2)} s, at least ${RED_CLEARANCE_S_MIN} s; v = ${formatSpeed(speedMps, 'mph')}`,
  };
};

const computePedestrianClearance = (lengthM: number): Derived => {
  const exactS = lengthM / FOOT_M / WALKING_FPS;
  return {
    seconds: roundUp(exactS),
    formula: `length / walking speed = ${formatFeet(lengthM)} / ${WALKING_FPS} ft/s = ${formatNumber(exactS, 2)} s (MUTCD 4E.06)`,
  };
};

export const unitedStates: Method = {
  country: 'US',
  aliases: ['usa', 'united states'],
  name: 'ITE kinematic equations with the parameters of NCHRP Report 731; MUTCD 2009 pedestrian intervals',
  side: 'right',
  speedUnit: 'mph',
  speedMax: 60,
  defaultSpeedMps: 30 * MPH_MPS,
  laneWidthM: 12 * FOOT_M,
  shuttleClearingMps: 15 * MPH_MPS,
  shuttleLengthMaxM: 500,
  hasMatrix: false,
  flash: UNITED_STATES_FLASH,
  pedestrianHead: 'flashingDontWalk',
  leadingInterval: { seconds: 3, formula: 'leading pedestrian interval of 3 s (MUTCD 4E.06)' },
  minGreens: {
    through: { seconds: 10, formula: 'usual value for through traffic' },
    turn: { seconds: 5, formula: 'usual value for a turn' },
  },
  buffer: { seconds: 3, formula: 'buffer of at least 3 s (MUTCD 4E.06)' },
  computeAmber: ({ speedMps, grade }) => {
    const approachMps = speedMps + SPEED_MARGIN_MPS;
    const brakingFps2 = DECELERATION_FPS2 + GRAVITY_FPS2 * grade;
    const exactS = REACTION_S + approachMps / FOOT_M / (2 * brakingFps2);
    return {
      seconds: Math.max(AMBER_S_MIN, roundUp(exactS, 0.1)),
      formula:
        `t + v / (2a + 2gG) = ${REACTION_S} s + ${formatFps(approachMps)} / (2 × ${DECELERATION_FPS2} ft/s² + ` +
        `2 × ${GRAVITY_FPS2} ft/s² × ${formatNumber(grade, 3)}) = ${formatNumber(exactS, 2)} s, ` +
        `at least ${AMBER_S_MIN} s; v = ${formatSpeed(speedMps, 'mph')} + 7 mph`,
    };
  },
  computeIntergreen: ({ movement: { arm, direction, lengthM } }, amberS) => {
    // Below the turning speed, the margin would shorten the clearance of drivers who keep the limit.
    const isSlow = direction !== 's' || arm.speedMps < TURNING_MPS;
    const speedMps = isSlow ? Math.min(TURNING_MPS, arm.speedMps) : arm.speedMps + SPEED_MARGIN_MPS;
    return addRedClearance(amberS, lengthM, speedMps);
  },
  computeShuttleIntergreen: ({ lengthM, clearingMps }, amberS) =>
    addRedClearance(amberS, lengthM, clearingMps),
  computeWalk: (lengthM) => {
    const clearanceS = computePedestrianClearance(lengthM).seconds;
    const exactS = (lengthM / FOOT_M + BUTTON_SETBACK_FT) / SLOW_WALKING_FPS - clearanceS;
    return {
      seconds: Math.max(WALK_S_MIN, roundUp(exactS)),
      formula:
        `(length + ${BUTTON_SETBACK_FT} ft) / ${SLOW_WALKING_FPS} ft/s - clearance = (${formatFeet(lengthM)} + ${BUTTON_SETBACK_FT} ft) / ` +
        `${SLOW_WALKING_FPS} ft/s - ${clearanceS} s = ${formatNumber(exactS, 2)} s, at least ${WALK_S_MIN} s (MUTCD 4E.06)`,
    };
  },
  computePedestrianClearance,
  listRemarks: ({ arms }) => [
    ...(arms.some(({ speedMps }) => speedMps >= HIGH_SPEED_MPS)
      ? ['at 45 mph or more, check the dilemma zone, and protect turns across oncoming traffic']
      : []),
    ...(arms.some(({ hasCrossing, widthM }) => hasCrossing && widthM / FOOT_M / WALKING_FPS > 7)
      ? [
          'a pedestrian clearance above 7 s needs a countdown display, which Greenwave does not drive',
        ]
      : []),
  ],
};
