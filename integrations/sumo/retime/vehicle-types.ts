/** Finds the class and the length of the vehicle types that a scenario defines. */
import { streamNetworkText } from '../files.ts';
import type { SumoScenario } from '../scenario.ts';

export interface VehicleType {
  readonly vehicleClass: string;
  /** The length of road that a vehicle takes up in a queue. */
  readonly spacingM: number;
}

/** SUMO's default lengths of the common vehicle classes, and its default gap in a queue. */
const LENGTHS_M = new Map([
  ['bicycle', 1.6],
  ['moped', 2.1],
  ['motorcycle', 2.2],
  ['truck', 7.1],
  ['bus', 12],
  ['coach', 14],
  ['trailer', 16.5],
  ['tram', 22],
]);
const CAR_LENGTH_M = 5;
const GAP_M = 2.5;
export const CAR: VehicleType = { vehicleClass: 'passenger', spacingM: CAR_LENGTH_M + GAP_M };

const TYPE_TAG = /<vType\s[^<>]*>/g;
const TAG_CHARACTERS_MAX = 16_384;

/**
 * Route files are large, so they are scanned instead of parsed, and includes are not followed. A
 * type that is missed counts as a car, which only makes the queue model less accurate.
 */
export const readVehicleTypes = async ({
  additional,
  routes,
}: SumoScenario): Promise<Map<string, VehicleType>> => {
  const types = new Map([['DEFAULT_BIKETYPE', parseType(' vClass="bicycle"')]]);
  for (const file of [...additional, ...routes]) {
    let rest = '';
    for await (const chunk of streamNetworkText(file)) {
      const text = rest + chunk;
      for (const [tag] of text.matchAll(TYPE_TAG))
        types.set(findAttribute(tag, 'id') ?? '', parseType(tag));
      rest = text.slice(text.lastIndexOf('>') + 1).slice(-TAG_CHARACTERS_MAX);
    }
  }
  return types;
};

const findAttribute = (tag: string, name: string): string | undefined =>
  new RegExp(`\\s${name}\\s*=\\s*(["'])(.*?)\\1`).exec(tag)?.[2];

const parseType = (tag: string): VehicleType => {
  const vehicleClass = findAttribute(tag, 'vClass') ?? CAR.vehicleClass;
  const lengthM = findAttribute(tag, 'length') ?? LENGTHS_M.get(vehicleClass) ?? CAR_LENGTH_M;
  const spacingM = Number(lengthM) + Number(findAttribute(tag, 'minGap') ?? GAP_M);
  return { vehicleClass, spacingM: spacingM > 0 ? spacingM : CAR.spacingM };
};
