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
import { type FileHandle, open } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { SumoError } from '../error.ts';
import { findSumo } from '../executables.ts';
import { streamNetworkText } from '../files.ts';
import { readSumoNetwork, type SumoNetwork } from '../sumo-network.ts';
import { createXmlReader } from '../xml.ts';

/** True if `head` is the start of an OpenStreetMap XML file. */
export const isStreetMap = (head: string): boolean =>
  /^\s*(<\?xml[^>]*>\s*)?(<!--[\s\S]*?-->\s*)*<osm[\s>]/.test(head);

const NETCONVERT_OPTIONS = [
  '--xml-validation',
  'never',
  '--no-warnings',
  // OpenStreetMap places signals at the stop line of each street, not on the junction node.
  '--tls.guess-signals',
  '--tls.discard-simple',
  '--tls.join',
  '--junctions.join',
  '--geometry.remove',
  '--ramps.guess',
  '--sidewalks.guess',
  '--crossings.guess',
];

/**
 * Converts a map. Throws `SumoError` if `netconvert` is missing or fails, or the map has no traffic
 * signals.
 */
export const convertStreetMap = async (file: string): Promise<SumoNetwork> => {
  const program = findSumo('netconvert', process.env);
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-map-'));
  try {
    const [map, network] = [join(folder, 'map.osm'), join(folder, 'map.net.xml')];
    await copyMap(file, map);
    const files = ['--osm-files', map, '--output-file', network];
    await promisify(execFile)(program, [...NETCONVERT_OPTIONS, ...files], { cwd: folder }).catch(
      ({ stderr = '', message }: { stderr?: string; message: string }) => {
        throw new SumoError(`netconvert failed: ${stderr.trim() || message}`);
      },
    );
    return await readSumoNetwork(streamNetworkText(network));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
};

const copyMap = async (from: string, to: string): Promise<void> => {
  const copy = await open(to, 'wx');
  try {
    if (!(await copyAndDetectSignals(from, copy))) {
      throw new SumoError('the map has no traffic signals (highway=traffic_signals)');
    }
  } finally {
    await copy.close();
  }
};

/** Copies the map while parsing it. Returns true if it contains traffic signals. */
const copyAndDetectSignals = async (from: string, copy: FileHandle): Promise<boolean> => {
  let hasSignals = false;
  const reader = createXmlReader({
    open: (name, { k, v }) => {
      const isSignalKey = name === 'tag' && (k === 'highway' || k === 'crossing');
      if (isSignalKey && v?.includes('traffic_signals')) hasSignals = true;
    },
    fail: (message) => {
      throw new SumoError(message);
    },
  });
  for await (const chunk of streamNetworkText(from)) {
    reader.write(chunk);
    await copy.write(chunk);
  }
  reader.end();
  return hasSignals;
};
