/**
 * Selects the program of a traffic light and removes conflicting greens from its phases.
 * `G` is a protected green and `g` a permissive green. The off states are greens as well, because
 * traffic passes a signal that is off: with priority on `O`, and yielding on `o`. A yellow link has
 * the priority of the preceding green. `r` and `u` are red, and so is `s`, because a turn after a
 * stop is made on red. Two foes may be green or yellow together only if one of them is permissive
 * and the right-of-way matrix requires it to yield to the other. SUMO never checks this: it runs a
 * program with two conflicting `G` as written, and a `g` link with priority in the matrix never
 * yields.
 */

import { formatList } from '../../../protocol/list-text.ts';
import type { Warning } from '../../import/imported-district.ts';
import { withRedAmber } from '../programs/red-amber.ts';
import {
  isYellow,
  type SumoPhase,
  type SumoProgram,
  withOffAsGreen,
} from '../programs/signal-programs.ts';
import { resolveDoubtfulPairs } from './doubtful-pairs.ts';
import { describeLink, type Light, type Turn, turnOf } from './lights.ts';

export interface CheckedPhase {
  readonly program: SumoProgram;
  /** Index of the phase in its program, starting at 0 as in SUMO. */
  readonly number: number;
  readonly phase: SumoPhase;
  /**
   * Maps each link index that is green or yellow to true if it is permissive, and to false if it is
   * protected.
   */
  readonly lit: ReadonlyMap<number, boolean>;
  /** True if any link is yellow, which makes the phase a transition between two stages. */
  readonly isTransition: boolean;
}

const KNOWN_STATES = /^[GgYyrRuUsoO]*$/;
const CONFLICTS_SHOWN_MAX = 3;

export interface CheckedProgram {
  /** The traffic light, with a priority for each doubtful pair of the program. */
  readonly light: Light;
  readonly phases: CheckedPhase[];
  readonly warnings: Warning[];
  /** True if every link that is green in the original program still has a green. */
  readonly isWhole: boolean;
}

/**
 * Returns the phases of the program that SUMO runs, which is the last one loaded. If that program
 * has conflicting greens, the last conflict-free program is used instead. If every program has
 * conflicts, the programs are repaired, and the last program that still serves every link
 * is used.
 */
export const selectSafePhases = (source: Light): CheckedProgram => {
  const original = { ...source, programs: source.programs.map(withRedAmber) };
  const warnings: Warning[] = [];
  const repaired: CheckedProgram[] = [];
  for (const program of original.programs.toReversed()) {
    const place = `${original.id} program ${program.id}`;
    const problem = validateProgram(program, original);
    if (problem !== undefined) {
      warnings.push({ place, message: `${problem}; the program is skipped` });
      continue;
    }
    const { light, turns, messages } = resolveDoubtfulPairs(original, program);
    const resolved = messages.map((message) => ({ place, message }));
    const permissiveTurns = addPermissiveTurns(light, { program, turns }, 'nearSide');
    const conflicts = findUnsafePhases(light, permissiveTurns);
    const checked = separateFoes(light, permissiveTurns, [...resolved, ...conflicts]);
    if (conflicts.length === 0) return { ...checked, warnings: [...warnings, ...checked.warnings] };
    repaired.push(checked);
    warnings.push(
      ...conflicts.map((conflict) => ({
        ...conflict,
        message: `${conflict.message}; the program will not be run`,
      })),
    );
  }
  const best = repaired.find(({ isWhole }) => isWhole) ?? repaired[0];
  return best ?? { light: original, phases: [], warnings, isWhole: false };
};

/**
 * A signal program, and the turning links that are treated as permissive although the program shows
 * `G` (protected green).
 */
interface PermissiveTurns {
  readonly program: SumoProgram;
  readonly turns: ReadonlySet<number>;
}

/**
 * Adds the turns of one side whose `G` (protected green) must be treated as permissive. Many
 * programs always show `G` to near-side turns, although SUMO's vehicles still yield there. A turn
 * that shares its link index with a foe is also treated as permissive.
 */
const addPermissiveTurns = (
  light: Light,
  { program, turns: known }: PermissiveTurns,
  side: Turn,
): PermissiveTurns => {
  const turns = new Set(known);
  const isTurn = (link: number) =>
    light.signals
      .find((signal) => signal.link === link)
      ?.movements.every((movement) => turnOf(light, movement) === side) === true;
  program.phases.forEach((_, number) => {
    const { lit } = analysePhase(light, { program, turns }, number);
    for (const { a, b } of findUnsafePairs(light, lit)) {
      if (a === b && light.relation(a, a).isSettled) turns.add(a);
      for (const [turn, other] of [[a, b] as const, [b, a] as const]) {
        const { mustYield, isOncoming } = light.relation(turn, other);
        if (a !== b && isTurn(turn) && mustYield && (side === 'nearSide' || isOncoming))
          turns.add(turn);
      }
    }
  });
  return { program, turns };
};

/** Returns a warning if any phase gives green to foes at the same time. */
const findUnsafePhases = (light: Light, permissiveTurns: PermissiveTurns): Warning[] => {
  const { program } = permissiveTurns;
  const reported = new Set<string>();
  const places = program.phases.flatMap(({ state }, number) => {
    const { lit, isTransition } = analysePhase(light, permissiveTurns, number);
    const conflicts = findUnsafePairs(light, lit).map((pair) => describePair(light, pair));
    // Do not report a yellow phase if all its conflicts have already been reported for an earlier
    // phase.
    if (conflicts.length === 0 || (isTransition && conflicts.every((f) => reported.has(f))))
      return [];
    for (const conflict of conflicts) reported.add(conflict);
    return `phase ${number} (${state})`;
  });
  if (places.length === 0) return [];
  return [
    {
      place: `${light.id} program ${program.id} ${formatList(places, CONFLICTS_SHOWN_MAX)}`,
      message: `gives green to conflicting links, neither of which yields: ${formatList([...reported], CONFLICTS_SHOWN_MAX)}`,
    },
  ];
};

