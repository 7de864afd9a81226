/**
 * Gives each lane of a NEMA program a zone of its own length. By itself, SUMO's controller knows only
 * one length for all left-turn lanes and one for all others. A parameter that is named after a lane
 * replaces that lane's detector (`NEMALogic::init` in NEMAController.cpp).
 */

import type { RecordedLane, StreetRecord } from '../../formats/sumo/io/street-record.ts';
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

export const assignZones = (
  program: SumoProgram,
  { signals }: Layout,
  { lanes }: StreetRecord,
): SumoProgram => {
  if (program.type !== 'NEMA') return program;
  const zones = lanes
    .filter(({ node, baselineZoneM }) => baselineZoneM && signals.get(node) === program.light)
    .map((lane) => [lane.id, zoneIdOf(lane)] as const);
  return { ...program, params: new Map([...(program.params ?? []), ...zones]) };
};

/** Formats the detectors. SUMO must load them before the programs. */
export const formatZones = ({ lanes }: StreetRecord): string[] =>
  lanes.flatMap((lane) =>
    lane.baselineZoneM
      ? formatElement('laneAreaDetector', {
          id: zoneIdOf(lane),
          lane: lane.id,
          pos: -lane.baselineZoneM,
          length: lane.baselineZoneM,
          friendlyPos: 'true',
          period: 3600,
          file: 'NUL',
        })
      : [],
  );
