/**
 * Runs one Tempe signal in SUMO twice, with the same traffic and stop-line detectors: under SUMO's
 * NEMA controller, and under Greenwave's actuated coordination. The greens of both runs are
 * measured from the signal states in SUMO.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { exportSumo } from '../../formats/sumo/export/export-sumo.ts';
import {
  type Junction,
  writeJunction,
  writeTraffic,
} from '../../formats/sumo/junction-scenario.ts';
import { startSumo } from '../../formats/sumo/sumo.ts';
import { get, setTrafficLight } from '../../formats/sumo/traci/commands.ts';
import { createSubscription } from '../../formats/sumo/traci/observations.ts';
import { laneArea, trafficLight } from '../../formats/sumo/traci/variables.ts';
import type { Lamp } from '../../protocol/cabinet/lamp.ts';
import type { DistrictFile } from '../../protocol/district/district.ts';
import { withDefaults } from '../../protocol/district/resolved-district.ts';
import { listViolations, startBench } from './controller-bench.ts';
import { findGroupId, findSpans } from './lamp-records.ts';
import { PresenceDetector } from './presence-detector.ts';
import type { FiledController, FiledMovement } from './utdf-reader.ts';

const STEP_S = 0.5;
const WARM_UP_CYCLES = 2;

export interface ComparisonOptions {
  readonly utdf: string;
  readonly district: DistrictFile;
  readonly seeds: readonly number[];
  readonly cycles: number;
  /** A temporary directory for SUMO's files. */
  readonly folder: string;
}

/** The greens of one phase in one run. */
export interface PhaseGreens {
  /** The mean green per cycle. A cycle in which the phase is skipped counts as 0 s. */
  readonly meanS: number;
  /** The number of greens per cycle. */
  readonly servedShare: number;
}

export interface PhaseComparison {
  readonly phase: number;
  readonly column: string;
  /** One entry for each seed. */
  readonly nema: readonly PhaseGreens[];
  readonly greenwave: readonly PhaseGreens[];
}

export const compareWithNema = async (
  filed: FiledController,
  { utdf, district, seeds, cycles, folder }: ComparisonOptions,
): Promise<PhaseComparison[]> => {
  // A NEMA controller never serves a phase without a call, so Greenwave's waiting limit is off too.
  const intersections = district.intersections
    .filter(({ id }) => id === filed.id)
    .map((one) => ({
      ...one,
      groups: one.groups.map((group) =>
        group.kind === 'vehicle' && !group.recall ? { ...group, skipWhenEmpty: true } : group,
      ),
    }));
  const own = { ...district, intersections };
  const junction = writeJunction(filed, folder);
  const exported = await exportSumo(withDefaults(own), junction.network, {
    file: utdf,
    plan: undefined,
  });
  if (!exported.text.includes('type="NEMA"')) throw new Error(JSON.stringify(exported.warnings));
  const program = join(folder, 'nema.add.xml');
  writeFileSync(program, exported.text);
  const durationS = (WARM_UP_CYCLES + cycles) * filed.cycleS;
  const runs: { nema: Recording; greenwave: Recording }[] = [];
  for (const seed of seeds) {
    const traffic = writeTraffic(junction, { seed, durationS, folder });
    const scenario = { filed, junction, traffic, seed, durationS };
    runs.push({
      nema: await record(scenario, { program }),
      greenwave: await record(scenario, { district: own }),
    });
  }
  return filed.phases.flatMap(({ number: phase }) => {
    const served = filed.movements.filter(({ protectedPhases }) => protectedPhases.includes(phase));
    const movement = ['T', 'L'].flatMap((turn) =>
      served.filter((one) => one.column[2] === turn),
    )[0];
    if (!movement) return [];
    const measure = (recording: Recording) =>
      measureGreens(recording, movement, { fromS: WARM_UP_CYCLES * filed.cycleS, cycles });
    return {
      phase,
      column: movement.column,
      nema: runs.map(({ nema }) => measure(nema)),
      greenwave: runs.map(({ greenwave }) => measure(greenwave)),
    };
  });
};

interface Scenario {
  readonly filed: FiledController;
  readonly junction: Junction<FiledMovement>;
  readonly traffic: string;
  readonly seed: number;
  readonly durationS: number;
}

interface Recording {
  /** The movement of each link of the traffic light. */
  readonly links: readonly (FiledMovement | undefined)[];
  readonly states: readonly { readonly atS: number; readonly state: string }[];
}

const stateSubscription = createSubscription(trafficLight, ['state']);
const zoneSubscription = createSubscription(laneArea, ['vehicleIds']);

