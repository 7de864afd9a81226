/**
 * Forms the lane groups of a Synchro node, with their flows and saturation flows.
 *
 * Source: Highway Capacity Manual 2000, chapter 16. Lane utilisation, and turns that have both their
 * own and a shared lane, follow Synchro's results. None of Synchro's computed columns is read.
 */
import type { Controller } from '../../../formats/synchro/utdf/controller.ts';
import type { LaneColumn } from '../../../formats/synchro/utdf/lane-column.ts';
import { STANDARD_LANE_WIDTH_M } from '../../../formats/synchro/utdf/lanes.ts';
import {
  ALL_HEADINGS,
  defaultExitOf,
  HEADINGS,
  type Heading,
} from '../../../formats/synchro/utdf/movements.ts';
import { sumFlows } from '../../../machines/signals/timing-search/model/network.ts';
import { changeOf, selectPhases } from '../../../machines/signals/timing-search/model/phases.ts';
import type { LaneGroup } from '../../../machines/signals/timing-search/model/search-input.ts';
import { sumOf } from '../../../protocol/arithmetic.ts';

/** The traffic of one movement in one lane group. */
export interface Stream {
  readonly column: LaneColumn;
  /** The vehicles of the whole hour. `flowVph` is their rate in its busiest quarter. */
  readonly volumeVph: number;
  readonly flowVph: number;
}

export interface SynchroGroup extends LaneGroup {
  /** The column that has the lanes. */
  readonly column: LaneColumn;
  readonly streams: readonly Stream[];
}

const TURNS = { l: 'left', t: 'left', s: 'through', r: 'right' } as const;
/** Lane utilisation factors for one lane, two lanes and so on. */
const UTILISATION = {
  s: [1, 0.95, 0.91, 0.86, 0.81, 0.76],
  l: [1, 0.97, 0.94],
  t: [1, 0.97, 0.94],
  r: [1, 0.88, 0.76],
};
/** The limits of the share of a turn that uses the shared lane beside its own. */
const SHARED_LANE_SHARE = { min: 0.1, max: 0.5 };
/** Each 30 ft of width add one lane's flow. */
const WIDTH_SCALE_M = 9.144;
const BUS_BLOCKAGE_S = 14.4;

const isLeft = ({ turn }: LaneColumn): boolean => turn === 'l' || turn === 't';
const isRight = ({ turn }: LaneColumn): boolean => turn === 'r';
export const sumVolumes = (streams: readonly { readonly volumeVph: number }[]): number =>
  sumOf(streams.map(({ volumeVph }) => volumeVph));

/** True if a lane group has more traffic than a permanent green would serve. */
export const isImpossible = ({ streams, saturationVph }: SynchroGroup): boolean =>
  sumVolumes(streams) > saturationVph;

export const wholeVolumeOf = ({ volumeVph }: LaneColumn): number => Math.round(volumeVph || 0);

const flowOf = ({ volumeVph = 0, peakHourFactor }: LaneColumn) =>
  Math.round(volumeVph / peakHourFactor);

/** `columns` are those of one node. The controller's timing sets the density of pedestrians. */
export const buildLaneGroups = (
  columns: readonly LaneColumn[],
  controller: Controller,
  isFast: (heading: Heading) => boolean = () => false,
): SynchroGroup[] =>
  ALL_HEADINGS.flatMap((heading) => {
    const approach = columns.filter((column) => column.heading === heading);
    const hosts = approach.filter(({ lanes }) => lanes > 0);
    /** Returns the neighbouring groups whose traffic may also use the lanes of `host`. */
    const findGuests = (host: LaneColumn) => {
      const k = hosts.indexOf(host);
      return [host.sharesLeft && hosts[k - 1], host.sharesRight && hosts[k + 1]].flatMap((one) =>
        one && one.turn !== 's' ? one : [],
      );
    };
    const streams = assignStreams(approach, hosts, findGuests);
    return hosts.map((column): SynchroGroup => {
      const partners = hosts.filter(
        (other) =>
          findGuests(other).includes(column) ||
          (column.turn === 's' && findGuests(column).includes(other)),
      );
      const factors = UTILISATION[partners.length > 0 ? 's' : column.turn];
      const laneCount = column.lanes + sumOf(partners.map(({ lanes }) => lanes));
      const effectiveLanes = column.lanes * (factors[Math.min(laneCount, factors.length) - 1] ?? 1);
      const own = streams.get(column) ?? [];
      const findOccupancy = (turn: LaneColumn) =>
        computePedestrianOccupancy(turn, column, controller);
      return {
        id: identify(column),
        turn: TURNS[column.turn],
        column,
        streams: own,
        flowVph: sumFlows(own),
        fastVph: isFast(heading) ? sumFlows(own.filter((one) => one.column.turn === 's')) : 0,
        lanes: column.lanes,
        ...readPhases(column, own),
        ...findConflicts(column, own, columns),
        lostTimeAdjustS: column.lostTimeAdjustS,
        storageM: column.storageM,
        storageLanes: column.storageLanes,
        effectiveLanes,
        saturationVph:
          column.statedSaturationVph ||
          effectiveLanes * computeLaneSaturationVph(column, own, findOccupancy),
        pedestrianFactor: isRight(column) ? 1 - findOccupancy(column) : 1,
      };
    });
  });

const identify = ({ node, key }: LaneColumn): string => `${node} ${key}`;

/** Lanes that only turns use may have their phases in the columns of those turns. */
const readPhases = (
  { isFree, protectedBy, permittedBy }: LaneColumn,
  streams: readonly Stream[],
) => {
  if (isFree) return { protectedBy: [], permittedBy: [] };
  if (protectedBy.length + permittedBy.length > 0) return { protectedBy, permittedBy };
  return {
    protectedBy,
    permittedBy: streams.flatMap(({ column }) => [...column.protectedBy, ...column.permittedBy]),
  };
};

