/**
 * The cluster timing for a traffic study without faults. Heartbeats, announcements and clock
 * synchronisation exist to detect failures and drift. A run without either spends most of its
 * processor time on them, so they are sent less often here. Start-up, signal timing, sensor readings
 * and vehicle forecasts keep their intervals. The fallback cycle plays only after a node has failed,
 * so it is turned off, which saves planning a way into it with every green.
 */

import type { Timing } from '../../protocol/cluster/timing.ts';
import type { District } from '../../protocol/district/resolved-district.ts';

const SLOWDOWN = 50;

/** The timeouts are scaled with the heartbeat, so that the constraints of `checkTiming` still hold. */
const SCALED_KEYS = [
  'beatMs',
  'heartbeatTimeoutMs',
  'electionTimeoutMs',
  'leaderSilenceMs',
  'acceptablePauseMs',
  'deviationFloorMs',
  'announceMs',
  'timeSyncMs',
  'rightHorizonMs',
  'clockBoundMsMax',
] as const satisfies readonly (keyof Timing)[];

/**
 * Returns the district with slow heartbeats and no fallback cycle. A district with a shared
 * intersection is returned unchanged, because its right-of-way leases depend on the cluster timing.
 */
export const withStudyTiming = (district: District): District => {
  if (district.intersections.some(({ nodes }) => nodes !== undefined)) return district;
  const timing = { ...district.timing };
  for (const key of SCALED_KEYS) timing[key] *= SLOWDOWN;
  return { ...district, timing, fallbackCycle: false };
};
