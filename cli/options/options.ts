/**
 * Options that several commands share, and parsers for option values. Values are checked while they
 * are parsed, so that an error message names the option.
 */

import { isIP } from 'node:net';
import { availableParallelism } from 'node:os';
import { Argument, InvalidArgumentError, Option } from 'commander';
import { shippedDistrict } from '../../runtime/files/district-file.ts';
import { INSPECTOR_URL } from '../../runtime/inspector-client.ts';
import type { KeyOptions } from '../../runtime/keys/keyring.ts';
import type { LampsKind } from '../../runtime/lamp-hardware.ts';
import { type Sharers, sharerCounts } from '../../simulation/district/shared-town.ts';
import { addressFault } from '../../transport/host-addresses.ts';
import { natsOptions } from './nats-options.ts';

const JOBS_MAX = 64;

/** A whole number within bounds. */
export const wholeNumber =
  (least: number, most: number) =>
  (text: string): number => {
    const value = Number(text);
    if (!Number.isInteger(value) || value < least || value > most) {
      throw new InvalidArgumentError(`It must be a whole number from ${least} to ${most}.`);
    }
    return value;
  };

/** Seconds, at most a day. */
export const seconds = (text: string): number => {
  const value = Number(text);
  if (text.trim() === '' || !(value >= 0 && value <= 86_400)) {
    throw new InvalidArgumentError('It must be a number of seconds, at most a day.');
  }
  return value;
};

/** Red after yellow in a SUMO scenario: as long for all, or as the network’s program has it. */
export type RedClearance = number | 'network';

export const redClearance = (text: string): RedClearance =>
  text === 'network' ? text : seconds(text);

/** Vehicles per hour. */
export const perHour = wholeNumber(0, 100_000);

/** `terminal`, `memory` or `files:DIR`. */
export const lampsKind = (text: string): LampsKind => {
  if (text === 'terminal' || text === 'memory') return { kind: text };
  if (/^files:./.test(text)) return { kind: 'files', folder: text.slice('files:'.length) };
  throw new InvalidArgumentError('It must be terminal, memory or files:DIR.');
};

/** A duration in seconds: above zero, at most ten minutes. */
export const shortDuration = (text: string): number => {
  const value = Number(text);
  if (text.trim() === '' || !(value > 0 && value <= 600)) {
    throw new InvalidArgumentError('It must be a number of seconds, more than 0, at most 600.');
  }
  return value;
};

const urlOf = (text: string, schemes: readonly string[], remedy: string): URL => {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url && schemes.includes(url.protocol)) return url;
  throw new InvalidArgumentError(remedy);
};

/** The address of an inspector. */
const webSocket = (text: string): string =>
  urlOf(
    text,
    ['ws:', 'wss:'],
    'It must begin with ws:// or wss://, or be left out at the end of the line.',
  ).href;

export const webPage = (text: string): URL =>
  urlOf(text, ['http:', 'https:'], 'It must begin with http:// or https://.');

/** `--inspect [url]`, an option of every command that runs nodes. */
export const inspectOption = (): Option =>
  new Option(
    '--inspect [url]',
    `stream statecharts to an inspector (${INSPECTOR_URL} when no URL is given)`,
  )
    .preset(INSPECTOR_URL)
    .argParser(webSocket);

/** `--reference`: runs a simulation on XState's own interpreter instead of the stepper. */
export const referenceOption = (): Option =>
  new Option(
    '--reference',
    'let XState’s own interpreter step the machines: slower, with the same result',
  );

/** `[district]`, an argument of every command that has a default district. */
export const districtArgument = (description = 'district file'): Argument =>
  new Argument('[district]', description).default(shippedDistrict, 'districts/arterial.json');

export const interfaceAddress = (text: string): string => {
  if (isIP(text) !== 4) throw new InvalidArgumentError('It must be an IPv4 address of this host.');
  return text;
};

