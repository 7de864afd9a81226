/**
 * Chooses the program of a light, and makes its phases safe.
 *
 * `G` is protected and `g` permissive; yellow counts as lit, as what it was before. `r`, `u` and
 * the switched-off `o` and `O` are not lit. Nor is `s`, because a turn after a stop has red. Two
 * foes may be lit together only while one of them is permissive and the matrix says that it must
 * yield to the other. SUMO itself never checks this: it runs a program with two crossing `G` as
 * written, and a `g` with priority in the matrix does not stop for anyone.
 */

import type { Warning } from '../../../runtime/import/imported-district.ts';
import { isYellow, type SumoPhase, type SumoProgram } from '../signal-programs.ts';
import type { Light, Signal } from './lights.ts';

export interface JudgedPhase {
  readonly program: SumoProgram;
  /** Its number in the program, from 0 as in SUMO. */
  readonly number: number;
  readonly phase: SumoPhase;
  /** The lit signal indices; `true` means permissive. */
  readonly lit: ReadonlyMap<number, boolean>;
  /** Some lamp is yellow: the phase leads from one stage to the next. */
  readonly isTransition: boolean;
}

const KNOWN_STATES = /^[GgYyrRuUsoO]*$/;
const FAULTS_SHOWN = 3;

export interface Judged {
  readonly phases: JudgedPhase[];
  readonly warnings: Warning[];
  /** Whether the phases still light everybody whom their program lights. */
  readonly isWhole: boolean;
}

/**
 * The phases of the program that SUMO runs, which is the one that it read last. If that lights foes
 * together, the newest one that does not is taken. If all do, the foes are parted in the newest one
 * in which everybody still has green.
 */
export const phasesInForce = (light: Light): Judged => {
  const warnings: Warning[] = [];
  const parted: Judged[] = [];
  for (const program of light.programs.toReversed()) {
    const place = `${light.id} program ${program.id}`;
    const misfit = misfitOf(program, light);
    if (misfit !== undefined) {
      warnings.push({ place, message: `${misfit}; the program is left out` });
      continue;
    }
    const softened = soften(light, program);
    const faults = faultsOf(light, softened);
    const judged = part(light, softened, faults);
    if (faults.length === 0) return { ...judged, warnings: [...warnings, ...judged.warnings] };
    parted.push(judged);
    warnings.push(
      ...faults.map((fault) => ({
        ...fault,
        message: `${fault.message}; the program will not be run`,
      })),
    );
  }
  const best = parted.find(({ isWhole }) => isWhole) ?? parted[0];
  return best ?? { phases: [], warnings, isWhole: false };
};

/** A program, and its turns that are green beside traffic to which they must yield. */
interface Softened {
  readonly program: SumoProgram;
  readonly turns: ReadonlySet<number>;
}

/**
 * Many programs show `G` to right turns all the time. SUMO's vehicles yield there all the same, so
 * their green is permissive. So is that of a turn that shares its signal with others.
 */
const soften = (light: Light, program: SumoProgram): Softened => {
  const turns = new Set<number>();
  const isRightTurn = (link: number) =>
    light.signals
      .find((signal) => signal.link === link)
      ?.movements.every(({ direction }) => direction.toLowerCase() === 'r') === true;
  program.phases.forEach((_, number) => {
    const { lit } = judge(light, { program, turns }, number);
    for (const { a, b } of foesIn(light, lit)) {
      if (a === b && light.relation(a, a).isSettled) turns.add(a);
      for (const [turn, other] of [[a, b] as const, [b, a] as const]) {
        if (a !== b && isRightTurn(turn) && light.relation(turn, other).mustYield) turns.add(turn);
      }
    }
  });
  return { program, turns };
};

/** What is wrong with the phases of a program that light foes together. */
const faultsOf = (light: Light, softened: Softened): Warning[] => {
  const { program } = softened;
  const told = new Set<string>();
  return program.phases.flatMap(({ state }, number) => {
    const { lit, isTransition } = judge(light, softened, number);
    const faults = foesIn(light, lit).map((pair) => nameOfPair(light, pair));
    // The yellow after an unsafe stage repeats the faults of that stage.
    if (faults.length === 0 || (isTransition && faults.every((f) => told.has(f)))) return [];
    for (const fault of faults) told.add(fault);
    return {
      place: `${light.id} program ${program.id} phase ${number} (${state})`,
      message: `lights foes of which neither yields: ${listed(faults)}`,
    };
  });
};

/**
 * Takes signals out of each phase that lights foes, so that the rest of the stage remains: first the
 * one that meets most others, then the one that has green most often.
 */
