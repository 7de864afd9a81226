/**
 * Parses the node and link faults of `greenwave drive` (`--kill`, `--cut`) and injects them. Times
 * are in seconds since the start of the scenario.
 */
import { votersOf } from '../../machines/cluster/consensus/replica-state.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { formatList } from '../../protocol/list-text.ts';
import { parseDuration } from '../../protocol/time-span.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import type { Simulation } from '../../simulation/district/simulation.ts';
import { findLeader } from './fault-effects.ts';

/** Delay before a killed node restarts, unless `--kill` specifies an end time. */
const RESTART_DELAY_S = 10;

export interface Fault {
  readonly atS: number;
  /** Injects the fault and reports a description of it. */
  readonly act: (simulation: Simulation, report: (what: string) => void) => void;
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
export const parseFaults = ({ kill, cut }: FaultOptions, district: District): Fault[] => {
  const nodes = [...new Set(district.intersections.flatMap(nodesOf))].sort();
  const problems: string[] = [];
  const parseAll = (option: string, texts: readonly string[], parse: FaultParser): Fault[] =>
    texts.flatMap((text) => {
      const reportProblem = (reason: string) => void problems.push(`${option} ${text}: ${reason}`);
      const target = parseTarget(text, reportProblem);
      return target ? (parse(target, nodes, reportProblem) ?? []) : [];
    });
  const faults = [...parseAll('--kill', kill, parseKill), ...parseAll('--cut', cut, parseCut)];
  if (problems.length > 0) throw new OperatorError(problems.join('\n'));
  return faults;
};

/** Lists the nodes that the arguments name by their ids. `parseFaults` reports invalid arguments. */
export const listNamedNodes = ({ kill, cut }: FaultOptions, nodes: readonly string[]): string[] => {
  const listTargets = (texts: readonly string[]) =>
    texts.flatMap((text) => parseTarget(text, () => {})?.what ?? []);
  return [
    ...listTargets(kill).filter((what) => nodes.includes(what)),
    ...listTargets(cut).flatMap((what) => findPair(what, nodes) ?? []),
  ];
};

type ProblemReporter = (reason: string) => void;
type FaultParser = (
  target: TimedTarget,
  nodes: readonly string[],
  reportProblem: ProblemReporter,
) => Fault | undefined;

const parseTarget = (text: string, reportProblem: ProblemReporter): TimedTarget | undefined => {
  const at = text.lastIndexOf('@');
  const [, from = '', dots, to = ''] =
    /^([\w.]*?)(?:(\.\.)([\w.]*))?$/.exec(text.slice(at + 1)) ?? [];
  const atS = parseDuration(from, 's');
  const untilS =
    dots === undefined ? undefined : to === '' ? Number.POSITIVE_INFINITY : parseDuration(to, 's');
  const isInOrder = untilS === undefined || untilS > atS;
  if (at > 0 && Number.isFinite(atS) && isInOrder)
    return { text, what: text.slice(0, at), atS, untilS };
  reportProblem('expected a time in seconds after @, as in n3@600, or a range, as in n3@600..900');
  return undefined;
};

/** Parses a `--kill` argument. `leader` and `majority` are resolved to nodes at injection time. */
const parseKill: FaultParser = (
  { what, atS, untilS = atS + RESTART_DELAY_S },
  nodes,
  reportProblem,
) => {
  if (![...nodes, 'leader', 'majority'].includes(what)) {
    reportProblem(
      `unknown node ${what}; use a node id, leader (the current leader) ` +
        'or majority (the leader and enough voters to form a majority)',
    );
    return undefined;
  }
  return {
    atS,
    act: (simulation, report) => {
      const victims = selectVictims(what, simulation);
      for (const victim of victims) simulation.kill(victim);
      report(
        victims.length > 0 ? `kill ${victims.join(', ')}` : `no running node to kill for ${what}`,
      );
      if (untilS === Number.POSITIVE_INFINITY) return;
      simulation.at(simulation.now() + (untilS - atS) * 1000, () => {
        for (const victim of victims) simulation.restart(victim);
        report(`start ${victims.join(', ')}`);
      });
    },
  };
};

const selectVictims = (what: string, simulation: Simulation): string[] => {
  if (what !== 'leader' && what !== 'majority') {
    return simulation.node(what).standing === 'down' ? [] : [what];
  }
  const leader = findLeader(simulation)?.leader;
  if (leader === undefined) return [];
  if (what === 'leader') return [leader];
  const replica = simulation.node(leader).getSnapshot('replica')?.context;
  const voters = replica ? votersOf(replica).voters.map(({ node }) => node) : [];
  const others = voters.filter((node) => node !== leader).sort();
  return [leader, ...others].slice(0, Math.floor(voters.length / 2) + 1);
};

type Pair = readonly [string, string];

/** The fraction of all links that each `--cut` keyword selects. */
const LINK_FRACTIONS: ReadonlyMap<string, number> = new Map([
  ['third', 1 / 3],
  ['all', 1],
]);

const parseCut: FaultParser = ({ text, what, atS, untilS }, nodes, reportProblem) => {
  const pair = findPair(what, nodes);
  const fraction = LINK_FRACTIONS.get(what);
  if (fraction === undefined && !pair) {
    reportProblem(
      'unknown link; use a pair of nodes such as n1-n2, third (a third of the links) ' +
        `or all (every link); the nodes are ${formatList(nodes)}`,
    );
    return undefined;
  }
  return {
    atS,
    act: (simulation, report) => {
      const all = listPairs(simulation.ids);
      const shuffled = simulation.random(`cut ${text}`).shuffle(all);
      const cut = pair ? [pair] : shuffled.slice(0, Math.round(all.length * (fraction ?? 0)));
      const names = formatList(cut.map((ends) => ends.join('-')));
      const details = cut.length < all.length ? `: ${names}` : '';
      const forEachDirection = (act: (from: string, to: string) => void) => {
        for (const [a, b] of cut) {
          act(a, b);
          act(b, a);
        }
      };
      forEachDirection((from, to) => simulation.cut(from, to));
      report(`cut ${cut.length} of ${all.length} links${details}`);
      if (untilS === undefined || untilS === Number.POSITIVE_INFINITY) return;
      simulation.at(simulation.now() + (untilS - atS) * 1000, () => {
        forEachDirection((from, to) => simulation.mend(from, to));
        report(`restore ${cut.length} ${cut.length === 1 ? 'link' : 'links'}`);
      });
    },
  };
};

/**
 * Finds the two nodes of a network link name such as `n1-n2`. The name cannot simply be split at
 * the hyphen, because node ids may contain hyphens.
 */
const findPair = (what: string, nodes: readonly string[]): Pair | undefined =>
  listPairs(nodes).find(([a, b]) => what === `${a}-${b}` || what === `${b}-${a}`);

const listPairs = (nodes: readonly string[]): Pair[] =>
  nodes.flatMap((a, k) => nodes.slice(k + 1).map((b): Pair => [a, b]));
