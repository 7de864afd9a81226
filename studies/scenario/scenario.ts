/**
 * Builds a SUMO scenario from a Synchro file: the network, an hour of demand, the programs and the
 * district.
 *
 * SUMO's drivers never make oncoming traffic brake, so a permitted left turn has less capacity than
 * in the analysis. Against 400, 800 and 1,200 vehicles an hour on two lanes, it served 508 ± 16,
 * 242 ± 37 and 145 ± 18 vehicles an hour instead of 549, 334 and 187 (58 s of green in a cycle of
 * 100 s, SUMO 1.15, seeds 1 to 5 of 55 minutes, 95 % intervals).
 */

import { join } from 'node:path';
import type { Warning } from '../../formats/import/imported-district.ts';
import { formatHourInstruction } from '../../formats/sumo/io/counted-hour.ts';
import { formatStreetInstruction, type StreetRecord } from '../../formats/sumo/io/street-record.ts';
import { readSumoNetwork, type SumoNetwork } from '../../formats/sumo/network/sumo-network.ts';
import { formatProgramFile } from '../../formats/sumo/programs/program-file.ts';
import type { SumoProgram } from '../../formats/sumo/programs/signal-programs.ts';
import type { PeakHour } from '../../formats/synchro/counts/peak-hour.ts';
import { isUsable } from '../../formats/synchro/import/import-utdf.ts';
import type { Warn } from '../../formats/synchro/utdf/cells.ts';
import { readControllers } from '../../formats/synchro/utdf/controller-reader.ts';
import { SynchroError, type Tables } from '../../formats/synchro/utdf/tables.ts';
import type { ReportActivity } from '../../protocol/activity.ts';
import {
  type ForceOption,
  type OutputFile,
  writeOutputFiles,
} from '../../runtime/files/output-file.ts';
import { formatZones, keepActuatedZones } from './baseline-zones.ts';
import { buildRoutes, type Route } from './demand.ts';
import { type DetectorLink, listDetectorLinks } from './detector-links.ts';
import { importDistrict, type ScenarioDistrict } from './district.ts';
import { buildLayout, type Layout } from './layout.ts';
import { buildNetwork } from './network.ts';
import { buildPrograms, draftPrograms, importSignals } from './programs.ts';
import { divideRoads, type EdgesOf } from './road-edges.ts';
import { formatRouteFile, HOUR_S } from './route-file.ts';
import { recordStreet } from './street-record.ts';
import { formatDocument, formatElement } from './xml-elements.ts';

export interface CorridorScenario extends ScenarioDistrict {
  readonly layout: Layout;
  readonly edgesOf: EdgesOf;
  readonly networkText: string;
  readonly network: SumoNetwork;
  readonly street: StreetRecord;
  readonly routes: readonly Route[];
  readonly programs: readonly SumoProgram[];
  readonly warnings: readonly Warning[];
}

interface ScenarioOptions {
  /** The controllers to include. */
  readonly ids: readonly string[];
  /** Runs actuated controllers on their full splits, instead of as SUMO's NEMA programs. */
  readonly fixedTime?: boolean | undefined;
  /** Gives the crossings the pedestrians of the file's `PedCalls`. Default: true. */
  readonly pedestrians?: boolean | undefined;
  readonly onProgress?: ReportActivity | undefined;
}

/** Rejects with `SynchroError` if the file lacks data, and with `SumoError` if netconvert fails. */
export const buildScenario = async (
  tables: Tables,
  { ids, fixedTime = false, pedestrians = true, onProgress }: ScenarioOptions,
): Promise<CorridorScenario> => {
  const warnings: Warning[] = [];
  const warn: Warn = (warning) => warnings.push(warning);
  const all = readControllers(tables);
  const selected = all.filter((one) => ids.includes(one.id) && isUsable(one, warn));
  if (selected.length === 0) {
    const [first] = warnings;
    throw new SynchroError(`no signal can be simulated (${first?.place}: ${first?.message})`);
  }
  const layout = buildLayout(tables, { selected, all }, warn);
  const routes = buildRoutes(layout, warn);
  const edgesOf = divideRoads(layout);
  const recorded = recordStreet(tables, { layout, edgesOf }, warn);
  const build = async <T>(links: readonly DetectorLink[], meanwhile: () => T) => {
    onProgress?.('building the network with netconvert');
    const { text, result } = await buildNetwork(layout, { edgesOf, links, meanwhile });
    const network = await readSumoNetwork([text]);
    const options = {
      layout,
      network,
      street: recorded,
      actuated: fixedTime ? [] : ids,
      averagesGreens: !fixedTime,
      hasPedestrians: pedestrians,
    };
    onProgress?.('converting the signal programs');
    return { text, network, options, draft: draftPrograms(tables, options), result };
  };
  const plain = await build([], () => importSignals(layout, tables).original.imported.district);
  // Only the network's right of way tells which lanes need a detector link.
  const {
    network: roads,
    draft: { exported },
  } = plain;
  const links = listDetectorLinks({ layout, edgesOf, network: roads, programs: exported.programs });
  const importChosen = () => importDistrict(tables, ids, plain.result);
  const {
    text: networkText,
    network,
    options,
    draft,
    result: district,
  } = links.length > 0 ? await build(links, importChosen) : { ...plain, result: importChosen() };
  const programs = buildPrograms(tables, options, warn, draft);
  const street = keepActuatedZones(recorded, layout, programs);
  return { layout, edgesOf, networkText, network, street, routes, programs, warnings, ...district };
};

const FILES = {
  scenario: 'corridor.sumocfg',
  network: 'corridor.net.xml',
  routes: 'corridor.rou.xml',
  programs: 'corridor.add.xml',
  street: 'corridor.street.json',
};

/** Counts of several days take the schedule of the first. */
const formatPeakHour = ({ from, days: [day] }: PeakHour): string =>
  formatHourInstruction({ weekday: day?.weekday?.slice(0, 3).toLowerCase(), from });

/** Writes a scenario into an existing folder, and returns the paths of its files. */
export const writeScenario = (
  folder: string,
  scenario: CorridorScenario & { readonly peakHour?: PeakHour | undefined },
  { durationS = HOUR_S, force }: ForceOption & { readonly durationS?: number | undefined } = {},
): typeof FILES => {
  const outputs: OutputFile[] = [];
  const add = (name: string, contents: string) => {
    const path = join(folder, name);
    outputs.push({ path, contents });
    return path;
  };
  const options = Object.entries({
    'net-file': FILES.network,
    'route-files': FILES.routes,
    'additional-files': FILES.programs,
    begin: 0,
    end: durationS,
  }).map(([name, value]) => formatElement(name, { value }));
  const instructions = [
    ...(scenario.peakHour ? [formatPeakHour(scenario.peakHour)] : []),
    formatStreetInstruction(FILES.street),
  ];
  const { plan, district } = scenario;
  const street = { ...scenario.street, plan, district };
  const paths = {
    network: add(FILES.network, scenario.networkText),
    routes: add(FILES.routes, formatRouteFile(scenario.routes, scenario.edgesOf, durationS)),
    programs: add(
      FILES.programs,
      formatProgramFile(scenario.programs, formatZones(scenario.street)),
    ),
    street: add(FILES.street, `${JSON.stringify(street, undefined, 2)}\n`),
    scenario: add(FILES.scenario, formatDocument('configuration', [...instructions, ...options])),
  };
  writeOutputFiles(outputs, { force });
  return paths;
};
