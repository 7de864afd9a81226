/** Checks that the event logs of a SUMO run are consistent with the statistics of the run. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import {
  DETECTOR_OFF,
  DETECTOR_ON,
  GREEN,
  GREEN_END,
} from '../../../formats/event-log/event-codes.ts';
import { readDetectors } from '../../../formats/event-log/files/detector-file.ts';
import { mergeLogs } from '../../../formats/event-log/files/events-in-order.ts';
import { scanLog } from '../../../formats/event-log/files/log-scan.ts';
import type { LogEvent } from '../../../formats/event-log/log-event.ts';
import { readScenario } from '../../../formats/sumo/scenario.ts';
import { drive } from '../../../studies/drive/drive-run.ts';
import { buildScenarioDistrict } from '../../../studies/drive/scenario-district.ts';
import { arrivalOnGreen } from '../../../studies/measures/arrival-on-green.ts';
import type { Row } from '../../../studies/measures/measure.ts';
import { removeFolder } from '../../remove-folder.ts';
import {
  isInstalled,
  makeSmallTown,
  warnIfSumoMissing,
} from '../../simulation/traffic/small-town.ts';

warnIfSumoMissing('the comparison of event logs with the statistics of a SUMO run');

/**
 * Returns the longest time, in seconds, that a vehicle waited at a stop line while its phase was
 * not green.
 */
const longestRedS = (events: readonly LogEvent[], lines: ReadonlyMap<number, number>): number => {
  const lit = new Set<number>();
  const occupancy = new Map<number, number>();
  const since = new Map<number, number>();
  let longestMs = 0;
  for (const { at, code, parameter } of events) {
    const phase = code === GREEN || code === GREEN_END ? parameter : lines.get(parameter);
    if (phase === undefined) continue;
    const count = occupancy.get(phase) ?? 0;
    if (code === GREEN) lit.add(phase);
    else if (code === GREEN_END) lit.delete(phase);
    else if (code === DETECTOR_ON) occupancy.set(phase, count + 1);
    else if (code === DETECTOR_OFF) occupancy.set(phase, count - 1);
    const waits = !lit.has(phase) && (occupancy.get(phase) ?? 0) > 0;
    if (waits && !since.has(phase)) since.set(phase, at);
    if (waits) continue;
    longestMs = Math.max(longestMs, at - (since.get(phase) ?? at));
    since.delete(phase);
  }
  return longestMs / 1000;
};

test.skipIf(!isInstalled)('a SUMO run writes event logs that match its statistics', async () => {
  const scenario = await readScenario(makeSmallTown().config);
  const times = { amber: 3, redClearance: 1, minGreen: 5, forecasts: true };
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-run-'));
  onTestFinished(() => removeFolder(folder));
  const outcome = await drive({
    scenario,
    district: buildScenarioDistrict(scenario, { control: 'actuated', ...times }),
    sensing: 'loops',
    seed: 1,
    endS: 900,
    teleportS: 300,
    eventLog: folder,
  });
  const detectors = await readDetectors(join(folder, 'detectors.csv'));
  const log = await scanLog(join(folder, 'events.csv'), { note: () => {} });
  const events: LogEvent[] = [];
  for await (const some of mergeLogs([log])) events.push(...some);

  const lines = detectors.filter(({ purpose }) => purpose === 'Presence');
  const phases = new Map(lines.map(({ channel, phase }) => [channel, phase]));
  // Allow a tolerance, because the SUMO run's statistics use whole seconds and include vehicles
  // that stop just before the induction loop.
  expect(outcome.longestRedS).toBeGreaterThan(10);
  expect(Math.abs(longestRedS(events, phases) - outcome.longestRedS)).toBeLessThanOrEqual(4);

  const rows: Row[] = [];
  const device = detectors[0]?.device ?? '';
  const cabinet = {
    device,
    detectors,
    binMs: 3_600_000,
    lastAt: () => log.to,
    toLocalTime: (at: number) => at,
    completeBins: () => [],
  };
  const count = arrivalOnGreen.count(cabinet, (row) => rows.push(row));
  for (const event of events) count.add(event);
  count.end();
  const sum = (of: (row: Row) => number) => rows.reduce((total, row) => total + of(row), 0);
  const all = sum((row) => Number(row['Total_Actuations']));
  const onGreen = sum((row) => Number(row['Total_Actuations']) * Number(row['Percent_AOG']));
  expect(all).toBeGreaterThanOrEqual(outcome.arrived);
  // Allow a tolerance, because the statistics of the SUMO run subtract queueing delay from arrival
  // times, which a vehicle detector cannot do.
  expect(Math.abs((100 * onGreen) / all - outcome.arrivalsOnGreenPercent)).toBeLessThan(10);
});
