/** Generates the manual's traffic tables from the file of results. */
import { type Conditions, readResults } from '../bench/control/results.ts';
import {
  STREET_TABLE_NAMES,
  type StreetTableName,
  type TableName,
} from '../bench/control/table-list.ts';
import { TABLE_FORMATS } from '../bench/control/table-text.ts';

const readRows = (name: TableName) => readResults().rows.filter(({ table }) => table === name);

const generateTable = (name: TableName) => () => TABLE_FORMATS[name](readRows(name));

const formatVersions = ({ version, sumo }: Conditions) => `Greenwave ${version} in SUMO ${sumo}`;

const describeConditions = (): string => {
  const { conditions, earlier = {}, rows } = readResults();
  const problems = rows.flatMap(({ network, control, problem }) =>
    problem ? `**${network}, ${control}: ${problem}.**` : [],
  );
  const safety = problems.join(' ') || 'No run has a safety violation, or flashes without a fault.';
  const exceptions = Object.entries(earlier).map(
    ([table, own]) =>
      `The table of ${table.replace('-', ' ')} is still that of ${formatVersions(own)}.`,
  );
  return [
    `The tables are those of ${formatVersions(conditions)}, and do not depend on the host.`,
    ...exceptions,
    safety,
  ].join(' ');
};

const STREET_TITLES: Record<StreetTableName, string> = {
  'streets-zones': 'Adaptive control with the file’s detectors',
  'streets-loops': 'Adaptive control with advance loops',
  'streets-off-peak': 'Adaptive control at 60 % of the peak',
  'streets-retimed': 'The timing of `greenwave retime`',
};

const generateStreetTables = (): string =>
  STREET_TABLE_NAMES.filter((name) => readRows(name).length > 0)
    .map((name) => `#### ${STREET_TITLES[name]}\n\n${generateTable(name)()}`)
    .join('\n\n');

export const TRAFFIC_SECTIONS = {
  trafficStreets: generateStreetTables,
  trafficConditions: describeConditions,
  trafficFailures: generateTable('failures'),
  trafficNetworks: generateTable('networks'),
  trafficMaps: generateTable('maps'),
  trafficAutomaticRetiming: generateTable('automatic-retiming'),
  trafficSynchroRetiming: generateTable('synchro-retiming'),
};
