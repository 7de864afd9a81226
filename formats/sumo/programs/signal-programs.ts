/**
 * Parses the signal programs in networks and additional files. If a traffic light has several
 * programs, SUMO runs the one that it loaded last.
 */
import { type Element, readNumberAttribute, readTextAttribute, splitList } from '../io/element.ts';
import { type LogNumbers, parseLogNumbers } from './log-numbers.ts';
import {
  addStatedTime,
  isStatedTimeKey,
  type StatedCrossing,
  type StatedTimes,
} from './stated-times.ts';

export interface SumoPhase {
  readonly durationS: number;
  readonly state: string;
  readonly name?: string;
  readonly minS?: number;
  readonly maxS?: number;
  /** The names of the attributes that may hold or branch the program, such as `earlyTarget`. */
  readonly rules?: readonly string[];
  readonly earliestEndS?: number;
  /** Index of the following phase, if it is not the next one in the list. */
  readonly next?: number;
  /** The crossings of `stated.uncovered` in this phase. Unlike an index, this survives reordering. */
  readonly crossings?: readonly StatedCrossing[];
  /**
   * NEMA attributes: the phase number, the yellow and red times, and the vehicle extension
   * (`vehext`).
   */
  readonly nema?: {
    readonly name: string;
    readonly yellowS: number;
    readonly redS: number;
    readonly gapS?: number;
  };
}

export interface SumoProgram {
  readonly light: string;
  readonly id: string;
  readonly type: string;
  readonly offsetS: number;
  readonly phases: SumoPhase[];
  /** The original phases of a NEMA program whose rings have been flattened. */
  readonly ringPhases?: readonly SumoPhase[];
  /** The program's `<param>` values, by key. */
  readonly params?: Map<string, string>;
  /** The `linkMinDur` parameters and the conditions of an actuated program, by key or id. */
  readonly limits?: Map<string, string>;
  readonly stated?: StatedTimes;
  readonly numbers?: LogNumbers;
  /** True if the offset is the simulation's begin time (`offset="begin"`). */
  readonly isFromBegin?: true;
  /**
   * The WAUT (SUMO's program switching schedule) that replaces this program during the simulation,
   * and the time of the switch.
   */
  readonly switched?: { readonly waut: string; readonly atS: number };
  /**
   * The switch times and target programs. Only set if this entry represents a WAUT (SUMO's program
   * switching schedule).
   */
  readonly switches?: { readonly atS: number; readonly to: string }[];
}

/**
 * A placeholder program type for entries that represent a WAUT (SUMO's program switching schedule)
 * or the assignment of a WAUT to a junction.
 */
const WAUT_TYPE = 'WAUT';

/** The id that SUMO gives to a program without a `programID`. */
const UNNAMED_PROGRAM = '<unknown>';

/** True if a character of a phase's state string means yellow. */
export const isYellow = (state: string | undefined): boolean => state === 'y' || state === 'Y';

/** The attributes of a phase that cannot hold it beyond `minDur`. */
const PLAIN_ATTRIBUTE = /^(duration|state|minDur|maxDur|latestEnd|name|yellow|red|vehext)$/;

type Programs = { readonly programs: SumoProgram[] };

/** Handlers that add each program-related XML element to the programs parsed so far. */
export const programElements: Readonly<
  Record<string, (draft: Programs, element: Element) => void>
> = {
  tlLogic: ({ programs }, element) => {
    const { offset, type = 'static', programID = UNNAMED_PROGRAM } = element.attributes;
    const program = {
      light: readTextAttribute(element, 'id'),
      id: programID,
      type,
      offsetS:
        offset === undefined || offset === 'begin' ? 0 : readNumberAttribute(element, 'offset'),
      phases: [],
      ...(offset === 'begin' && { isFromBegin: true as const }),
      ...(type === 'NEMA' && { params: new Map<string, string>() }),
      // A `<tlLogic>` without a type may add parameters to an actuated program.
      ...((type === 'actuated' || !('type' in element.attributes)) && {
        limits: new Map<string, string>(),
      }),
    };
    programs.push(program);
  },
  phase: ({ programs }, element) => {
    const program = programs.at(-1) ?? element.fail('<phase> outside a <tlLogic>');
    const { minDur, maxDur, name, yellow, red, vehext, next } = element.attributes;
    const rules = Object.keys(element.attributes).filter((key) =>
      key === 'next' ? splitList(next ?? '').length > 1 : !PLAIN_ATTRIBUTE.test(key),
    );
    program.phases.push({
      durationS: readNumberAttribute(element, 'duration'),
      state: readTextAttribute(element, 'state'),
      ...(name && program.type !== 'NEMA' && { name }),
      ...(minDur !== undefined && { minS: readNumberAttribute(element, 'minDur') }),
      ...(maxDur !== undefined && { maxS: readNumberAttribute(element, 'maxDur') }),
      ...(rules.length > 0 && { rules }),
      ...(rules.includes('earliestEnd') && {
        earliestEndS: readNumberAttribute(element, 'earliestEnd'),
      }),
      // `next` may list several phases. Actuated programs choose among them; static programs take
      // the first.
      ...(next !== undefined && { next: Number.parseInt(next, 10) }),
      ...(program.type === 'NEMA' && {
        nema: {
          name: name ?? '',
          yellowS: yellow === undefined ? 0 : readNumberAttribute(element, 'yellow'),
          redS: red === undefined ? 0 : readNumberAttribute(element, 'red'),
          ...(vehext !== undefined && { gapS: readNumberAttribute(element, 'vehext') }),
        },
      }),
    });
  },
  WAUT: ({ programs }, element) => {
    const { refTime } = element.attributes;
    programs.push({
      light: '',
      id: readTextAttribute(element, 'id'),
      type: WAUT_TYPE,
      phases: [],
      offsetS: refTime === undefined ? 0 : readNumberAttribute(element, 'refTime'),
      switches: [{ atS: Number.NEGATIVE_INFINITY, to: readTextAttribute(element, 'startProg') }],
    });
  },
  wautSwitch: ({ programs }, element) => {
    const { switches = element.fail('<wautSwitch> outside a <WAUT>') } = programs.at(-1) ?? {};
    switches.push({
      atS: readNumberAttribute(element, 'time'),
      to: readTextAttribute(element, 'to'),
    });
  },
  wautJunction: ({ programs }, element) => {
    const [light, id] = [
      readTextAttribute(element, 'junctionID'),
      readTextAttribute(element, 'wautID'),
    ];
    programs.push({ light, id, type: WAUT_TYPE, offsetS: 0, phases: [] });
  },
  condition: ({ programs }, { attributes: { id = '', value = '' } }) => {
    const { limits } = programs.at(-1) ?? {};
    if (limits?.has(id) === false) limits.set(id, value);
  },
  // A condition that is assigned at run time has no constant value.
  assignment: ({ programs }, { attributes: { id = '' } }) => {
    programs.at(-1)?.limits?.set(id, '');
  },
  param: ({ programs }, { attributes: { key = '', value = '' }, fail }) => {
    const program = programs.at(-1);
    const numbers = program && parseLogNumbers({ key, value }, fail);
    if (program && numbers) {
      programs.splice(-1, 1, { ...program, numbers: { ...program.numbers, ...numbers } });
      return;
    }
    if (program && isStatedTimeKey(key)) {
      const stated = addStatedTime(program.stated, { key, value }, fail);
      programs.splice(-1, 1, { ...program, stated });
      return;
    }
    const { params, limits } = program ?? {};
    if (key.startsWith('linkMinDur:')) limits?.set(key.replace(/:[\s+0]+(?=\d)/, ':'), value);
    if (params?.has(key) === false) params.set(key, value);
  },
};