/**
 * Repairs each phase until no two foes are green or yellow together. A far-side turn that must
 * yield to oncoming traffic becomes permissive. Of the remaining links, the one with the most
 * conflicts is set to red first. In a tie, the link that is green most often is chosen.
 */
const separateFoes = (
  light: Light,
  original: PermissiveTurns,
  conflicts: readonly Warning[],
): CheckedProgram => {
  const permissiveTurns = addPermissiveTurns(light, original, 'farSide');
  const { program } = permissiveTurns;
  const checked = program.phases.map((_, number) => analysePhase(light, permissiveTurns, number));
  const countGreens = (link: number) => checked.filter(({ lit }) => lit.has(link)).length;
  const removed = new Set<number>();
  const phases = checked.map((phase): CheckedPhase => {
    const lit = new Map(phase.lit);
    for (
      let foes = findUnsafePairs(light, lit);
      foes.length > 0;
      foes = findUnsafePairs(light, lit)
    ) {
      const countConflicts = (link: number) =>
        foes.filter(({ a, b }) => a === link || b === link).length;
      const [worst = 0] = foes
        .flatMap(({ a, b }) => [a, b])
        .sort(
          (a, b) =>
            countConflicts(b) - countConflicts(a) || countGreens(b) - countGreens(a) || b - a,
        );
      lit.delete(worst);
      removed.add(worst);
    }
    return { ...phase, lit };
  });
  const isLit = (link: number) => filterStagePhases(phases).some(({ lit }) => lit.has(link));
  const location = `${light.id} program ${program.id}`;
  const omitted = [...removed].map((link) => describeLink(light, link));
  const demoted = [...permissiveTurns.turns]
    .filter((link) => !original.turns.has(link))
    .map((link) => describeLink(light, link));
  const warnings = [
    ...(demoted.length > 0 ? [`makes ${formatList(demoted, CONFLICTS_SHOWN_MAX)} permissive`] : []),
    ...(omitted.length > 0
      ? [`omits ${formatList(omitted, CONFLICTS_SHOWN_MAX)} from some stages`]
      : []),
  ].map((change) => ({ place: location, message: `${change} to avoid conflicting greens` }));
  return {
    light,
    phases,
    warnings: [...conflicts, ...warnings],
    isWhole: [...removed].every(isLit),
  };
};

/** Returns the phases that can become stages: those with a green and no yellow. */
export const filterStagePhases = (phases: readonly CheckedPhase[]): CheckedPhase[] =>
  phases.filter(({ isTransition, lit }) => !isTransition && lit.size > 0);

const validateProgram = ({ phases }: SumoProgram, { signals }: Light): string | undefined => {
  const links = Math.max(...signals.map(({ link }) => link)) + 1;
  if (phases.length === 0) return 'has no phases';
  const short = phases.findIndex(({ state }) => state.length < links);
  if (short >= 0) return `the state of phase ${short} is too short for ${links} links`;
  const uneven = phases.findIndex(({ state }) => state.length !== phases[0]?.state.length);
  if (uneven >= 0) return `the states of phases 0 and ${uneven} differ in length`;
  const invalid = phases.findIndex(({ state }) => !KNOWN_STATES.test(state));
  return invalid >= 0 ? `phase ${invalid} has an unknown state` : undefined;
};

const analysePhase = ({ signals }: Light, { program, turns }: PermissiveTurns, number: number) => {
  const phase = program.phases[number] ?? { durationS: 0, state: '' };
  const lit = new Map<number, boolean>();
  for (const { link } of signals) {
    const linkState = effectiveStateAt(program, number, link);
    if (linkState === 'G' || linkState === 'g') lit.set(link, linkState === 'g' || turns.has(link));
  }
  const isTransition = signals.some(({ link }) => isYellow(phase.state[link]));
  return { program, number, phase, lit, isTransition };
};

/**
 * Returns the state character of a link in a phase. For a yellow link, returns the state before the
 * yellow instead, because a yellow after red releases no traffic.
 */
const effectiveStateAt = ({ phases }: SumoProgram, number: number, link: number): string => {
  for (let back = 0; back < phases.length; back++) {
    const phase = phases[(number - back + phases.length) % phases.length];
    const state = withOffAsGreen(phase?.state[link] ?? 'r');
    if (!isYellow(state)) return state;
  }
  return 'G';
};

interface Foes {
  readonly a: number;
  readonly b: number;
}

/**
 * Returns the pairs of conflicting links that are green or yellow at the same time without a valid
 * yield relation.
 */
const findUnsafePairs = (light: Light, lit: CheckedPhase['lit']): Foes[] => {
  const found: Foes[] = [];
  const links = [...lit];
  links.forEach(([b, bPermissive], k) => {
    for (const [a, aPermissive] of links.slice(0, k + 1)) {
      const { isFoe, isSettled } = light.relation(a, b);
      if (!isFoe) continue;
      const aYields = aPermissive && light.relation(a, b).mustYield;
      const bYields = bPermissive && light.relation(b, a).mustYield;
      const isResolved = a === b ? aPermissive && isSettled : aYields || bYields;
      if (!isResolved) found.push({ a, b });
    }
  });
  return found;
};

const describePair = (light: Light, { a, b }: Foes): string =>
  a === b
    ? `the movements of link ${a} with each other`
    : `${describeLink(light, a)} with ${describeLink(light, b)}`;
