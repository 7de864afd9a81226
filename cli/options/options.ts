/**
 * Options shared by several commands, and parsers for option values. Values are validated during
 * parsing, so that Commander includes the option name in the error message.
 */

import { isIP } from 'node:net';
import { availableParallelism } from 'node:os';
import { Argument, InvalidArgumentError, Option } from 'commander';
import { validateSocketPath } from '../../cabinet/host/address.ts';
import { shippedDistrict } from '../../runtime/district/files/district-file.ts';
import { INSPECTOR_URL } from '../../runtime/district/inspector-client.ts';
import type { LampsKind } from '../../runtime/district/lamp-driver/lamp-hardware.ts';
import type { KeyOptions } from '../../runtime/keys/keyring.ts';
import type { NetworkOptions } from '../../runtime/network-options.ts';
import {
  type NodesPerIntersection,
  nodesPerIntersectionChoices,
} from '../../simulation/district/shared-district.ts';
import { validateUnicastAddress } from '../../transport/host-addresses.ts';
import { parseSeeds } from '../../transport/seed-peers/seed-peers.ts';
import { durationInRange, positiveDurationUpTo } from './durations.ts';
import { natsOptions } from './nats-options.ts';

const JOBS_MAX = 64;

/** Returns a parser for an integer between `min` and `max`, inclusive. */
export const integerInRange =
  (min: number, max: number) =>
  (text: string): number => {
    const value = Number(text);
    if (!Number.isInteger(value) || value < min || value > max) {
      throw new InvalidArgumentError(`It must be an integer between ${min} and ${max}.`);
    }
    return value;
  };

/** Parses a number of seconds, from 0 to one day. */
export const parseSeconds = durationInRange(0, 86_400, 's');

/**
 * The red clearance time for a SUMO scenario. A number sets the time in seconds for all signals.
 * The value `network` keeps the times from the signal programs in the SUMO network.
 */
export type RedClearance = number | 'network';

export const parseRedClearance = (text: string): RedClearance =>
  text === 'network' ? text : parseSeconds(text);

/** Parses a traffic demand in vehicles per hour. */
export const parseVehiclesPerHour = integerInRange(0, 100_000);

/** Parses the lamp output: `terminal`, `memory` or `files:DIR`. */
export const parseLampsKind = (text: string): LampsKind => {
  if (text === 'terminal' || text === 'memory') return { kind: text };
  if (/^files:./.test(text)) return { kind: 'files', folder: text.slice('files:'.length) };
  throw new InvalidArgumentError('It must be terminal, memory or files:DIR.');
};

/** Parses a duration in seconds that is greater than zero and at most ten minutes. */
export const parseShortDuration = positiveDurationUpTo(600, 's');

/** Parses the path of a Unix socket. */
export const parseSocketPath = (text: string): string => {
  const problem = validateSocketPath(text);
  if (problem !== undefined) throw new InvalidArgumentError(`It cannot be used: ${problem}.`);
  return text;
};

const parseUrl = (text: string, schemes: readonly string[], remedy: string): URL => {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url && schemes.includes(url.protocol)) return url;
  throw new InvalidArgumentError(remedy);
};

/** Parses the WebSocket URL of an inspector. */
const parseWebSocketUrl = (text: string): string =>
  parseUrl(
    text,
    ['ws:', 'wss:'],
    'It must begin with ws:// or wss://. To use the default URL, put the option last.',
  ).href;

export const parseHttpUrl = (text: string): URL =>
  parseUrl(text, ['http:', 'https:'], 'It must begin with http:// or https://.');

/** Creates `--inspect [url]`, for commands that run nodes. */
export const inspectOption = (): Option =>
  new Option(
    '--inspect [url]',
    `stream statechart events to an inspector (${INSPECTOR_URL} if no URL is given)`,
  )
    .preset(INSPECTOR_URL)
    .argParser(parseWebSocketUrl);

/**
 * Creates `--reference`, which runs a simulation on the XState interpreter instead of on compiled
 * machines.
 */
export const referenceOption = (): Option =>
  new Option(
    '--reference',
    'run the machines on the XState interpreter; slower, but gives the same result',
  );

/** Creates the `[district]` argument, for commands that read a file but reach no cluster. */
export const districtFileArgument = (description = 'district file'): Argument =>
  new Argument('[district]', description).default(shippedDistrict, 'districts/arterial.json');

export const parseIpv4Address = (text: string): string => {
  if (isIP(text) !== 4) throw new InvalidArgumentError('It must be an IPv4 address of this host.');
  return text;
};

const parseLocalAddress = (text: string): string => {
  const problem = validateUnicastAddress(parseIpv4Address(text));
  if (problem !== undefined) throw new InvalidArgumentError(problem);
  return text;
};

/** Creates `--interface`, for commands that use the network. */
export const interfaceOption = (): Option =>
  new Option(
    '--interface <ip>',
    'address of the network interface to use; 127.0.0.1 keeps all traffic on this machine',
  )
    .argParser(parseLocalAddress)
    .default('127.0.0.1', '127.0.0.1');