/** Runs a scenario under a NEMA program, or under Greenwave with a district. */
const record = async (
  { filed: { id }, junction, traffic, seed, durationS }: Scenario,
  control: { readonly program: string } | { readonly district: DistrictFile },
): Promise<Recording> => {
  const additional = 'program' in control ? control.program : junction.detectors;
  const files = ['-n', junction.network, '-r', traffic, '-a', additional];
  const options = ['--seed', `${seed}`, '--step-length', `${STEP_S}`, '--no-warnings', 'true'];
  const { client, close } = await startSumo({
    args: [...files, ...options],
    environment: process.env,
  });
  try {
    const links = (await client.request(get(trafficLight, 'controlledLinks', id))).map(
      ([link]) =>
        junction.laneMovements.find(
          ({ lane, exit }) => link?.from === lane && link.to.startsWith(`${exit}_`),
        )?.movement,
    );
    const greenwave = 'district' in control ? connect(control.district, id, junction) : undefined;
    const zones = greenwave?.lanes.map((lane) => zoneSubscription.on(lane)) ?? [];
    await client.requestAll([stateSubscription.on(id), ...zones]);
    const states: { atS: number; state: string }[] = [];
    for (let atS = 0; atS < durationS; atS += STEP_S) {
      const wanted = greenwave && links.map(greenwave.showLink).join('');
      const observed = await client.step(wanted ? [setTrafficLight(id, 'state', wanted)] : []);
      states.push({ atS, state: stateSubscription.in(observed).get(id)?.state ?? '' });
      greenwave?.step(atS + STEP_S, (lane) => zoneSubscription.in(observed).get(lane)?.vehicleIds);
    }
    const violations = greenwave?.findViolations() ?? [];
    if (violations.length > 0) throw new Error(`${id}: ${violations[0]}`);
    return { links, states: [...states, { atS: durationS, state: '' }] };
  } finally {
    await close();
  }
};

const LINK_STATES: Partial<Record<Lamp, string>> = { green: 'G', greenPermissive: 'g', amber: 'y' };

/** Connects Greenwave's controller to the detectors and links of a junction. */
const connect = (
  district: DistrictFile,
  id: string,
  { laneMovements }: Junction<FiledMovement>,
) => {
  const bench = startBench(district, id, 'coordinated');
  const groupOf = new Map(
    laneMovements.map(({ movement }) => {
      const ids = district.intersections.map((one) => findGroupId(one, movement));
      return [movement, ids[0] ?? ''] as const;
    }),
  );
  const lanes = [...new Set(laneMovements.map(({ lane }) => lane))];
  const detectors = lanes.map((lane) => {
    const own = laneMovements.filter((one) => one.lane === lane);
    const groups = new Set(own.map(({ movement }) => groupOf.get(movement) ?? ''));
    return new PresenceDetector(lane, [...groups]);
  });
  return {
    lanes,
    findViolations: () => listViolations(bench),
    /** Returns SUMO's state of a link. A turn without a protected phase yields on green. */
    showLink: (movement: FiledMovement | undefined): string => {
      const lamp = bench.driver.lamps()[(movement && groupOf.get(movement)) ?? ''] ?? 'red';
      const state = LINK_STATES[lamp] ?? 'r';
      return movement?.protectedPhases.length === 0 ? state.toLowerCase() : state;
    },
    /** Samples the detectors, reports them every second, and advances the controller. */
    step: (atS: number, readZone: (lane: string) => readonly string[] | undefined): void => {
      for (const detector of detectors) detector.sample(readZone(detector.lane) ?? [], STEP_S);
      bench.clock.run(atS * 1000);
      if (!Number.isInteger(atS)) return;
      const readings = detectors.map((detector) => detector.read());
      bench.send({ type: 'sensors.read', sensing: 'loops', stepS: 1, readings });
    },
  };
};

/** Measures a phase at its through movement, or at the protected green of its left turn. */
const measureGreens = (
  { links, states }: Recording,
  movement: FiledMovement,
  { fromS, cycles }: { readonly fromS: number; readonly cycles: number },
): PhaseGreens => {
  const link = links.indexOf(movement);
  const letters = movement.permittedPhases.length > 0 ? ['G'] : ['G', 'g'];
  const greens = findSpans(
    states.filter(({ atS }) => atS >= fromS),
    ({ state }) => letters.includes(state.charAt(link)),
  );
  const totalS = greens.reduce((sum, green) => sum + green.untilS - green.fromS, 0);
  return { meanS: totalS / cycles, servedShare: greens.length / cycles };
};
