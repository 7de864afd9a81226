/**
 * Reads the signal programs of networks and additional files. Of several programs of a light, SUMO
 * runs the one that it read last.
 */
import { type Element, number, text } from './element.ts';

export interface SumoPhase {
  readonly durationS: number;
  readonly state: string;
  readonly minS?: number;
  readonly maxS?: number;
  /** The number of the phase that follows, if it is not the next. */
  readonly next?: number;
  /** In a NEMA program: its number, the yellow and red that follow, and the gap that ends it. */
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
  /** Of a NEMA program that was read as one without rings: its phases as they were. */
  readonly ringPhases?: readonly SumoPhase[];
  /** Further settings, by key. */
  readonly params?: Map<string, string>;
  /** Whether the offset counts from the beginning of the simulation. */
  readonly isFromBegin?: true;
  /** The WAUT that puts another program in force later, and when. */
  readonly switched?: { readonly waut: string; readonly atS: number };
  /** For a WAUT, which is no program: when its lights change to which. */
  readonly switches?: { readonly atS: number; readonly to: string }[];
}

/** The type of a WAUT, which switches programs by time, and of each light that follows one. */
const SWITCH = 'WAUT';

/** Whether a letter of a phase's state stands for yellow. */
export const isYellow = (state: string | undefined): boolean => state === 'y' || state === 'Y';

type Programs = { readonly programs: SumoProgram[] };

/** Adds what an element says to the programs that were read before. */
export const programElements: Readonly<
  Record<string, (draft: Programs, element: Element) => void>
> = {
  tlLogic: ({ programs }, element) => {
    const { offset, type = 'static' } = element.attributes;
    const program = {
      light: text(element, 'id'),
      id: text(element, 'programID'),
      type,
      offsetS: offset === undefined || offset === 'begin' ? 0 : number(element, 'offset'),
      phases: [],
      ...(offset === 'begin' && { isFromBegin: true as const }),
      ...(type === 'NEMA' && { params: new Map<string, string>() }),
    };
    programs.push(program);
  },
  phase: ({ programs }, element) => {
    const program = programs.at(-1) ?? element.fail('<phase> outside a <tlLogic>');
    const { minDur, maxDur, name, yellow, red, vehext, next } = element.attributes;
    program.phases.push({
      durationS: number(element, 'duration'),
      state: text(element, 'state'),
      ...(minDur !== undefined && { minS: number(element, 'minDur') }),
      ...(maxDur !== undefined && { maxS: number(element, 'maxDur') }),
      // Of several numbers, sensors choose; a fixed program takes the first.
      ...(next !== undefined && { next: Number.parseInt(next, 10) }),
      ...(program.type === 'NEMA' && {
        nema: {
          name: name ?? '',
          yellowS: yellow === undefined ? 0 : number(element, 'yellow'),
          redS: red === undefined ? 0 : number(element, 'red'),
          ...(vehext !== undefined && { gapS: number(element, 'vehext') }),
        },
      }),
    });
  },
  WAUT: ({ programs }, element) => {
    const { refTime } = element.attributes;
    programs.push({
      light: '',
      id: text(element, 'id'),
      type: SWITCH,
      phases: [],
      offsetS: refTime === undefined ? 0 : number(element, 'refTime'),
      switches: [{ atS: Number.NEGATIVE_INFINITY, to: text(element, 'startProg') }],
    });
  },
  wautSwitch: ({ programs }, element) => {
    const { switches = element.fail('<wautSwitch> outside a <WAUT>') } = programs.at(-1) ?? {};
    switches.push({ atS: number(element, 'time'), to: text(element, 'to') });
  },
  wautJunction: ({ programs }, element) => {
    const [light, id] = [text(element, 'junctionID'), text(element, 'wautID')];
    programs.push({ light, id, type: SWITCH, offsetS: 0, phases: [] });
  },
  param: ({ programs }, { attributes: { key = '', value = '' } }) => {
    const { params } = programs.at(-1) ?? {};
    if (params?.has(key) === false) params.set(key, value);
  },
};

/**
 * The programs of each light, without earlier ones of the same name. A `<tlLogic>` without phases
 * gives an earlier program another offset. The last one is in force when the simulation begins; a
 * WAUT may have chosen it.
 */
export const mergePrograms = (
  programs: readonly SumoProgram[],
  { beginS = 0, endS = Number.POSITIVE_INFINITY }: { beginS?: number; endS?: number } = {},
): SumoProgram[] => {
  const merged = new Map<string, SumoProgram>();
  const key = (light: string, id: string) => JSON.stringify([light, id]);
  for (const { isFromBegin, ...read } of programs) {
    if (read.type === SWITCH) continue;
    const program = isFromBegin ? { ...read, offsetS: beginS } : read;
    const place = key(program.light, program.id);
    const { phases = [], type = program.type } = merged.get(place) ?? {};
    const isOffsetAlone = program.phases.length === 0 && phases.length > 0;
    merged.delete(place);
    merged.set(place, isOffsetAlone ? { ...program, type, phases } : program);
  }
  for (const { light, id } of programs.filter(({ type }) => type === SWITCH)) {
    const waut = programs.find((one) => one.switches && one.id === id);
    const switches = (waut?.switches ?? []).map(({ atS, to }) => ({
      atS: atS + (waut?.offsetS ?? 0),
      to,
    }));
    const first = switches.findLast(({ atS }) => atS <= beginS);
    const place = key(light, first?.to ?? '');
    const chosen = merged.get(place);
    if (!chosen) continue;
    const next = switches.find(({ atS, to }) => atS > beginS && atS < endS && to !== first?.to);
    merged.delete(place);
    merged.set(place, { ...chosen, ...(next && { switched: { waut: id, atS: next.atS } }) });
  }
  return [...merged.values()];
};

/** The phases that are run, in their order: `next` may leave some out. */
export const inOrder = (program: SumoProgram): SumoProgram => {
  const { phases } = program;
  if (phases.every(({ next }) => next === undefined)) return program;
  const run: number[] = [];
  for (let k = 0; phases[k] && !run.includes(k); k = phases[k]?.next ?? (k + 1) % phases.length) {
    run.push(k);
  }
  return { ...program, phases: run.flatMap((k) => phases[k] ?? []) };
};
