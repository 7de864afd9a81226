/**
 * Parses the node and link faults of `greenwave drive` (`--kill`, `--cut`) and injects them. Times
 * are in seconds since the start of the scenario.
 */
import type { Replica } from '../../../machines/consensus/replica-state.ts';
import { votersOf } from '../../../machines/consensus/replica-state.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import type { District } from '../../../protocol/district/whole-district.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import type { City } from '../../../simulation/district/city.ts';
import { leaderOf } from './fault-effects.ts';

/** Delay before a killed node restarts, unless `--kill` specifies an end time. */
const RESTART_S = 10;

export interface Fault {
  readonly atS: number;
  /** Injects the fault and reports a description of it. */
  readonly act: (city: City, tell: (what: string) => void) => void;
}

/**
 * A parsed fault argument: `TARGET@START`, `TARGET@START..END`, or `TARGET@START..` for a permanent
 * fault.
 */
interface TimedTarget {
  readonly text: string;
  readonly what: string;
  readonly atS: number;
  /** End time of the fault. Undefined if the argument has no `..` range. */
  readonly untilS: number | undefined;
}

export interface FaultOptions {
  readonly kill: readonly string[];
  readonly cut: readonly string[];
}

/**
 * Parses all fault arguments, in order. Throws one `OperatorError` that lists every invalid
 * argument.
 */
export const readFaults = ({ kill, cut }: FaultOptions, district: District): Fault[] => {
  const nodes = [...new Set(district.intersections.flatMap(nodesOf))].sort();
  const problems: string[] = [];
  const each = (option: string, texts: readonly string[], read: FaultReader): Fault[] =>
    texts.flatMap((text) => {
      const complain = (why: string) => void problems.push(`${option} ${text}: ${why}`);
      const word = parseTarget(text, complain);
      return word ? (read(word, nodes, complain) ?? []) : [];
    });
  const faults = [...each('--kill', kill, readKill), ...each('--cut', cut, readCut)];
  if (problems.length > 0) throw new OperatorError(problems.join('\n'));
  return faults;
};

type Complain = (why: string) => void;
type FaultReader = (
  word: TimedTarget,
  nodes: readonly string[],
  complain: Complain,
) => Fault | undefined;

const parseTarget = (text: string, complain: Complain): TimedTarget | undefined => {
  const at = text.lastIndexOf('@');
  const [, from = '', dots, to = ''] =
    /^([\d.]*?)(?:(\.\.)([\d.]*))?$/.exec(text.slice(at + 1)) ?? [];
  const atS = from === '' ? Number.NaN : Number(from);
  const untilS = dots === undefined ? undefined : to === '' ? Number.POSITIVE_INFINITY : Number(to);
  const isInOrder = untilS === undefined || untilS > atS;
  if (at > 0 && atS >= 0 && isInOrder) return { text, what: text.slice(0, at), atS, untilS };
  complain('expected a time in seconds after @, as in n3@600, or a range, as in n3@600..900');
  return undefined;
};

/** Parses a `--kill` argument. `leader` and `majority` are resolved to nodes at injection time. */
const readKill: FaultReader = ({ what, atS, untilS = atS + RESTART_S }, nodes, complain) => {
  if (![...nodes, 'leader', 'majority'].includes(what)) {
    complain(
      `unknown node ${what}; use a node id, leader (the current leader) ` +
        'or majority (the leader and enough voters to form a majority)',
    );
    return undefined;
  }
  return {
    atS,
    act: (city, tell) => {
      const victims = victimsOf(what, city);
      for (const victim of victims) city.kill(victim);
      tell(
        victims.length > 0 ? `kill ${victims.join(', ')}` : `no running node to kill for ${what}`,
      );
      if (untilS === Number.POSITIVE_INFINITY) return;
      city.at(city.now() + (untilS - atS) * 1000, () => {
        for (const victim of victims) city.restart(victim);
        tell(`start ${victims.join(', ')}`);
      });
    },
  };
};

const victimsOf = (what: string, city: City): string[] => {
  if (what !== 'leader' && what !== 'majority') {
    return city.place(what).standing === 'down' ? [] : [what];
  }
  const leader = leaderOf(city)?.leader;
  if (leader === undefined) return [];
  if (what === 'leader') return [leader];
  const replica = city.place(leader).stateOf('replica')?.context as Replica | undefined;
  const voters = replica ? votersOf(replica).voters.map(({ node }) => node) : [];
  const others = voters.filter((node) => node !== leader).sort();
  return [leader, ...others].slice(0, Math.floor(voters.length / 2) + 1);
};

type Pair = readonly [string, string];

/** The fraction of all links that each `--cut` keyword selects. */
const PARTS: ReadonlyMap<string, number> = new Map([
  ['third', 1 / 3],
  ['all', 1],
]);

const readCut: FaultReader = ({ text, what, atS, untilS }, nodes, complain) => {
  const pair = pairIn(what, nodes);
  const part = PARTS.get(what);
  if (part === undefined && !pair) {
    complain(
      'unknown link; use a pair of nodes such as n1-n2, third (a third of the links) ' +
        `or all (every link); the nodes are ${nodes.join(', ')}`,
    );
    return undefined;
  }
  return {
    atS,
    act: (city, tell) => {
      const all = pairsOf(city.ids);
      const drawn = city.random(`cut ${text}`).shuffle(all);
      const cut = pair ? [pair] : drawn.slice(0, Math.round(all.length * (part ?? 0)));
      const names = cut.map((ends) => ends.join('-')).join(', ');
      const which = cut.length < all.length ? `: ${names}` : '';
      const each = (act: (from: string, to: string) => void) => {
        for (const [a, b] of cut) {
          act(a, b);
          act(b, a);
        }
      };
      each((from, to) => city.cut(from, to));
      tell(`cut ${cut.length} of ${all.length} links${which}`);
      if (untilS === undefined || untilS === Number.POSITIVE_INFINITY) return;
      city.at(city.now() + (untilS - atS) * 1000, () => {
        each((from, to) => city.mend(from, to));
        tell(`restore ${cut.length} links`);
      });
    },
  };
};

/**
 * Finds the node pair for a link name. Node ids may contain hyphens, so the name cannot be split.
 */
const pairIn = (what: string, nodes: readonly string[]): Pair | undefined =>
  pairsOf(nodes).find(([a, b]) => what === `${a}-${b}` || what === `${b}-${a}`);

const pairsOf = (nodes: readonly string[]): Pair[] =>
  nodes.flatMap((a, k) => nodes.slice(k + 1).map((b): Pair => [a, b]));