/**
 * Merges the programs of each traffic light. A later program replaces an earlier one with the same
 * id, and a `<tlLogic>` without phases only changes the offset. In the result, the program that is
 * active when the simulation begins comes last. That program may have been selected by a WAUT
 * (SUMO's program switching schedule).
 */
export const mergePrograms = (
  programs: readonly SumoProgram[],
  { beginS = 0, endS = Number.POSITIVE_INFINITY }: { beginS?: number; endS?: number } = {},
): SumoProgram[] => {
  const merged = new Map<string, SumoProgram>();
  const key = (light: string, id: string) => JSON.stringify([light, id]);
  for (const { isFromBegin, ...read } of programs) {
    if (read.type === WAUT_TYPE) continue;
    const program = isFromBegin ? { ...read, offsetS: beginS } : read;
    const programKey = key(program.light, program.id);
    const {
      phases = [],
      type = program.type,
      limits,
      params,
      stated,
      numbers,
    } = merged.get(programKey) ?? {};
    const isOffsetOnly = program.phases.length === 0 && phases.length > 0;
    merged.delete(programKey);
    const kept = {
      ...(limits && { limits: new Map([...limits, ...(program.limits ?? [])]) }),
      ...(params && { params: new Map([...params, ...(program.params ?? [])]) }),
      ...(stated && { stated: { ...stated, ...program.stated } }),
      ...(numbers && { numbers: { ...numbers, ...program.numbers } }),
    };
    merged.set(programKey, isOffsetOnly ? { ...program, type, phases, ...kept } : program);
  }
  for (const { light, id } of programs.filter(({ type }) => type === WAUT_TYPE)) {
    const waut = programs.find((one) => one.switches && one.id === id);
    const switches = (waut?.switches ?? []).map(({ atS, to }) => ({
      atS: atS + (waut?.offsetS ?? 0),
      to,
    }));
    const first = switches.findLast(({ atS }) => atS <= beginS);
    const programKey = key(light, first?.to ?? '');
    const chosen = merged.get(programKey);
    if (!chosen) continue;
    const next = switches.find(({ atS, to }) => atS > beginS && atS < endS && to !== first?.to);
    merged.delete(programKey);
    merged.set(programKey, { ...chosen, ...(next && { switched: { waut: id, atS: next.atS } }) });
  }
  return [...merged.values()];
};

/**
 * Returns the program with the phases of its cycle in execution order. The `next` attribute may skip
 * phases. Start-up phases that run only once are dropped, because returning to them would be a change
 * for which the program has no clearance.
 */
export const orderPhases = (program: SumoProgram): SumoProgram => {
  const { phases } = program;
  if (phases.every(({ next }) => next === undefined)) return program;
  const order: number[] = [];
  let k = 0;
  for (; phases[k] && !order.includes(k); k = phases[k]?.next ?? (k + 1) % phases.length) {
    order.push(k);
  }
  const mayBranch =
    program.type !== 'static' && phases.some(({ rules }) => rules?.includes('next'));
  const cycle = mayBranch ? order : order.slice(Math.max(0, order.indexOf(k)));
  return { ...program, phases: cycle.flatMap((index) => phases[index] ?? []) };
};

/** Replaces the states of a signal that is off, which traffic passes, by the equivalent greens. */
export const withOffAsGreen = (state: string): string =>
  state.replaceAll('O', 'G').replaceAll('o', 'g');

/** The types of program that run each phase for a time between `minDur` and `maxDur`. */
export const ACTUATED_TYPES: readonly string[] = ['actuated', 'delay_based'];
