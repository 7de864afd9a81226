/** Tests each measure on a log that is short enough to verify by hand. */
import { describe, expect, test } from 'vitest';
import { actuations } from '../../../studies/measures/actuations.ts';
import { arrivalOnGreen } from '../../../studies/measures/arrival-on-green.ts';
import { coordination } from '../../../studies/measures/coordination.ts';
import { fullPed } from '../../../studies/measures/full-ped.ts';
import { pedDelay } from '../../../studies/measures/ped-delay.ts';
import { phaseWait } from '../../../studies/measures/phase-wait.ts';
import { splitFailures } from '../../../studies/measures/split-failures.ts';
import { splits } from '../../../studies/measures/splits.ts';
import { terminations } from '../../../studies/measures/terminations.ts';
import { yellowRed } from '../../../studies/measures/yellow-red.ts';
import { at, rowsOf } from './hand-written-log.ts';

const TimeStamp = at('8:00');
const next = at('8:15');

test('actuations counts detector-on events', () => {
  const log = '8:00:01 82 5\n8:00:02 81 5\n8:14:59.9 82 5\n8:15:00 82 5, 82 6';
  expect(rowsOf(actuations, log)).toEqual([
    { TimeStamp, Detector: 5, Total: 2 },
    { TimeStamp: next, Detector: 5, Total: 1 },
    { TimeStamp: next, Detector: 6, Total: 1 },
  ]);
});

test('terminations counts phase terminations by cause', () => {
  const log = '8:00:10 4 2\n8:01:10 4 2\n8:02:10 6 2\n8:03:00 5 4, 7 4';
  expect(rowsOf(terminations, log)).toEqual([
    { TimeStamp, Phase: 2, PerformanceMeasure: 'GapOut', Total: 2 },
    { TimeStamp, Phase: 2, PerformanceMeasure: 'ForceOff', Total: 1 },
    { TimeStamp, Phase: 4, PerformanceMeasure: 'MaxOut', Total: 1 },
  ]);
});

test('splits is the mean of the splits that the controller logged', () => {
  expect(rowsOf(splits, '8:01:00 302 40\n8:02:00 302 45, 318 9')).toEqual([
    { TimeStamp, EventId: 302, Services: 2, Average_Split: 42.5 },
  ]);
});

test('coordination lists each change with its timestamp', () => {
  expect(rowsOf(coordination, '8:00:03 131 4, 133 7\n8:16:00 132 90')).toEqual([
    { TimeStamp, Raw_TimeStamp: at('8:00:03'), EventId: 131, Parameter: 4 },
    { TimeStamp: next, Raw_TimeStamp: at('8:16'), EventId: 132, Parameter: 90 },
  ]);
});

describe('arrival_on_green', () => {
  const detectors = { 1: ['Advance', 2], 2: ['Advance', 2], 9: ['Presence', 2] } as const;

  test('is the proportion of actuations that occur while the phase is green', () => {
    const log = `
      8:00:01 82 1
      8:00:05 1 2
      8:00:05 82 1
      8:00:06 82 2, 82 9
      8:00:20 8 2
      8:00:21 82 1
      8:00:24 10 2`;
    // A detector actuation before the first green does not count as an arrival on green. An
    // actuation exactly at the start of green does.
    expect(rowsOf(arrivalOnGreen, log, detectors)).toEqual([
      { TimeStamp, Phase: 2, Total_Actuations: 4, Percent_AOG: 0.5 },
    ]);
  });

  test('has no row for a bin without arrivals on green', () => {
    expect(rowsOf(arrivalOnGreen, '8:00:00 10 2\n8:00:01 82 1', detectors)).toEqual([]);
  });
});

describe('yellow_red', () => {
  const detectors = { 3: ['Yellow_Red', 2] } as const;
  const cycle = '8:00:00 1 2\n8:00:30 8 2\n8:00:34 10 2\n';

  test('counts vehicles in half-second steps relative to the start of red', () => {
    // With the detector latency of 1.5 s, the vehicles passed at 25.9, 26, 32.2, 32.3 and 34.3 s.
    const passes = ['27.4', '27.5', '33.7', '33.8', '35.8'].map((s) => `8:00:${s} 82 3`);
    expect(
      rowsOf(yellowRed, cycle + passes.join('\n'), detectors, { yellowRedLatencyMs: 1_500 }),
    ).toEqual([
      { TimeStamp, Phase: 2, Signal_State: 1, Red_Offset: -8, Count: 2 },
      { TimeStamp, Phase: 2, Signal_State: 8, Red_Offset: -2, Count: 1 },
      { TimeStamp, Phase: 2, Signal_State: 8, Red_Offset: -1.5, Count: 1 },
      { TimeStamp, Phase: 2, Signal_State: 10, Red_Offset: 0.5, Count: 1 },
    ]);
  });

  test('counts a vehicle in the first second of red as on red, unless a latency is stated', () => {
    expect(rowsOf(yellowRed, `${cycle}8:00:35 82 3`, detectors)).toEqual([
      { TimeStamp, Phase: 2, Signal_State: 10, Red_Offset: 1, Count: 1 },
    ]);
  });

  test('skips cycles without a yellow event', () => {
    const log = `${cycle.replace('8:00:30 8 2\n', '')}8:00:36 82 3`;
    expect(rowsOf(yellowRed, log, detectors)).toEqual([]);
  });
});

