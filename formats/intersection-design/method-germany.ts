/**
 * Germany: the intergreen calculation of the Richtlinien für Lichtsignalanlagen (RiLSA), and the
 * amber and red-amber times of the VwV-StVO on § 37. An intergreen is the passing time plus the
 * clearing time minus the entering time, for the worst conflict point.
 *
 * Three departures lengthen the times. Cyclists are assumed on every movement, red-amber never
 * overlaps a conflicting amber, and a buffer follows the pedestrian clearance.
 */
import type { Movement } from './layout.ts';
import type { Method } from './method.ts';
import { GERMANY_FLASH } from './national-flash.ts';
import { formatMetres, formatNumber, formatSpeed, KMH_MPS, roundUp } from './quantities.ts';

const RED_AMBER_S = 1;
const SHUTTLE_AMBER_S = 4;
const SHUTTLE_PASSING_S = 4;
const VEHICLE_LENGTH_M = 6;
const ENTERING_MPS = 40 * KMH_MPS;
const TIGHT_RADIUS_M = 10;
const WALKING_MPS = 1.2;
const GREEN_S_MIN = 5;
const CYCLIST = { user: 'cyclist', passingS: 1, clearingMps: 4, lengthM: 0 };

const describeVehicle = ({ direction, radiusM }: Movement) => {
  const lengthM = VEHICLE_LENGTH_M;
  if (direction === 's') return { user: 'vehicle', passingS: 3, clearingMps: 10, lengthM };
  const clearingMps = radiusM < TIGHT_RADIUS_M ? 5 : 7;
  return { user: 'turning vehicle', passingS: 2, clearingMps, lengthM };
};

export const germany: Method = {
  country: 'DE',
  aliases: ['deu', 'germany', 'deutschland'],
  name: 'RiLSA intergreen calculation; amber and red-amber from the VwV-StVO on § 37',
  side: 'right',
  speedUnit: 'km/h',
  speedMax: 70,
  defaultSpeedMps: 50 * KMH_MPS,
  laneWidthM: 3.25,
  shuttleClearingMps: 18 * KMH_MPS,
  shuttleLengthMaxM: 500,
  hasMatrix: true,
  redAmber: { seconds: RED_AMBER_S, formula: 'fixed at 1 s (VwV-StVO)' },
  flash: GERMANY_FLASH,
  pedestrianHead: 'steadyRed',
  leadingInterval: { seconds: 2, formula: 'pedestrians start 1 to 2 s ahead of a turn (RiLSA)' },
  minGreens: {
    through: { seconds: 10, formula: 'usual value for through traffic; RiLSA requires 5 s' },
    turn: { seconds: GREEN_S_MIN, formula: 'the minimum of RiLSA' },
  },
  buffer: { seconds: 3, formula: 'buffer of 3 s, including red-amber, in addition to RiLSA' },
  computeAmber: ({ speedMps }, { shuttle }) => {
    const bySpeedS = Math.max(3, roundUp(speedMps / KMH_MPS / 10) - 2);
    const table = `3 s up to 50 km/h, 4 s up to 60 km/h, 5 s up to 70 km/h (VwV-StVO); limit ${formatSpeed(speedMps, 'km/h')}`;
    if (!shuttle) return { seconds: bySpeedS, formula: table };
    const formula = `${table}; at least ${SHUTTLE_AMBER_S} s at a shuttle (RiLSA)`;
    return { seconds: Math.max(bySpeedS, SHUTTLE_AMBER_S), formula };
  },
  computeIntergreen: ({ movement, clearingM, enteringM }, amberS) => {
    const describe = ({ user, passingS, clearingMps, lengthM }: typeof CYCLIST) => {
      const speedMps = Math.min(clearingMps, movement.arm.speedMps);
      const text = `${passingS} s + (${formatMetres(clearingM)} + ${lengthM} m) / ${formatNumber(speedMps)} m/s`;
      return { user, text, leavingS: passingS + (clearingM + lengthM) / speedMps };
    };
    const [vehicle, cyclist] = [describe(describeVehicle(movement)), describe(CYCLIST)];
    const { user, text, leavingS } = cyclist.leavingS > vehicle.leavingS ? cyclist : vehicle;
    const exactS = leavingS - enteringM / ENTERING_MPS;
    // This floor also covers RiLSA's rule that passing and clearing take at least amber plus 1 s.
    const floorS = amberS + RED_AMBER_S;
    return {
      seconds: Math.max(floorS, roundUp(exactS)),
      formula:
        `passing + clearing - entering (${user}) = ${text} - ${formatMetres(enteringM)} / ` +
        `${formatNumber(ENTERING_MPS)} m/s = ${formatNumber(exactS, 2)} s, at least ${floorS} s`,
    };
  },
  computeShuttleIntergreen: ({ lengthM, clearingMps }, amberS) => {
    const exactS = SHUTTLE_PASSING_S + lengthM / clearingMps;
    const floorS = amberS + RED_AMBER_S;
    return {
      seconds: Math.max(floorS, roundUp(exactS)),
      formula: `passing + clearing = ${SHUTTLE_PASSING_S} s + ${formatMetres(lengthM)} / ${formatNumber(clearingMps, 2)} m/s = ${formatNumber(exactS, 2)} s, at least ${floorS} s`,
    };
  },
  computeWalk: (lengthM) => {
    const exactS = lengthM / 2 / WALKING_MPS;
    return {
      seconds: Math.max(GREEN_S_MIN, roundUp(exactS)),
      formula: `half the length / walking speed = ${formatMetres(lengthM / 2)} / ${WALKING_MPS} m/s = ${formatNumber(exactS, 2)} s, at least ${GREEN_S_MIN} s`,
    };
  },
  computePedestrianClearance: (lengthM) => ({
    seconds: roundUp(lengthM / WALKING_MPS),
    formula: `length / walking speed = ${formatMetres(lengthM)} / ${WALKING_MPS} m/s = ${formatNumber(lengthM / WALKING_MPS, 2)} s`,
  }),
  listRemarks: ({ arms }) =>
    arms.some(({ grade }) => grade !== 0)
      ? ['the RiLSA times do not depend on the grade; check the clearing speeds uphill']
      : [],
};
