/**
 * A synthetic district of simple four-way intersections. Green times are short, so that stage
 * changes occur early in a test.
 */
import type { DistrictFile, Intersection } from '../../protocol/district/district.ts';

const group = (id: string) => ({
  id,
  kind: 'vehicle' as const,
  minGreenS: 2,
  maxGreenS: 10,
  amberS: 1,
  redClearanceS: 0.5,
});

export const crossroad = (index: number): Intersection => ({
  id: `x${index}`,
  node: `n${index}`,
  position: [index * 300, 0],
  groups: [group('NS'), group('EW')],
  conflicts: [['NS', 'EW']],
  yields: [],
  stages: [
    { id: 'ns', green: ['NS'] },
    { id: 'ew', green: ['EW'] },
  ],
  programs: [
    {
      id: '0',
      offsetS: 0,
      steps: [
        { stage: 'ns', greenS: 3 },
        { stage: 'ew', greenS: 3 },
      ],
    },
  ],
});

/** Creates a district with `count` intersections in a row that uses `port` for discovery. */
export const crossroads = (count: number, port: number, name = 'crossroads'): DistrictFile => {
  const indices = Array.from({ length: count }, (_, k) => k + 1);
  return {
    name,
    intersections: indices.map(crossroad),
    links: indices.slice(1).flatMap((k) => [
      { from: `x${k - 1}`, to: `x${k}`, lengthM: 300, speedMps: 14 },
      { from: `x${k}`, to: `x${k - 1}`, lengthM: 300, speedMps: 14 },
    ]),
    discovery: { port },
  };
};

/** Relaxed timing, so that scheduling delays on a busy host do not cause leader changes. */
export const relaxedTiming = {
  acceptablePauseMs: 2_000,
  leaderSilenceMs: 4_000,
  heartbeatTimeoutMs: 8_000,
  electionTimeoutMs: 8_000,
  rightHorizonMs: 49_000,
};

/** The same district as `crossroads`, for a test that expects no node to be suspected. */
export const relaxedCrossroads = (...args: Parameters<typeof crossroads>): DistrictFile => ({
  ...crossroads(...args),
  timing: relaxedTiming,
});
