/** Records what a study needs of a Synchro file beyond SUMO's own files. */
import type { RecordedLane, StreetRecord } from '../../formats/sumo/io/street-record.ts';
import type { Warn } from '../../formats/synchro/utdf/cells.ts';
import { farEndOf, readLaneDetectors } from '../../formats/synchro/utdf/lane-detectors.ts';
import { readUnits } from '../../formats/synchro/utdf/streets.ts';
import type { Tables } from '../../formats/synchro/utdf/tables.ts';
import { roundToHundredths } from '../../protocol/arithmetic.ts';
import type { Layout } from './layout.ts';
import type { EdgesOf } from './road-edges.ts';

interface Streets {
  readonly layout: Layout;
  readonly edgesOf: EdgesOf;
}

/** Every lane with known detectors gets a `baselineZoneM`, whichever program it will have. */
export const recordStreet = (tables: Tables, streets: Streets, warn: Warn): StreetRecord => {
  const { layout, edgesOf } = streets;
  const name = nameStreet(layout);
  return {
    ...(name && { name }),
    lengthUnit: readUnits(tables, () => {}).lengthM === 1 ? 'm' : 'ft',
    lanes: recordLanes(tables, streets, warn),
    movements: layout.turns.map(({ column, from, to, lanes }) => ({
      node: column.node,
      movement: column.key.toUpperCase(),
      from: edgesOf(from).last.id,
      to: edgesOf(to).first.id,
      lanes: lanes.length,
      countedVph: Math.round(column.volumeVph ?? 0),
    })),
  };
};

/** Returns the name of the most approaches. A single intersection gets both of its streets. */
const nameStreet = ({ roads }: Layout): string => {
  const names = roads.flatMap(({ lanes, links }) => (lanes.length > 0 && links.at(-1)?.name) || []);
  const counts = [...Map.groupBy(names, (name) => name)];
  const most = Math.max(...counts.map(([, { length }]) => length));
  return counts.flatMap(([name, { length }]) => (length === most ? name : [])).join(' & ');
};

const recordLanes = (tables: Tables, { layout, edgesOf }: Streets, warn: Warn): RecordedLane[] =>
  layout.roads.flatMap((road) =>
    road.lanes.flatMap(({ lengthM, movements: [column] }, index) => {
      if (!column) return [];
      const edge = edgesOf(road).last;
      const detectors = readLaneDetectors(tables, column, warn);
      // SUMO's controller takes one zone, which must begin at the stop line.
      const reachM = Math.max(0, ...(detectors ?? []).map(farEndOf));
      return {
        id: `${edge.id}_${index}`,
        node: column.node,
        column: column.key.toUpperCase(),
        ...(Number.isFinite(lengthM) && { bayM: roundToHundredths(lengthM) }),
        ...(detectors && {
          detectors,
          baselineZoneM: roundToHundredths(Math.min(reachM, edge.lengthM)),
        }),
      };
    }),
  );
