/**
 * The description of a site as the user writes it. An option that does not apply to the layout is
 * an error, because whoever states it expects it to have an effect.
 */
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { COMPASS } from '../import/group-names.ts';
import { LAYOUTS, type LayoutName } from './site.ts';

/** The options of `greenwave new` that describe the site, as text. */
export interface Description {
  readonly layout: string;
  readonly country?: string;
  readonly side?: string;
  readonly speed?: string;
  readonly width?: string;
  readonly lanes?: string;
  readonly arms?: string;
  /** The values that differ on one arm, such as `N:lanes=l/sr,speed=30`. */
  readonly arm?: readonly string[];
  readonly crossings?: string;
  readonly permissive?: string;
  readonly setback?: string;
  readonly cornerRadius?: string;
  readonly crossingWidth?: string;
  readonly length?: string;
  readonly clearingSpeed?: string;
}

const JUNCTIONS: readonly LayoutName[] = ['crossroads', 't-junction'];
const TWO_WAY: readonly LayoutName[] = [...JUNCTIONS, 'crossing'];

/** The layouts to which each option applies. */
const OPTION_LAYOUTS = {
  country: LAYOUTS,
  side: LAYOUTS,
  speed: LAYOUTS,
  width: TWO_WAY,
  lanes: TWO_WAY,
  arms: LAYOUTS,
  arm: LAYOUTS,
  crossings: JUNCTIONS,
  permissive: JUNCTIONS,
  setback: TWO_WAY,
  cornerRadius: JUNCTIONS,
  crossingWidth: TWO_WAY,
  length: ['shuttle'],
  clearingSpeed: ['shuttle'],
} satisfies Record<Exclude<keyof Description, 'layout'>, readonly LayoutName[]>;

/** The layouts to which each key of `--arm` applies. */
const KEY_LAYOUTS = {
  lanes: TWO_WAY,
  exits: JUNCTIONS,
  speed: LAYOUTS,
  width: JUNCTIONS,
  bearing: LAYOUTS,
  grade: LAYOUTS,
  setback: TWO_WAY,
  permissive: JUNCTIONS,
} satisfies Record<string, readonly LayoutName[]>;
export type ArmKey = keyof typeof KEY_LAYOUTS;
export type ArmValues = ReadonlyMap<string, string>;

const DEFAULT_ARMS: Readonly<Record<LayoutName, readonly string[]>> = {
  crossroads: ['W', 'E', 'N', 'S'],
  't-junction': ['W', 'E', 'S'],
  crossing: ['W', 'E'],
  shuttle: ['W', 'E'],
};

const toFlag = (option: string): string =>
  `--${option.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;

/** Returns the stated options as pairs of a flag and its value. */
export const listOptions = (description: Description): [flag: string, value: string][] => {
  const stated = new Map<string, string | readonly string[]>(Object.entries(description));
  return Object.keys(OPTION_LAYOUTS).flatMap((option) =>
    [stated.get(option) ?? []].flat().map((value): [string, string] => [toFlag(option), value]),
  );
};

/** Finds a word in any letter case. */
export const parseChoice = <T extends string>(
  place: string,
  text: string,
  choices: readonly T[],
): T => {
  const found = choices.find((choice) => choice.toLowerCase() === text.trim().toLowerCase());
  if (found !== undefined) return found;
  throw new OperatorError(`${place} must be one of ${choices.join(', ')}, but is “${text}”`);
};

/** Parses a list of choices, `all` or `none`. */
export const parseChoices = <T extends string>(
  place: string,
  text: string,
  choices: readonly T[],
): T[] => {
  const words = splitList(text).map((word) =>
    parseChoice<string>(place, word, [...choices, 'all', 'none']),
  );
  return choices.filter((choice) => words.includes(choice) || words.includes('all'));
};

const splitList = (text: string): string[] => text.trim().split(/\s*[,+/\s]\s*/);

export const parseLayout = (description: Description): LayoutName => {
  const layout = parseChoice('the layout', description.layout, LAYOUTS);
  const flags = listOptions(description).map(([flag]) => flag);
  for (const [option, layouts] of Object.entries<readonly LayoutName[]>(OPTION_LAYOUTS)) {
    if (flags.includes(toFlag(option)) && !layouts.includes(layout)) {
      throw new OperatorError(`${toFlag(option)} does not apply to a ${layout}; remove it`);
    }
  }
  return layout;
};

/** Returns the arms in the user's order, each with the values that `--arm` states for it. */
export const parseArms = (description: Description, layout: LayoutName): Map<string, ArmValues> => {
  const stated = new Map<string, Map<string, string>>();
  for (const text of description.arm ?? []) {
    const [name = '', ...entries] = text.trim().split(/[:,;\s]\s*(?=[a-z]+=)/i);
    const id = parseChoice('the name in --arm NAME:KEY=VALUE', name, COMPASS);
    const values = stated.getOrInsertComputed(id, () => new Map());
    for (const entry of entries) addArmValue(values, entry, { id, layout });
  }
  const ids = listArmIds(description, layout, [...stated.keys()]);
  const unknown = [...stated.keys()].find((id) => !ids.includes(id));
  if (unknown !== undefined) {
    throw new OperatorError(
      `--arm ${unknown}: this ${layout} has the arms ${ids.join(', ')}; list other arms with --arms`,
    );
  }
  return new Map(ids.map((id) => [id, stated.get(id) ?? new Map()]));
};

const addArmValue = (
  values: Map<string, string>,
  entry: string,
  { id, layout }: { readonly id: string; readonly layout: LayoutName },
): void => {
  const keys = Object.entries<readonly LayoutName[]>(KEY_LAYOUTS).flatMap(([key, layouts]) =>
    layouts.includes(layout) ? [key] : [],
  );
  const equals = entry.indexOf('=');
  const key = parseChoice(`a key of --arm ${id} on a ${layout}`, entry.slice(0, equals), keys);
  if (values.has(key)) throw new OperatorError(`--arm ${id} states ${key} twice; remove one`);
  values.set(key, entry.slice(equals + 1));
};

const listArmIds = (
  { arms }: Description,
  layout: LayoutName,
  stated: readonly string[],
): readonly string[] => {
  const defaults = DEFAULT_ARMS[layout];
  if (arms === undefined) return stated.length === defaults.length ? stated : defaults;
  const ids = splitList(arms).map((name) => parseChoice('each arm in --arms', name, COMPASS));
  if (ids.length === defaults.length && new Set(ids).size === ids.length) return ids;
  throw new OperatorError(
    `--arms must list ${defaults.length} different arms for a ${layout}, such as ${defaults.join(',')}, but is “${arms}”`,
  );
};
