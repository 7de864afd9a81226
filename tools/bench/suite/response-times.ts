/**
 * The `preemption` and `lamps` benchmarks, which measure the time from an operator's command to the
 * lamp change.
 */
import { readDistrict, shippedDistrict } from '../../../runtime/district/files/district-file.ts';
import { measureLampLatency } from '../lamp-latency.ts';
import { LATENCY_KINDS, selectLatencies } from '../lamp-samples.ts';
import { preemptionBoundMs } from '../preemption/bound.ts';
import {
  exceedsBound,
  type PreemptionSample,
  simulatePreemptions,
} from '../preemption/simulated-calls.ts';
import { type BenchRun, log } from './run.ts';

/**
 * Simulates preemption calls in the bundled example district, and compares the response times with
 * their theoretical upper bound.
 */
export const benchPreemption = async ({ options, table }: BenchRun): Promise<void> => {
  const district = readDistrict(shippedDistrict);
  const samples: PreemptionSample[] = [];
  for (let seed = 1; seed <= options.seeds; seed += 1) {
    log(`preemption, seed ${seed} of ${options.seeds} …`);
    samples.push(...(await simulatePreemptions(district, seed)));
  }
  const addRow = (scope: string, selected: readonly PreemptionSample[], boundMs: number) =>
    table.add(
      { label: `preemption to green, ${scope}`, unit: 's', limit: `${boundMs / 1000} + latency` },
      selected.map(({ responseMs }) => responseMs / 1000),
    );
  const boundMs = Math.max(...district.intersections.map(preemptionBoundMs));
  addRow('all calls', samples, boundMs);
  const delayed = samples.filter(({ responseMs }) => responseMs > 0);
  addRow('calls that had to wait for green', delayed, boundMs);
  for (const intersection of district.intersections) {
    const local = samples.filter((sample) => sample.intersection === intersection.id);
    addRow(intersection.id, local, preemptionBoundMs(intersection));
  }
  table.add(
    { label: 'preemption command latency', unit: 'ms' },
    samples.map(({ latencyMs }) => latencyMs),
  );
  const late = samples.filter(exceedsBound).length;
  table.note(`${late} of ${samples.length} preemption calls exceeded the maximum response time.`);
  if (late > 0) process.exitCode = 1;
};

/**
 * Measures lamp latency with real processes, in a district with short signal timings and shared
 * intersections.
 */
export const benchLamps = async ({ options, port, table }: BenchRun): Promise<void> => {
  const samples = await measureLampLatency({ port: port + 80, count: options.calls, log });
  for (const kind of LATENCY_KINDS) {
    const { values, missed } = selectLatencies(samples, kind);
    table.add(
      { label: kind, unit: 's' },
      values.map((ms) => ms / 1000),
    );
    if (missed > 0) table.note(`${kind}: ${missed} of ${values.length + missed} timed out`);
  }
};
