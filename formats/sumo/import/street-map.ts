/**
 * Converts an OpenStreetMap file to a SUMO network by running `netconvert` in a temporary
 * directory.
 *
 * The map is untrusted, and a DOCTYPE could make `netconvert` fetch external files. `netconvert`
 * therefore gets a copy that has passed our own parser, which rejects DOCTYPEs. The copy's name
 * also contains no commas, which `netconvert` would treat as list separators.
 */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import type { DrivingSide } from '../../../protocol/district/district.ts';
import type { ImportedDistrict } from '../../import/imported-district.ts';
import { decideSide, type SideDecision, type SideTags } from '../driving-side.ts';
import { SumoError } from '../io/error.ts';
import { findSumo } from '../io/executables.ts';
import { streamNetworkText } from '../io/files.ts';
import { readSumoNetwork, type SumoNetwork } from '../network/sumo-network.ts';
import { listNetconvertOptions, scanStreetMap } from '../street-map-file.ts';

/**
 * Converts a map. Throws `SumoError` if `netconvert` is missing or fails, or the map has no traffic
 * signals.
 */
export const convertStreetMap = async (
  file: string,
  chosen?: DrivingSide,
): Promise<{ network: SumoNetwork; decision: SideDecision }> => {
  const program = findSumo('netconvert', process.env);
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-map-'));
  try {
    const [map, network] = [join(folder, 'map.osm'), join(folder, 'map.net.xml')];
    const decision = decideSide(await copyMap(file, map), chosen);
    const options = [
      '--xml-validation',
      'never',
      '--no-warnings',
      ...listNetconvertOptions(decision.side),
    ];
    const files = ['--osm-files', basename(map), '--output-file', basename(network)];
    await promisify(execFile)(program, [...options, ...files], { cwd: folder }).catch(
      ({ stderr = '', message }: { stderr?: string; message: string }) => {
        throw new SumoError(`netconvert failed: ${stderr.trim() || message}`);
      },
    );
    return { network: await readSumoNetwork(streamNetworkText(network)), decision };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
};

const copyMap = async (from: string, to: string): Promise<SideTags> => {
  const copy = await open(to, 'wx');
  try {
    return await scanStreetMap(from, (chunk) => copy.write(chunk));
  } finally {
    await copy.close();
  }
};

const GUESSED_TIMES = {
  place: 'map',
  message:
    'has no signal timing, so all programs, ambers and red clearances are guesses of netconvert; ' +
    'replace them with the values from the field',
};

/** States the side at every intersection, and warns of what the map leaves open. */
export const applySide = (
  { district, warnings }: ImportedDistrict,
  { side, doubt }: SideDecision,
): ImportedDistrict => {
  const intersections = district.intersections.map((intersection) => ({
    drivingSide: side,
    ...intersection,
  }));
  const message =
    `${doubt}. The wrong side mirrors the conflicts; ` +
    'check the side, which --driving-side left or right sets';
  const doubts = doubt === undefined ? [] : [{ place: 'map', message }];
  return {
    district: { ...district, intersections },
    warnings: [...doubts, GUESSED_TIMES, ...warnings],
  };
};