/** Parses seed peers that are separated by commas, semicolons or spaces. An empty list is valid. */
const parsePeers = (text: string, previous: readonly string[] = []): string[] => {
  const peers = [...new Set([...previous, ...text.split(/[\s,;]+/).filter(Boolean)])];
  try {
    parseSeeds(peers);
  } catch (error) {
    throw new InvalidArgumentError(
      `It must be a list such as 10.0.0.1,x2.example.net: ${(error as Error).message}.`,
    );
  }
  return peers;
};

/** The environment variable that sets `--peers`, for example in the file of a systemd unit. */
const PEERS_VARIABLE = 'GREENWAVE_PEERS';

/** Creates `--interface` and `--peers`, for every command that joins or listens to a district. */
export const networkOptions = (): Option[] => [
  interfaceOption(),
  new Option(
    '--peers <hosts>',
    'comma-separated addresses or DNS names of seed peers, for networks without multicast',
  )
    .env(PEERS_VARIABLE)
    .argParser(parsePeers),
];

/** Returns the arguments that pass `--interface` and `--peers` on to a child process. */
export const networkArguments = ({ interface: address, peers }: NetworkOptions): string[] => [
  '--interface',
  address,
  ...(peers === undefined ? [] : ['--peers', peers.join()]),
];

/** Creates `--ttl`, for commands that run nodes. */
export const ttlOption = (): Option =>
  new Option('--ttl <hops>', 'multicast TTL; 1 keeps packets within the local network')
    .argParser(integerInRange(0, 255))
    .default(1);

/** Creates `--jobs`, for commands that can run in parallel on all cores. */
export const jobsOption = (): Option =>
  new Option('--jobs <count>', 'number of parallel processes')
    .argParser(integerInRange(1, JOBS_MAX))
    .default(availableParallelism(), 'one per core');

/** Creates the `--contents` option, which adds message payloads to the printed journal. */
export const contentsOption = (): Option =>
  new Option('--contents', 'with --json: include message payloads, detectors, calls and forecasts');

/** Creates `--quiet`, for the services whose output is stored for a long time. */
export const quietOption = (): Option =>
  new Option('--quiet', 'omit routine output, such as messages, stages and normal lamp changes');

/** Creates `--key-file`, for commands that communicate with a district. */
export const keyFileOption = (): Option =>
  new Option('--key-file <file>', 'key of this board, person or gateway, from greenwave key add');

/** Returns the arguments that pass `--key-file` on to a child process. */
export const keyFileArguments = ({ keyFile }: KeyOptions): string[] =>
  keyFile === undefined ? [] : ['--key-file', keyFile];

/** Creates `--insecure`, for commands that use the network. */
export const insecureOption = (): Option =>
  new Option(
    '--insecure',
    'run without authentication at real signals or on a shared network; anyone on this host or ' +
      'that network can issue commands',
  );

/** Creates the options shared by all operator commands that act on a running district. */
export const operatorOptions = (): Option[] => [
  ...networkOptions(),
  keyFileOption(),
  insecureOption(),
  ...natsOptions(false),
  new Option('--json', 'print the result as JSON'),
];

/**
 * Creates the `--crashes` option, which sets the crash report directory of a long-running command.
 */
export const crashesOption = (): Option =>
  new Option(
    '--crashes <dir>',
    'directory for crash reports (default: per district, in the user’s state directory)',
  );

/** Creates `--event-log`, for commands that read or write the event logs of intersections. */
export const eventLogOption = (): Option =>
  new Option(
    '--event-log <dir>',
    'directory for event logs (default: event-log, next to the crash report directory)',
  );

const SEEDS_MAX = 100_000;

/** Parses an inclusive range of seeds, such as `1..200`. */
export const parseSeedRange = (text: string): number[] => {
  const [, first, last] = /^(\d+)\.\.(\d+)$/.exec(text) ?? [];
  const [from, to] = [Number(first), Number(last)];
  if (first === undefined || from > to || to - from >= SEEDS_MAX) {
    throw new InvalidArgumentError('It must be a range such as 1..200.');
  }
  return Array.from({ length: to - from + 1 }, (_, k) => from + k);
};

/** Parses the number of nodes that jointly control each intersection. */
export const parseSharerCount = (text: string): NodesPerIntersection => {
  const sharers = nodesPerIntersectionChoices.find((known) => `${known}` === text);
  if (sharers) return sharers;
  throw new InvalidArgumentError(`It must be one of ${nodesPerIntersectionChoices.join(', ')}.`);
};

/** Parses a list of indices into a fault schedule, such as `3,17,21`. */
export const parseIndexList = (text: string): number[] => {
  if (!/^(\d+(,\d+)*)?$/.test(text))
    throw new InvalidArgumentError('It must be a list such as 3,17,21.');
  return text === '' ? [] : text.split(',').map(Number);
};

/**
 * Creates the `--scenario-root` option, which sets the directory in which a SUMO scenario may
 * read and write files.
 */
export const scenarioRootOption = (): Option =>
  new Option(
    '--scenario-root <folder>',
    'directory in which the scenario may read and write files (default: the scenario’s directory)',
  );
