/**
 * Measures the delay at one Tempe signal in SUMO under several controllers. All get the same
 * vehicles and the same SUMO seed. The virtual controller has a detector of 50 feet on every lane.
 * SUMO’s controller builds its own stop-line detectors, with the lengths in the file.
 */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { exportSumo } from '../../formats/sumo/export/export-sumo.ts';
import { findSumo } from '../../formats/sumo/io/executables.ts';
import { writeJunction, writeTraffic } from '../../formats/sumo/junction-scenario.ts';
import { VirtualController } from '../../gateways/ntcip/virtual-controller/controller.ts';
import { startSumoTraffic } from '../../gateways/ntcip/virtual-controller/sumo-traffic.ts';
import { readUtdfIntersection } from '../../gateways/ntcip/virtual-controller/utdf-database.ts';
import type { DistrictFile } from '../../protocol/district/district.ts';
import { withDefaults } from '../../protocol/district/resolved-district.ts';
import { readTrips } from '../../studies/drive/results/trips.ts';
import { VirtualCabinet } from './virtual-cabinet.ts';

const STEP_S = 0.5;
/** The time after the last arrival in which the queues clear. */
const CLEARING_S = 240;

/**
 * `nema`: SUMO's NEMA controller with the file's timing. `nemaFree`: the same without coordination
 * and with minimum instead of maximum recall. `adaptive`, `coordinated`: the virtual controller with
 * the file's timing, steered in that mode. Its phases with detectors also have minimum recall.
 */
export const CONTROLS = ['nema', 'nemaFree', 'adaptive', 'coordinated'] as const;
export type Control = (typeof CONTROLS)[number];

export interface ComparisonOptions {
  readonly utdf: string;
  readonly district: DistrictFile;
  readonly controls: readonly Control[];
  readonly seeds: readonly number[];
  readonly durationS: number;
  /** A temporary directory for SUMO's files. */
  readonly folder: string;
}

/**
 * Returns the mean delay per vehicle, including the wait to enter, for each control and seed.
 * Returns undefined if SUMO's NEMA controller cannot run the signal.
 */
export const compareDelays = async (id: string, options: ComparisonOptions) => {
  const { utdf, district, controls, seeds, durationS, folder } = options;
  const intersections = district.intersections.filter((one) => one.id === id);
  const [described] = intersections;
  if (!described) throw new Error(`${utdf} has no signal ${id}`);
  const intersection = readUtdfIntersection(readFileSync(utdf, 'utf8'), id);
  const junction = writeJunction(intersection, folder);
  const exported = await exportSumo(
    withDefaults({ ...district, intersections }),
    junction.network,
    {
      file: utdf,
      plan: undefined,
    },
  );
  if (!exported.text.includes('type="NEMA"')) return undefined;
  const [program, trips] = [join(folder, 'nema.add.xml'), join(folder, 'trips.xml')];
  const args = ['--tripinfo-output', trips, '--tripinfo-output.write-unfinished', 'true'];
  args.push('--tripinfo-output.write-undeparted', 'true', '--time-to-teleport', '-1');

  const runNema = (text: string, traffic: string, seed: number) => {
    writeFileSync(program, text);
    const files = ['-n', junction.network, '-r', traffic, '-a', program, '-X', 'never'];
    const settings = ['--seed', seed, '--step-length', STEP_S, '--end', durationS + CLEARING_S];
    execFileSync(findSumo('sumo', process.env), [...files, ...settings.map(String), ...args], {
      stdio: 'ignore',
    });
  };
  const runSteered = async (control: 'adaptive' | 'coordinated', traffic: string, seed: number) => {
    const { database } = intersection;
    const phases = database.phases.map((phase) =>
      phase.recall === 'maximum' && database.vehicleDetectors.includes(phase.number)
        ? { ...phase, recall: 'minimum' as const }
        : phase,
    );
    const controller = new VirtualController({ ...database, phases });
    const scenario = { intersection, junction, traffic, seed, stepS: STEP_S, args };
    const { step, close } = await startSumoTraffic(controller, scenario);
    const cabinet = new VirtualCabinet({
      controller,
      step,
      intersection: { ...described, control },
      steering: {},
    });
    const plan = district.plans?.[0]?.intersections.find((one) => one.id === id) ?? null;
    if (control === 'coordinated') cabinet.supervisor.update({ plan, offsetMs: 0 });
    await cabinet.run(durationS + CLEARING_S).finally(close);
    if (cabinet.modes.some(({ mode }) => mode.startsWith('suspended'))) {
      throw new Error(`${id}, seed ${seed}: ${JSON.stringify(cabinet.modes)}`);
    }
  };

  const delaysS = new Map(controls.map((control) => [control, [] as number[]]));
  for (const seed of seeds) {
    const traffic = writeTraffic(junction, { seed, durationS, folder });
    for (const control of controls) {
      if (control === 'nema') runNema(exported.text, traffic, seed);
      else if (control === 'nemaFree') runNema(toFreeOperation(exported.text), traffic, seed);
      else await runSteered(control, traffic, seed);
      delaysS.get(control)?.push(readTrips(readFileSync(trips, 'utf8')).meanDelayS);
    }
  }
  return delaysS;
};

const toFreeOperation = (program: string): string => {
  const pattern = (key: string) => new RegExp(`(key="${key}" value=")([^"]*)`);
  const recalls = ['minRecall', 'maxRecall'].map((key) => pattern(key).exec(program)?.[2]);
  return program
    .replace(pattern('coordinate-mode'), '$1false')
    .replace(pattern('maxRecall'), '$1')
    .replace(pattern('minRecall'), (_, start) => start + recalls.filter(Boolean).join());
};