const part = (light: Light, softened: Softened, faults: readonly Warning[]): Judged => {
  const { program } = softened;
  const judged = program.phases.map((_, number) => judge(light, softened, number));
  const greens = (link: number) => judged.filter(({ lit }) => lit.has(link)).length;
  const out = new Set<number>();
  const phases = judged.map((phase): JudgedPhase => {
    const lit = new Map(phase.lit);
    for (let foes = foesIn(light, lit); foes.length > 0; foes = foesIn(light, lit)) {
      const met = (link: number) => foes.filter(({ a, b }) => a === link || b === link).length;
      const [worst = 0] = foes
        .flatMap(({ a, b }) => [a, b])
        .sort((a, b) => met(b) - met(a) || greens(b) - greens(a) || b - a);
      lit.delete(worst);
      out.add(worst);
    }
    return { ...phase, lit };
  });
  const isLit = (link: number) => stagePhases(phases).some(({ lit }) => lit.has(link));
  const place = `${light.id} program ${program.id}`;
  const off = program.phases.findIndex((_, number) => isOff(light, program, number));
  const names = [...out].map((link) => nameOf(light, link));
  const warnings = [
    ...(off < 0 ? [] : [`switches lamps off in phase ${off}; here they are red`]),
    ...(names.length === 0 ? [] : [`has stages without ${listed(names)}, so that no foes meet`]),
  ].map((message) => ({ place, message }));
  return { phases, warnings: [...faults, ...warnings], isWhole: [...out].every(isLit) };
};

/** The phases that may become stages: lit, and not a transition. */
export const stagePhases = (phases: readonly JudgedPhase[]): JudgedPhase[] =>
  phases.filter(({ isTransition, lit }) => !isTransition && lit.size > 0);

const misfitOf = ({ phases }: SumoProgram, { signals }: Light): string | undefined => {
  const links = Math.max(...signals.map(({ link }) => link)) + 1;
  if (phases.length === 0) return 'has no phases';
  const short = phases.findIndex(({ state }) => state.length < links);
  if (short >= 0) return `phase ${short} is too short for ${links} signals`;
  const uneven = phases.findIndex(({ state }) => state.length !== phases[0]?.state.length);
  if (uneven >= 0) return `phases 0 and ${uneven} differ in length`;
  const strange = phases.findIndex(({ state }) => !KNOWN_STATES.test(state));
  return strange >= 0 ? `phase ${strange} has an unknown state` : undefined;
};

const isOff = ({ signals }: Light, { phases }: SumoProgram, number: number): boolean =>
  signals.some(({ link }) => phases[number]?.state[link]?.toLowerCase() === 'o');

const judge = ({ signals }: Light, { program, turns }: Softened, number: number) => {
  const phase = program.phases[number] ?? { durationS: 0, state: '' };
  const lit = new Map<number, boolean>();
  for (const { link } of signals) {
    const colour = colourAt(program, number, link);
    if (colour === 'G' || colour === 'g') lit.set(link, colour === 'g' || turns.has(link));
  }
  const isTransition = signals.some(({ link }) => isYellow(phase.state[link]));
  return { program, number, phase, lit, isTransition };
};

/** What a signal shows in a phase; for yellow, what it showed before. */
const colourAt = ({ phases }: SumoProgram, number: number, link: number): string => {
  for (let back = 0; back < phases.length; back++) {
    const state = phases[(number - back + phases.length) % phases.length]?.state[link] ?? 'r';
    if (!isYellow(state)) return back > 0 && state !== 'g' ? 'G' : state;
  }
  return 'G';
};

interface Foes {
  readonly a: number;
  readonly b: number;
}

/** The pairs of these signals that must not be lit together. */
const foesIn = (light: Light, lit: JudgedPhase['lit']): Foes[] => {
  const found: Foes[] = [];
  const links = [...lit];
  links.forEach(([b, bPermissive], k) => {
    for (const [a, aPermissive] of links.slice(0, k + 1)) {
      const { isFoe, isSettled } = light.relation(a, b);
      if (!isFoe) continue;
      const aYields = aPermissive && light.relation(a, b).mustYield;
      const bYields = bPermissive && light.relation(b, a).mustYield;
      const isHeld = a === b ? aPermissive && isSettled : aYields || bYields;
      if (!isHeld) found.push({ a, b });
    }
  });
  return found;
};

const nameOfPair = (light: Light, { a, b }: Foes): string =>
  `${nameOf(light, a)} with ${nameOf(light, b)}`;

const nameOf = ({ signals }: Light, index: number): string => {
  const found: Signal | undefined = signals.find(({ link }) => link === index);
  const [movement] = found?.movements ?? [];
  return `link ${index} (${movement?.from ?? '?'} → ${movement?.to ?? '?'})`;
};

const listed = (faults: readonly string[]): string => {
  const more = faults.length - FAULTS_SHOWN;
  return [...faults.slice(0, FAULTS_SHOWN), ...(more > 0 ? [`and ${more} more pairs`] : [])].join(
    ', ',
  );
};
