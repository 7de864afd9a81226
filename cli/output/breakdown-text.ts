/** Formats the vehicle account of a SUMO run, and its delay by class, intersection and approach. */
import { withStreet } from '../../formats/sumo/network/approach-names.ts';
import { formatTable } from '../../runtime/io/fitted-table.ts';
import { pluralise } from '../../runtime/pluralise.ts';
import type { RunFigures } from '../../studies/drive/summary/run-figures.ts';

/** Maximum number of intersections in the text. The JSON output has all of them. */
const INTERSECTIONS_SHOWN_MAX = 10;
const TABLE_STYLE = { align: 'right', frameless: { gap: 2 } } as const;

/** Names the loaded vehicles that did not simply drive. Returns no line if there are none. */
export const formatVehicleAccount = (figures: RunFigures): string[] => {
  const list = (entries: readonly (readonly [number, string])[]) =>
    entries.flatMap(([count, text]) => (count > 0 ? [`${count} ${text}`] : [])).join(', ');
  const charged = list([
    [figures.discarded, 'discarded by SUMO before departure (max-depart-delay)'],
    [figures.removed, 'removed by SUMO after a collision or a jam'],
  ]);
  const excluded = list([
    [figures.notDue, 'due after the end'],
    [figures.skipped, 'skipped (scale or invalid route)'],
    [figures.unmeasured, 'without trip output (remove the tripinfo device parameters)'],
  ]);
  return [
    ...(charged ? [`${charged}; each counts as delayed until the end of the run`] : []),
    ...(excluded
      ? [`SUMO loaded ${pluralise(figures.loaded, 'vehicle')}; not counted: ${excluded}`]
      : []),
  ];
};

export const formatBreakdown = (figures: RunFigures): string[] => [
  ...formatClasses(figures),
  ...formatIntersections(figures),
];

const formatClasses = ({ classes, occupants, meanOccupantDelayS }: RunFigures): string[] => {
  if (classes.length === 0) return [];
  const rows = classes.map(({ vehicleClass, vehicles, meanDelayS, meanStops }) => [
    vehicleClass,
    `${vehicles}`,
    meanDelayS.toFixed(1),
    meanStops.toFixed(1),
  ]);
  const table = formatTable(['class', 'vehicles', 'delay (s)', 'stops'], rows, TABLE_STYLE);
  const perPerson =
    meanOccupantDelayS === undefined
      ? []
      : [`mean delay per person ${meanOccupantDelayS.toFixed(1)} s (${occupants} in vehicles)`];
  return ['', table, ...perPerson, ''];
};

const formatIntersections = ({ intersections }: RunFigures): string[] => {
  if (intersections.length === 0) return [];
  const shown = [...intersections]
    .sort((a, b) => b.meanDelayS - a.meanDelayS)
    .slice(0, INTERSECTIONS_SHOWN_MAX);
  const table = formatTable(
    ['intersection, approach', 'vehicles', 'delay (s)', 'queue (vehicles): mean', '95 %', 'max'],
    shown.flatMap(({ id, vehicles, meanDelayS, approaches }) => [
      [shortenId(id), `${vehicles}`, meanDelayS.toFixed(1)],
      ...approaches.map((approach) => [
        withStreet(`  from ${approach.name}`, approach.street),
        `${approach.vehicles}`,
        approach.meanDelayS.toFixed(1),
        approach.meanQueueVehicles.toFixed(1),
        approach.p95QueueVehicles.toFixed(0),
        approach.maxQueueVehicles.toFixed(0),
      ]),
    ]),
    TABLE_STYLE,
  );
  const omitted = intersections.length - shown.length;
  return [table, ...(omitted > 0 ? [`${omitted} more with less delay; see --json`] : []), ''];
};

/** SUMO names a cluster of junctions after all its members. */
const ID_CHARACTERS_MAX = 36;

export const shortenId = (id: string): string =>
  id.length > ID_CHARACTERS_MAX ? `${id.slice(0, ID_CHARACTERS_MAX - 1)}…` : id;