const findConflicts = (
  host: LaneColumn,
  streams: readonly Stream[],
  columns: readonly LaneColumn[],
): Pick<LaneGroup, 'leftTurn' | 'turnOnRed'> => {
  const listOthers = (isFoe: (column: LaneColumn) => boolean) =>
    columns.filter((one) => one.heading !== host.heading && isFoe(one)).map(identify);
  const lefts = streams.filter(({ column, flowVph }) => flowVph > 0 && isLeft(column));
  const rights = streams.filter(({ column }) => isRight(column) && column.allowsTurnOnRed);
  const left = isLeft(host) ? host : lefts[0]?.column;
  const isPermitted = left && (left.permittedBy.length > 0 || left.protectedBy.length === 0);
  const isOncoming = (one: LaneColumn) =>
    one.turn === 's' && (one.to === host.from || defaultExitOf(one) === HEADINGS[host.heading]);
  return {
    leftTurn:
      isPermitted && !host.isFree
        ? {
            share: sumFlows(lefts) / (sumFlows(streams) || 1),
            protectedBy: left.protectedBy,
            opposing: listOthers(isOncoming),
          }
        : undefined,
    turnOnRed: {
      flowVph: sumFlows(rights),
      merging: listOthers(({ to }) => to === rights[0]?.column.to),
    },
  };
};

const assignStreams = (
  approach: readonly LaneColumn[],
  hosts: readonly LaneColumn[],
  findGuests: (host: LaneColumn) => LaneColumn[],
): Map<LaneColumn, Stream[]> => {
  const streams = new Map(
    hosts.map((host) => {
      const users = approach.filter((column) => findHost(approach, column) === host);
      return [
        host,
        users.map((column) => ({
          column,
          volumeVph: wholeVolumeOf(column),
          flowVph: flowOf(column),
        })),
      ];
    }),
  );
  for (const host of hosts) {
    const linked = [host, ...findGuests(host)];
    const perLaneVph =
      sumFlows(linked.flatMap((one) => streams.get(one) ?? [])) /
      sumOf(linked.map(({ lanes }) => lanes));
    for (const guest of linked.slice(1)) {
      const stream = streams.get(guest)?.find(({ column }) => column === guest);
      if (!stream?.flowVph) continue;
      const balanced = 1 - (perLaneVph * guest.lanes) / stream.flowVph;
      const share =
        guest.sharedLaneShare ??
        Math.min(SHARED_LANE_SHARE.max, Math.max(SHARED_LANE_SHARE.min, balanced));
      const flowVph = Math.round(stream.flowVph * share);
      const volumeVph = Math.round(stream.volumeVph * share);
      stream.flowVph -= flowVph;
      stream.volumeVph -= volumeVph;
      streams.get(host)?.push({ column: guest, volumeVph, flowVph });
    }
  }
  return streams;
};

/** Returns the column whose lanes a movement uses: its own, a shared one, or else the nearest. */
const findHost = (approach: readonly LaneColumn[], column: LaneColumn): LaneColumn | undefined => {
  if (column.lanes > 0) return column;
  const k = approach.indexOf(column);
  const left = approach.slice(0, k).findLast(({ lanes }) => lanes > 0);
  const right = approach.slice(k).find(({ lanes }) => lanes > 0);
  return right?.sharesLeft ? right : (left ?? right);
};

const computeLaneSaturationVph = (
  host: LaneColumn,
  streams: readonly Stream[],
  findOccupancy: (turn: LaneColumn) => number,
): number => {
  const flowVph = sumFlows(streams);
  const average = (read: (column: LaneColumn) => number | boolean) =>
    flowVph > 0
      ? sumOf(streams.map((one) => one.flowVph * Number(read(one.column)))) / flowVph
      : Number(read(host));
  // Without traffic nothing turns, as in Synchro.
  const [leftShare, rightShare] = flowVph > 0 ? [average(isLeft), average(isRight)] : [0, 0];
  const factors = [
    1 + (host.widthM - STANDARD_LANE_WIDTH_M) / WIDTH_SCALE_M,
    1 / (1 + average(({ heavyShare }) => heavyShare)),
    1 - host.gradePercent / 200,
    host.isTownCentre ? 0.9 : 1,
    Math.max(0.05, 1 - (BUS_BLOCKAGE_S * host.busStopsPerHour) / 3600 / host.lanes),
    1 - 0.15 * rightShare,
    leftShare === 1 ? 0.95 : 1 / (1 + 0.05 * leftShare),
    // A right turn from a shared lane has no arrow, so it always yields to pedestrians.
    isRight(host) ? 1 : 1 - average((column) => isRight(column) && findOccupancy(column)),
  ];
  return factors.reduce((product, factor) => product * factor, host.idealFlowVph);
};

/** Returns the share of a green in which pedestrians block a turn (chapter 16, appendix D). */
const computePedestrianOccupancy = (
  { pedestriansPerHour }: LaneColumn,
  host: LaneColumn,
  { phases, cycleS }: Controller,
): number => {
  const own = selectPhases(
    phases,
    host.permittedBy.length > 0 ? host.permittedBy : host.protectedBy,
  );
  const greenS = sumOf(own.map((phase) => phase.splitS - changeOf(phase) - host.lostTimeAdjustS));
  const perGreenHour = Math.min(5000, pedestriansPerHour * (greenS > 0 ? cycleS / greenS : 1));
  return perGreenHour <= 1000 ? perGreenHour / 2000 : 0.4 + perGreenHour / 10_000;
};
