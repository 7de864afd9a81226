/** The options of `greenwave spat` that apply to single intersections. */
import { isIP } from 'node:net';
import { InvalidArgumentError } from 'commander';
import type { Format } from '../../gateways/spat/formats.ts';
import { createIdentity, SIGNAL_GROUP_MAX } from '../../gateways/spat/identities.ts';
import { readMapFile } from '../../gateways/spat/map-file.ts';
import type { Destination, Site } from '../../gateways/spat/spat-sender.ts';
import { numbersOf } from '../../protocol/district/numbers.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { integerInRange } from './options.ts';

const IMMEDIATE_FORWARD_PORT = 1516;
const DEFAULT_DESTINATION = { address: '127.0.0.1', port: IMMEDIATE_FORWARD_PORT };

/** A value for one intersection, or for all of them if `intersection` is undefined. */
interface Scoped<T> {
  readonly intersection: string | undefined;
  readonly value: T;
}

export interface SiteOptions {
  readonly format: Format;
  readonly region?: number;
  readonly to?: readonly Scoped<Destination>[];
  readonly map?: readonly Scoped<string>[];
  readonly signalGroup?: readonly Scoped<readonly [group: string, number: number]>[];
}

/** Returns the parser of a repeatable option with an optional intersection before `separator`. */
const collectScoped =
  <T>(separator: string, parse: (text: string) => T) =>
  (text: string, previous: readonly Scoped<T>[] = []): Scoped<T>[] => {
    const at = text.indexOf(separator);
    const intersection = at < 0 ? undefined : text.slice(0, at);
    return [...previous, { intersection, value: parse(text.slice(at + 1)) }];
  };

export const collectDestination = collectScoped('=', (text): Destination => {
  const [, ipv6, ipv4, port] = /^(?:\[(.+)\]|([^:]+))(?::(\d+))?$/.exec(text) ?? [];
  const address = ipv6 ?? (ipv4 === 'localhost' ? '127.0.0.1' : ipv4) ?? text;
  if (isIP(address) === 0) {
    throw new InvalidArgumentError(
      'It must be an IP address, such as 192.0.2.7 or [2001:db8::7]:1516.',
    );
  }
  return { address, port: port ? integerInRange(1, 65_535)(port) : IMMEDIATE_FORWARD_PORT };
});

export const collectMapFile = collectScoped('=', (text) => text);

export const collectSignalGroup = collectScoped('/', (text) => {
  const [, group, number = ''] = /^(.+)=(\d+)$/.exec(text) ?? [];
  if (group === undefined)
    throw new InvalidArgumentError('It must be like walk-E=22 or a1/walk-E=22.');
  return [group, integerInRange(1, SIGNAL_GROUP_MAX)(number)] as const;
});

export const parsePsid = (text: string): string => {
  if (/^0x[0-9a-f]{1,8}$/i.test(text)) return text;
  throw new InvalidArgumentError('It must be a hexadecimal number, such as 0x8002.');
};

/** Returns the named intersections, or else all of them, with their options. */
export const resolveSites = (
  district: District,
  named: readonly string[],
  { format, region, to = [], map: maps = [], signalGroup = [] }: SiteOptions,
): Site[] => {
  const all = district.intersections;
  const chosen = named.length > 0 ? all.filter(({ id }) => named.includes(id)) : all;
  const scopes = [...to, ...maps, ...signalGroup].flatMap((one) => one.intersection ?? []);
  for (const [ids, known] of [
    [named, all],
    [scopes, chosen],
  ] as const) {
    const unknown = ids.find((id) => !known.some((one) => one.id === id));
    if (unknown === undefined) continue;
    const available = known.map(({ id }) => id).join(', ');
    throw new OperatorError(
      `intersection ${unknown} not found; available intersections: ${available}`,
    );
  }
  if (chosen.length > 1 && maps.some(({ intersection }) => intersection === undefined)) {
    throw new OperatorError(`a MAP belongs to one intersection; use --map ${chosen[0]?.id}=FILE`);
  }
  for (const {
    intersection,
    value: [group],
  } of signalGroup) {
    const scope = chosen.filter(({ id }) => id === (intersection ?? id));
    if (scope.some(({ groups }) => groups.some(({ id }) => id === group))) continue;
    const available = [...new Set(scope.flatMap(({ groups }) => groups.map(({ id }) => id)))];
    throw new OperatorError(
      `signal group ${group} not found; available groups: ${available.join(', ')}`,
    );
  }
  const numbers = numbersOf(district).intersections;
  const sites = chosen.flatMap((intersection) => {
    const { id } = intersection;
    const select = <T>(list: readonly Scoped<T>[]) =>
      list.filter((one) => (one.intersection ?? id) === id).map(({ value }) => value);
    const [file, another] = select(maps);
    if (another !== undefined) throw new OperatorError(`${id} has two MAP files; specify one`);
    const map = file === undefined ? undefined : readMapFile(file, format);
    const destinations = to.length > 0 ? select(to) : [DEFAULT_DESTINATION];
    if (destinations.length === 0 && named.length > 0) {
      throw new OperatorError(`${id} has no roadside unit; add --to ${id}=ADDRESS`);
    }
    const own = numbers.get(id);
    if (!own || destinations.length === 0) return [];
    const overrides = new Map(select(signalGroup));
    const identity = createIdentity(intersection, own, { map, region, overrides });
    return { identity, map, destinations, isExpected: named.length > 0 };
  });
  assertDistinct(sites);
  return sites;
};

/** Two intersections with one id would give receivers each other's greens. */
const assertDistinct = (sites: readonly Site[]): void => {
  const owners = new Map<string, string>();
  for (const { identity } of sites) {
    const [key, { id }] = [`${identity.region} ${identity.id}`, identity.intersection];
    if (owners.has(key)) {
      throw new OperatorError(
        `${owners.get(key)} and ${id} would both be sent as intersection ${identity.id}; give each its own MAP`,
      );
    }
    owners.set(key, id);
  }
};
