/** Finds the streets that run through several signals, and the through lanes of each direction. */

import { NEIGHBOUR_DISTANCE_MAX_M } from '../../../formats/synchro/import/links.ts';
import {
  buildSignalGroups,
  type PhasedGroup,
} from '../../../formats/synchro/import/signal-groups.ts';
import { normaliseStreet } from '../../../formats/synchro/utdf/signal-selection.ts';
import type { Route, ThroughStop } from '../../../machines/signals/timing-search/model/network.ts';
import { assert } from '../../../protocol/assert.ts';
import type { DistrictFile } from '../../../protocol/district/district.ts';
import {
  type Corridor,
  type CorridorDirection,
  layOutCorridors,
  type Stop,
} from '../../../simulation/time-space/corridor.ts';
import { areCoordinated, type SynchroSignal } from './network.ts';

export interface SynchroStop extends ThroughStop {
  readonly signal: SynchroSignal;
  /** The signal groups that control the through traffic. */
  readonly lamps: readonly PhasedGroup[];
  readonly street: string | undefined;
}

/** One direction of an arterial. */
export interface SynchroRoute extends Route {
  readonly way: CorridorDirection;
  readonly stops: readonly SynchroStop[];
}

/** A street, or a section of a long one. */
export interface Arterial {
  readonly title: string;
  /** The names that the street has along its length. */
  readonly names: readonly string[];
  /** The id and the cross street of each signal. */
  readonly labels: ReadonlyMap<string, string>;
  readonly corridor: Corridor;
  readonly routes: readonly SynchroRoute[];
}

type Layout = Pick<DistrictFile, 'intersections' | 'links'>;

/** With more signals, the bars of a diagram overlap, and a green band rarely passes them all. */
const SECTION_SIGNALS_MAX = 8;
/** A retiming has its own search, so the limits of a district's planner do not apply. */
const WHOLE_STREETS = { wholeStreets: true };

/** `layout` is the import of `signals`. */
export const findArterials = (layout: Layout, signals: readonly SynchroSignal[]): Arterial[] => {
  const byId = new Map(signals.map((signal) => [signal.controller.id, signal]));
  return findSections(layout).map((corridor) => {
    const routes = corridor.ways.map((way) => ({
      way,
      stops: way.stops.map((stop, k) => readStop(stop, way.stops[k - 1], byId)),
    }));
    return { ...nameArterial(corridor, routes, byId), corridor, routes };
  });
};

/** Divides each long street into sections that share their end signals. */
const findSections = ({ intersections, links = [] }: Layout): Corridor[] =>
  layOutCorridors({ intersections, links }, WHOLE_STREETS).flatMap((corridor) => {
    const street = corridor.stops.map(({ intersection }) => intersection);
    const count = Math.ceil((street.length - 1) / (SECTION_SIGNALS_MAX - 1));
    if (count === 1) return corridor;
    const startOf = (k: number) => Math.round((k * (street.length - 1)) / count);
    return Array.from({ length: count }, (_, k) =>
      street.slice(startOf(k), startOf(k + 1) + 1),
    ).flatMap((section) =>
      layOutCorridors({ intersections: section, links }, WHOLE_STREETS).slice(0, 1),
    );
  });

const readStop = (
  { intersection, groups, distanceM, travelMs }: Stop,
  previous: Stop | undefined,
  signals: ReadonlyMap<string, SynchroSignal>,
): SynchroStop => {
  const [signal, from] = [intersection, previous?.intersection].map(
    (one) => one && signals.get(one.id),
  );
  assert(signal !== undefined, 'every intersection of the district was analysed');
  const lamps = buildSignalGroups(signal.controller).filter(({ group }) =>
    groups.includes(group.id),
  );
  const movements = lamps.flatMap((one) => one.movements);
  const approach = signal.approaches.find(({ node, heading }) =>
    movements.some((one) => one.node === node && one.heading === heading),
  );
  const group = approach?.groups.find(({ column }) => column.turn === 's');
  return {
    signal,
    isCoordinated:
      from !== undefined &&
      Math.abs(distanceM - (previous?.distanceM ?? 0)) <= NEIGHBOUR_DISTANCE_MAX_M &&
      areCoordinated(from.controller, signal.controller),
    phases: lamps.flatMap(({ protectedBy, permittedBy }) => [...protectedBy, ...permittedBy]),
    travelS: travelMs / 1000,
    lamps,
    street: approach?.street,
    lanes: approach && group && { approach, group },
  };
};

const nameArterial = (
  { stops }: Corridor,
  routes: readonly SynchroRoute[],
  signals: ReadonlyMap<string, SynchroSignal>,
) => {
  const spellings = routes.flatMap((route) => route.stops.flatMap(({ street }) => street || []));
  const own = new Map(spellings.map((name) => [normaliseStreet(name), name]));
  const labels = stops.map(({ intersection: { id } }) => {
    const cross = signals
      .get(id)
      ?.approaches.find(({ street }) => street && !own.has(normaliseStreet(street)));
    return [id, `${id} ${cross?.street ?? ''}`.trim()] as const;
  });
  const names = own.size > 0 ? [...own.values()] : ['Street'];
  return {
    title: `${names.join(' / ')}, from signal ${labels[0]?.[0]} to ${labels.at(-1)?.[0]}`,
    names,
    labels: new Map(labels),
  };
};
