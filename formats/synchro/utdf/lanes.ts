/** Reads the lanes and the traffic of a Synchro node from the table [Lanes], in metres and hours. */
import { type Cells, integers, readCells, type Warn } from './cells.ts';
import type { LaneColumn } from './lane-column.ts';
import { ALL_HEADINGS, FREE, LANE_COUNTS, readSlots, TURNS } from './movements.ts';
import type { Range } from './numbers.ts';
import { readUnits } from './streets.ts';
import type { Tables } from './tables.ts';
import { restrictTurnsOnRed } from './turns-on-red.ts';

export const VOLUMES = { min: 0, max: 100_000, plausible: { min: 10, max: 10_000 } };
/** The length of a turn bay, or the distance of a detector, in feet or metres. */
export const APPROACH_LENGTHS = { min: 0, max: 100_000, plausible: { min: 3, max: 3000 } };
const PERCENT = { min: 0, max: 100 };
const IDEAL_FLOW_VPH = 1900;
const GRADES = { min: -50, max: 50 };
export const STANDARD_LANE_WIDTH_M = 3.6576;
const COLUMNS = ALL_HEADINGS.flatMap((heading) =>
  Object.entries(TURNS).map(([code, turn]) => ({ key: `${heading}${code}`, heading, turn })),
);

/**
 * Reads the columns of a node. Those of one approach are in order from left to right. Throws
 * `SynchroError` if a cell is damaged.
 */
export const readLaneColumns = (
  tables: Tables,
  node: string,
  warn: Warn = () => {},
): LaneColumn[] => {
  const records = tables.lanes.get(node);
  const { lengthM } = readUnits(tables, warn);
  const cellsOf = (key: string) =>
    readCells(tables, { table: 'Lanes', node, records, key, label: key.toUpperCase() }, warn);
  const exists = (key: string) => ['lanes', 'volume'].some((name) => records?.get(name)?.has(key));
  // The area type belongs to the node, and stands in any one column.
  const isTownCentre =
    records?.has('cbd') === true &&
    COLUMNS.some(({ key }) => cellsOf(key).optional('CBD', integers(0, 1)) === 1);
  const columns = COLUMNS.filter(({ key }) => exists(key)).map(({ key, heading, turn }) => {
    const cells = cellsOf(key);
    const column = { table: 'Links', node, records: tables.links.get(node), key: heading };
    const link = readCells(tables, { ...column, label: heading.toUpperCase() }, warn);
    return {
      node,
      key,
      heading,
      turn,
      from: link.text('Up ID') ?? cells.text('Up Node') ?? '',
      to: cells.text('Dest Node') ?? '',
      gradePercent:
        cellsOf(`${heading}t`).optional('Grade', GRADES) ?? link.optional('Grade', GRADES) ?? 0,
      isTownCentre,
      ...readGeometry(cells, lengthM),
      ...readTraffic(cells, { hasIdealFlows: records?.has('idealflow') === true }),
      ...readControl(cells),
    };
  });
  return restrictTurnsOnRed(tables, columns, warn);
};

/** Reads only the number of through lanes, which is all that a scenario needs of a neighbour. */
export const readThroughLanes = (tables: Tables, node: string, heading: string) => {
  const key = `${heading}t`;
  const column = { table: 'Lanes', node, records: tables.lanes.get(node), key };
  return readCells(tables, { ...column, label: key.toUpperCase() }, () => {}).optional(
    'Lanes',
    LANE_COUNTS,
  );
};

export const readSharing = (cells: Cells): Pick<LaneColumn, 'sharesLeft' | 'sharesRight'> => {
  const shared = cells.optional('Shared', integers(0, 3)) ?? 0;
  return { sharesLeft: shared % 2 === 1, sharesRight: shared >= 2 };
};

const readGeometry = (cells: Cells, unitM: number) => {
  const width = cells.optional('Width', { min: 1, max: 100 });
  const storage = cells.optional('Storage', APPROACH_LENGTHS);
  return {
    lanes: cells.expected('Lanes', LANE_COUNTS, 'it has no lane of its own') ?? 0,
    ...readSharing(cells),
    widthM: width === undefined ? STANDARD_LANE_WIDTH_M : width * unitM,
    storageM: storage ? storage * unitM : undefined,
    storageLanes: storage ? cells.optional('StLanes', LANE_COUNTS) : undefined,
  };
};

const readTraffic = (cells: Cells, { hasIdealFlows }: { hasIdealFlows: boolean }) => {
  const volume = cells.optional('Volume', VOLUMES);
  // A default is worth a warning only where there is traffic.
  const read = (record: string, range: Range, fallback: number) =>
    (volume ? cells.expected : cells.optional)(record, range, `${fallback} is assumed`) ?? fallback;
  const growthPercent = cells.optional('Growth', { min: 10, max: 1000 }) ?? 100;
  const sharedPercent = cells.optional('Traffic in shared lane', PERCENT);
  return {
    volumeVph: volume && (volume * growthPercent) / 100,
    peakHourFactor: read('PHF', { min: 0.25, max: 1 }, 0.92),
    heavyShare: read('HeavyVehicles', PERCENT, 2) / 100,
    // No count states this value, so only a file that has the record is expected to fill it.
    idealFlowVph: hasIdealFlows
      ? read('IdealFlow', { min: 100, max: 10_000 }, IDEAL_FLOW_VPH)
      : IDEAL_FLOW_VPH,
    statedSaturationVph: cells.text('SatFlow')?.startsWith('*')
      ? cells.optional('SatFlow', VOLUMES)
      : undefined,
    // Without the asterisk, the share is Synchro's result for the volumes that it had.
    sharedLaneShare: cells.text('Traffic in shared lane')?.startsWith('*')
      ? (sharedPercent ?? 0) / 100
      : undefined,
    pedestriansPerHour: cells.optional('Peds', VOLUMES) ?? 0,
    busStopsPerHour: cells.optional('BusStops', { min: 0, max: 250 }) ?? 0,
  };
};

const readControl = (cells: Cells) => {
  const read = (prefix: string) => readSlots(cells, prefix).map(({ phase }) => phase);
  const [protectedBy, permittedBy] = [read('Phase'), read('PermPhase')];
  return {
    protectedBy: protectedBy.filter((phase) => phase !== FREE),
    permittedBy: permittedBy.filter((phase) => phase !== FREE),
    isFree: [...protectedBy, ...permittedBy].includes(FREE),
    allowsTurnOnRed: cells.optional('Allow RTOR', integers(0, 1)) === 1,
    lostTimeAdjustS: cells.optional('Lost Time Adjust', { min: -60, max: 60 }) ?? 0,
  };
};
