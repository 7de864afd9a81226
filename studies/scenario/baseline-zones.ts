/**
 * Gives each lane of a NEMA program a zone of its own length. By itself, SUMO's controller knows only
 * one length for all left-turn lanes and one for all others. A parameter that is named after a lane
 * replaces that lane's detector (`NEMALogic::init` in NEMAController.cpp).
 */

import type { RecordedLane, StreetRecord } from '../../formats/sumo/io/street-record.ts';
import type { SumoConnection, SumoNetwork } from '../../formats/sumo/network/sumo-network.ts';
import type { SumoProgram } from '../../formats/sumo/programs/signal-programs.ts';
import type { Layout } from './layout.ts';
import { formatElement } from './xml-elements.ts';

const zoneIdOf = ({ id }: RecordedLane): string => `zone-${id}`;

/** Removes the zones of the signals that have no NEMA program. */
export const keepActuatedZones = (
  street: StreetRecord,
  { signals }: Layout,
  programs: readonly SumoProgram[],
): StreetRecord => ({
  ...street,
  lanes: street.lanes.map((lane) => {
    const { baselineZoneM: _, ...withoutZone } = lane;
    const program = programs.find(({ light }) => light === signals.get(lane.node));
    return program?.type === 'NEMA' ? lane : withoutZone;
  }),
});

/**
 * Like a node, the controller puts a lane without a detector on recall. A phase that detects none of
 * its lanes cannot know when to gap out, so it is on maximum recall.
 */
const recallUndetectedLanes = (
  { light, phases, params }: SumoProgram,
  lanes: readonly RecordedLane[],
  { connections }: SumoNetwork,
): [string, string][] => {
  const undetected = new Set(lanes.flatMap(({ id, baselineZoneM }) => (baselineZoneM ? [] : id)));
  const own = connections.filter(({ signal }) => signal?.light === light);
  const isUndetected = ({ from, fromLane }: SumoConnection) =>
    undetected.has(`${from}_${fromLane}`);
  const served = phases.flatMap(({ nema, state }) => {
    const links = own.filter(({ signal }) => signal && state[signal.link] === 'G');
    return nema && links.some(isUndetected)
      ? { name: nema.name, key: links.every(isUndetected) ? 'maxRecall' : 'minRecall' }
      : [];
  });
  return [...Map.groupBy(served, ({ key }) => key)].map(([key, added]) => {
    const stated = params?.get(key)?.split(',').filter(Boolean) ?? [];
    return [key, [...new Set([...stated, ...added.map(({ name }) => name)])].join(',')];
  });
};

export const assignZones = (
  program: SumoProgram,
  { layout, street, network }: { layout: Layout; street: StreetRecord; network: SumoNetwork },
): SumoProgram => {
  if (program.type !== 'NEMA') return program;
  const lanes = street.lanes.filter(
    ({ node, baselineZoneM }) =>
      baselineZoneM !== undefined && layout.signals.get(node) === program.light,
  );
  const zones = lanes.map((lane) => [lane.id, zoneIdOf(lane)] as const);
  const recalls = recallUndetectedLanes(program, lanes, network);
  return { ...program, params: new Map([...(program.params ?? []), ...zones, ...recalls]) };
};

/** SUMO's controller needs a zone on every lane, so that of an undetected lane matches no vehicle. */
const BLIND_ZONE = { pos: -1, length: 1, vTypes: 'none' };

/** Formats the detectors. SUMO must load them before the programs. */
export const formatZones = ({ lanes }: StreetRecord): string[] =>
  lanes.flatMap((lane) =>
    lane.baselineZoneM === undefined
      ? []
      : formatElement('laneAreaDetector', {
          id: zoneIdOf(lane),
          lane: lane.id,
          ...(lane.baselineZoneM > 0
            ? { pos: -lane.baselineZoneM, length: lane.baselineZoneM }
            : BLIND_ZONE),
          friendlyPos: 'true',
          period: 3600,
          file: 'NUL',
        }),
  );