describe('split_failures', () => {
  const detectors = { 1: ['Presence', 4], 2: ['Presence', 4] } as const;
  const row = { TimeStamp, Phase: 4, Green_Time: 10, Split_Failure: 0 };

  test('counts cycles with high occupancy during both green and the first seconds of red', () => {
    const log = `
      8:00:00 82 1
      8:00:10 1 4
      8:00:18 81 1
      8:00:20 8 4
      8:00:23 10 4
      8:00:23.5 82 2
      8:00:27.5 81 2
      8:01:00 1 4`;
    // The detectors are occupied for 8 s of the 10 s green, and for 4 s of the first 5 s of red.
    expect(rowsOf(splitFailures, log, detectors)).toEqual([
      { ...row, Green_Occupancy: 0.8, Red_Occupancy: 0.8, Split_Failure: 1 },
    ]);
    const shorter = log.replace('8:00:27.5', '8:00:27.4');
    expect(rowsOf(splitFailures, shorter, detectors)).toMatchObject([{ Split_Failure: 0 }]);
  });

  test('imputes a missing detector event halfway between the adjacent events', () => {
    const log = `
      8:00:05 81 1
      8:00:10 1 4
      8:00:12 82 1
      8:00:16 82 1
      8:00:20 8 4
      8:00:23 10 4
      8:00:40 81 1`;
    // The detector is occupied from 12 to 14 s, and again from 16 s.
    expect(rowsOf(splitFailures, log, detectors)).toEqual([
      { ...row, Green_Occupancy: 0.6, Red_Occupancy: 1 },
    ]);
  });

  test('has no rows if the log contains no detector-off events', () => {
    const log = '8:00:00 82 1\n8:00:10 1 4\n8:00:15 82 1\n8:00:20 8 4\n8:00:23 10 4\n8:00:30 82 1';
    expect(rowsOf(splitFailures, log, detectors)).toEqual([]);
  });

  test('skips cycles without a yellow event, and cycles before the first actuation', () => {
    const early = '8:00:00 1 4\n8:00:10 8 4\n8:00:13 10 4\n8:00:20 82 1\n8:00:21 81 1\n';
    const withoutYellow = '8:01:00 1 4\n8:01:13 10 4\n8:02:00 1 4';
    expect(rowsOf(splitFailures, early + withoutYellow, detectors)).toEqual([]);
  });
});

describe('phase_wait', () => {
  test('is the mean time from the last call to green, and counts waits of over 1.5 cycles', () => {
    const log = `
      8:00:00 132 60
      8:00:05 43 4
      8:00:10 43 4
      8:00:30 1 4
      8:01:00 43 4
      8:02:40 1 4`;
    // The phase waits 20 s for its first green and 100 s for its second. The cycle length is 60 s.
    const row = { TimeStamp, Phase: 4, AvgPhaseWait: 60, MaxPhaseWait: 100 };
    expect(rowsOf(phaseWait, log)).toEqual([{ ...row, TotalSkips: 1 }]);
    // In free operation, the measure assumes a cycle length of 140 s.
    const free = log.replace('132 60', '132 0');
    expect(rowsOf(phaseWait, free)).toEqual([{ ...row, TotalSkips: 0 }]);
  });

  test('excludes waits that began during a preemption or within two minutes after it', () => {
    const log = `
      8:00:00 43 1
      8:00:01 102 1
      8:00:10 1 1
      8:00:20 43 2
      8:00:30 1 2
      8:01:00 104 1
      8:02:59 43 3
      8:03:00 43 4
      8:03:10 1 3, 1 4`;
    const phases = rowsOf(phaseWait, log).map(({ Phase }) => Phase);
    expect(phases).toEqual([1, 4]);
    // A preemption without an end event is ignored, so the measure includes the waiting times of
    // all phases.
    expect(rowsOf(phaseWait, log.replace('104 1', '105 1'))).toHaveLength(4);
  });
});

test('ped_delay is the mean time from the first button press to the walk signal', () => {
  const log = `
    8:00:00 90 4
    8:00:10 90 4
    8:00:30 21 4
    8:00:32 90 4
    8:00:37 22 4
    8:00:40 90 4
    8:01:30 21 4`;
  // The two pedestrian delays are 30 s and 50 s. A button press during the walk signal is not
  // counted.
  expect(rowsOf(pedDelay, log)).toEqual([{ TimeStamp, Phase: 4, AvgPedDelay: 40, Samples: 2 }]);
});

test('full_ped counts walk services, actuations and unique actuations, and estimates the volume', () => {
  const log = `
    8:00:00 90 4
    8:00:15 90 4
    8:00:40 90 4, 21 4
    8:14:00 90 4
    8:20:00 67 4, 90 4
    8:30:00 1 2`;
  // A button press is not counted if it is the first in the log or follows the previous press
  // within 15 s. This leaves 3, 1 and 0 presses in the three hours. The volume estimate adds 1.1063
  // pedestrians per hour who cross without pressing the button.
  const [quarter, hour] = [1.1063 / 4, 0.7167 * 3 + 0.0599 * 9];
  const rows = rowsOf(fullPed, log);
  const counts = { Phase: 4, PedServices: 1 };
  expect(rows).toEqual([
    {
      TimeStamp,
      ...counts,
      PedActuation: 4,
      Unique_Actuations: 2,
      Estimated_Volumes: expect.closeTo((hour * 2) / 3 + quarter, 9),
    },
    {
      TimeStamp: next,
      ...counts,
      PedActuation: 1,
      Unique_Actuations: 1,
      Estimated_Volumes: expect.closeTo(0.7167 + 0.0599 + quarter, 9),
    },
    {
      TimeStamp: at('8:30'),
      Phase: 4,
      PedServices: 0,
      PedActuation: 0,
      Unique_Actuations: 0,
      Estimated_Volumes: quarter,
    },
  ]);
});
