/** Generates the traffic tables of the manual and the README from the file of results. */
import { readResults } from '../bench/control/results.ts';
import type { TableName } from '../bench/control/table-list.ts';
import { formatHeadline, TABLE_FORMATS } from '../bench/control/table-text.ts';

const readRows = (name: TableName) => readResults().rows.filter(({ table }) => table === name);

const generateTable = (name: TableName) => () => TABLE_FORMATS[name](readRows(name));

const describeConditions = (): string => {
  const { conditions, rows } = readResults();
  const problems = rows.flatMap(({ network, control, problem }) =>
    problem ? `**${network}, ${control}: ${problem}.**` : [],
  );
  const safety = problems.join(' ') || 'No run has a safety violation, or flashes without a fault.';
  return `The tables are those of Greenwave ${conditions.version} in SUMO ${conditions.sumo}, and do not depend on the host. ${safety}`;
};

export const TRAFFIC_SECTIONS = {
  trafficHeadline: () => formatHeadline(readRows('corridors')),
  trafficConditions: describeConditions,
  trafficCorridors: generateTable('corridors'),
  trafficFailures: generateTable('failures'),
  trafficNetworks: generateTable('networks'),
  trafficMaps: generateTable('maps'),
  trafficAutomaticRetiming: generateTable('automatic-retiming'),
  trafficSynchroRetiming: generateTable('synchro-retiming'),
};
