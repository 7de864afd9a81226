/**
 * Resolves the doubtful pairs of a program: foes that the program shows together, and that
 * plausibly pass each other on the street. These are opposite far-side turns, and foes for which
 * the network defines no priority. One link of each pair yields, so the conflict is kept and the
 * program loses no stage.
 *
 * Through movements that cross are never doubtful.
 */

import { formatList } from '../../../protocol/list-text.ts';
import { type SumoProgram, withOffAsGreen } from '../programs/signal-programs.ts';
import { describeLink, type Light, type Signal, type Turn, turnOf } from './lights.ts';

export interface ResolvedPairs {
  /** The traffic light, in which one link of each doubtful pair must yield. */
  readonly light: Light;
  /** The links whose protected green becomes permissive. */
  readonly turns: ReadonlySet<number>;
  readonly messages: readonly string[];
}

/** If either link could yield, the one that comes first in this list does. */
const YIELD_ORDER: readonly Turn[] = ['farSide', 'nearSide', 'straight'];

const NO_PRIORITY =
  '; check this, because SUMO’s vehicles do not yield where the network gives neither priority';

export const resolveDoubtfulPairs = (light: Light, { phases }: SumoProgram): ResolvedPairs => {
  const states = phases.map(({ state }) => withOffAsGreen(state));
  const yielding = new Set<string>();
  const turns = new Set<number>();
  const changes: string[] = [];
  let remark = '';
  light.signals.forEach((a, k) => {
    for (const b of light.signals.slice(0, k)) {
      const candidates = listYieldCandidates(light, a, b);
      if (candidates.length === 0) continue;
      const shared = states.filter((state) => /gg/i.test(`${state[a.link]}${state[b.link]}`));
      const isPermissive = ({ link }: Signal) =>
        turns.has(link) || shared.every((state) => state[link] === 'g');
      const { link } = candidates.find(isPermissive) ?? (candidates[0] as Signal);
      const other = link === a.link ? b.link : a.link;
      const isResolved = candidates.some(isPermissive) && light.relation(link, other).mustYield;
      if (shared.length === 0 || isResolved) continue;
      if (!candidates.some(isPermissive)) turns.add(link);
      yielding.add(`${link} ${other}`);
      if (!light.relation(link, other).isRegulated) remark = NO_PRIORITY;
      changes.push(
        `${describeLink(light, link)} is imported as yielding to ${describeLink(light, other)}`,
      );
    }
  });
  const relation: Light['relation'] = (a, b) =>
    yielding.has(`${a} ${b}`) ? { ...light.relation(a, b), mustYield: true } : light.relation(a, b);
  const message = `gives green to conflicting links; ${formatList(changes)}${remark}`;
  return { light: { ...light, relation }, turns, messages: changes.length > 0 ? [message] : [] };
};

/** Returns the links of a doubtful pair that could yield, best first. Empty for any other pair. */
const listYieldCandidates = (light: Light, a: Signal, b: Signal): Signal[] => {
  const { isFoe, isRegulated, isOncoming } = light.relation(a.link, b.link);
  if (!isFoe) return [];
  const rank = ({ movements }: Signal) =>
    Math.max(...movements.map((movement) => YIELD_ORDER.indexOf(turnOf(light, movement))));
  const is = (turn: Turn, signal: Signal) => YIELD_ORDER[rank(signal)] === turn;
  if (!isRegulated) {
    return [a, b]
      .filter((signal) => signal.kind !== 'pedestrian' && (isOncoming || !is('straight', signal)))
      .sort((one, other) => rank(one) - rank(other));
  }
  if (!isOncoming || !is('farSide', a) || !is('farSide', b)) return [];
  return [
    ...(light.relation(a.link, b.link).mustYield ? [a] : []),
    ...(light.relation(b.link, a.link).mustYield ? [b] : []),
  ];
};
