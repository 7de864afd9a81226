/**
 * United Kingdom: the intergreen tables of Traffic Advisory Leaflet (TAL) 1/06, the pedestrian times
 * of TAL 5/05, and the all-red table for portable signals. Amber and red-amber are fixed by law.
 * The tables are read with the distance x: how much further the traffic that loses right of way is
 * from the conflict point than the traffic that gains it.
 *
 * Departures: the pedestrian clearance shows red, because a head has no blackout. High-speed
 * approaches always get the 2 s of all-red that speed assessment would add only when needed.
 */

import type { Method } from './method.ts';
import { UNITED_KINGDOM_FLASH } from './national-flash.ts';
import { formatMetres, formatNumber, formatSpeed, MPH_MPS, roundUp } from './quantities.ts';

const AMBER_S = 3;
const RED_AMBER_S = 2;
const INTERGREEN_S_MIN = AMBER_S + RED_AMBER_S;
/** The greatest x for an intergreen of 5 s, 6 s and so on, and the step beyond the table. */
const TABLES = {
  ahead: { limitsM: [9, 18, 27, 37, 46, 55, 64, 73], stepM: 9 },
  turning: { limitsM: [9, 13, 20, 27, 34, 40, 45, 50], stepM: 5 },
};
/** The tables assume at least this speed. */
const TABLE_MPS = 20 * MPH_MPS;
const HIGH_SPEED_MPS = 35 * MPH_MPS;
const HIGH_SPEED_EXTRA_S = 2;
/** Portable signals get 5 s of all-red for every 50 m or part of it. */
const SHUTTLE_STEP = { lengthM: 50, seconds: 5 };
const WALKING_MPS = 1.2;

const lookUpS = (xM: number, { limitsM, stepM }: (typeof TABLES)['ahead']): number => {
  const beyondS = Math.max(0, roundUp((xM - Math.max(...limitsM)) / stepM) - 1);
  return INTERGREEN_S_MIN + limitsM.filter((limitM) => xM > limitM).length + beyondS;
};

const MIN_GREEN = { seconds: 7, formula: 'the usual minimum (TAL 1/06)' };

export const unitedKingdom: Method = {
  country: 'GB',
  aliases: ['uk', 'gbr', 'united kingdom', 'great britain'],
  name: 'TAL 1/06 intergreen tables; TAL 5/05 pedestrian times; all-red table for portable signals',
  side: 'left',
  speedUnit: 'mph',
  speedMax: 60,
  defaultSpeedMps: 30 * MPH_MPS,
  laneWidthM: 3.65,
  shuttleClearingMps: TABLE_MPS,
  shuttleLengthMaxM: 300,
  hasMatrix: true,
  statutoryAmberS: AMBER_S,
  redAmber: { seconds: RED_AMBER_S, formula: 'fixed by law (TSRGD 2016)' },
  flash: UNITED_KINGDOM_FLASH,
  pedestrianHead: 'steadyRed',
  minGreens: { through: MIN_GREEN, turn: MIN_GREEN },
  buffer: { seconds: 3, formula: '1 s of all-red + 2 s of red-amber' },
  computeAmber: () => ({ seconds: AMBER_S, formula: 'fixed by law at any speed (TSRGD 2016)' }),
  computeIntergreen: ({ movement: { arm, direction }, clearingM, enteringM }) => {
    const xM = clearingM - enteringM;
    const table = direction === 's' ? 'ahead' : 'turning';
    const tableS = lookUpS(xM, TABLES[table]);
    const formula = `x = ${formatMetres(clearingM)} - ${formatMetres(enteringM)} = ${formatMetres(xM)}, which gives ${tableS} s for ${table} traffic`;
    if (arm.speedMps > HIGH_SPEED_MPS) {
      const seconds = tableS + HIGH_SPEED_EXTRA_S;
      return { seconds, formula: `${formula}, + ${HIGH_SPEED_EXTRA_S} s above 35 mph` };
    }
    const slowS = INTERGREEN_S_MIN - 1 + roundUp(xM / arm.speedMps);
    if (arm.speedMps >= TABLE_MPS || slowS <= tableS) return { seconds: tableS, formula };
    const slow = `${INTERGREEN_S_MIN - 1} s + x / ${formatNumber(arm.speedMps, 2)} m/s = ${slowS} s`;
    return { seconds: slowS, formula: `${formula}, but at this limit ${slow}` };
  },
  computeShuttleIntergreen: ({ lengthM, clearingMps }) => {
    const tableS = roundUp(lengthM / SHUTTLE_STEP.lengthM) * SHUTTLE_STEP.seconds;
    const travelS = roundUp(lengthM / clearingMps);
    return {
      seconds: INTERGREEN_S_MIN + Math.max(tableS, travelS),
      formula:
        `amber + all-red + red-amber; all-red is the longer of 5 s for every 50 m (${tableS} s) and ` +
        `${formatMetres(lengthM)} / ${formatSpeed(clearingMps, 'mph')} (${travelS} s)`,
    };
  },
  computeWalk: () => ({ seconds: 7, formula: 'usual invitation to cross' }),
  computePedestrianClearance: (lengthM) => ({
    seconds: roundUp(lengthM / WALKING_MPS),
    formula: `length / walking speed = ${formatMetres(lengthM)} / ${WALKING_MPS} m/s = ${formatNumber(lengthM / WALKING_MPS, 2)} s`,
  }),
  listRemarks: ({ arms }) => [
    ...(arms.some(({ speedMps }) => speedMps > HIGH_SPEED_MPS)
      ? ['above 35 mph, UK practice requires speed assessment, which Greenwave does not have']
      : []),
    ...(arms.some(({ grade }) => grade !== 0)
      ? ['the tables do not depend on the grade; lengthen the intergreens for slow traffic uphill']
      : []),
  ],
};