const ownAddress = (text: string): string => {
  const fault = addressFault(interfaceAddress(text));
  if (fault !== undefined) throw new InvalidArgumentError(fault);
  return text;
};

/** `--interface`, an option of every command that uses a network. */
export const interfaceOption = (): Option =>
  new Option(
    '--interface <ip>',
    'address of the network interface to use; 127.0.0.1 stays on this machine',
  )
    .argParser(ownAddress)
    .default('127.0.0.1', '127.0.0.1');

/** `--ttl`, an option of every command that runs nodes. */
export const ttlOption = (): Option =>
  new Option('--ttl <hops>', 'how far multicast goes: 1 stays within the local network')
    .argParser(wholeNumber(0, 255))
    .default(1);

/** `--jobs`, an option of every command that can use all cores. */
export const jobsOption = (): Option =>
  new Option('--jobs <count>', 'processes at once')
    .argParser(wholeNumber(1, JOBS_MAX))
    .default(availableParallelism(), 'one for each core');

/** `--contents`, an option of every command that prints journals of nodes. */
export const contentsOption = (): Option =>
  new Option('--contents', 'with --json: include the contents of messages (a fifth more output)');

/** `--key-file`, an option of every command that talks to a district. */
export const keyFileOption = (): Option =>
  new Option('--key-file <file>', 'keys of the district (greenwave key makes them)');

/** The same option for a child process. */
export const keyFileArguments = ({ keyFile }: KeyOptions): string[] =>
  keyFile === undefined ? [] : ['--key-file', keyFile];

/** `--insecure`, an option of every command that uses a network. */
export const insecureOption = (): Option =>
  new Option('--insecure', 'use no keys although others may be there: anybody can command');

/** Options of every command that an operator gives to a running district. */
export const operatorOptions = (): Option[] => [
  interfaceOption(),
  keyFileOption(),
  insecureOption(),
  ...natsOptions(false),
  new Option('--json', 'print one JSON object'),
];

/** `--crashes`, an option of every long-running command. */
export const crashesOption = (): Option =>
  new Option(
    '--crashes <dir>',
    "folder of reports of crashes (default: of this district, in the user's state)",
  );

/** `--event-log`, an option of the commands that write or read the event logs of intersections. */
export const eventLogOption = (): Option =>
  new Option(
    '--event-log <dir>',
    'folder of event logs (default: event-log, beside the folder of reports of crashes)',
  );

const SEEDS_MAX = 100_000;

/** A number above 0, at most `most`. */
export const positive =
  (most: number) =>
  (text: string): number => {
    const value = Number(text);
    if (text.trim() === '' || !(value > 0 && value <= most)) {
      throw new InvalidArgumentError(`It must be a number above 0, at most ${most}.`);
    }
    return value;
  };

/** A range of seeds, such as `1..200`. */
export const seedRange = (text: string): number[] => {
  const [, first, last] = /^(\d+)\.\.(\d+)$/.exec(text) ?? [];
  const [from, to] = [Number(first), Number(last)];
  if (first === undefined || from > to || to - from >= SEEDS_MAX) {
    throw new InvalidArgumentError('It must be a range such as 1..200.');
  }
  return Array.from({ length: to - from + 1 }, (_, k) => from + k);
};

/** How many nodes share each intersection. */
export const sharerCount = (text: string): Sharers => {
  const sharers = sharerCounts.find((known) => `${known}` === text);
  if (sharers) return sharers;
  throw new InvalidArgumentError(`It must be one of ${sharerCounts.join(', ')}.`);
};

/** Positions of faults in a schedule, such as `3,17,21`. */
export const positionList = (text: string): number[] => {
  if (!/^(\d+(,\d+)*)?$/.test(text)) throw new InvalidArgumentError('It must be like 3,17,21.');
  return text === '' ? [] : text.split(',').map(Number);
};

/** For commands that run or read a SUMO scenario. */
export const reachOption = (): Option =>
  new Option(
    '--reach <folder>',
    'where the scenario may read and write files (default: its own folder)',
  );
