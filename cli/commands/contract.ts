/**
 * `greenwave contract`: changes the timing of a running district in two steps that the district
 * agrees on. It prints when each node was ready and when the new contract was in effect there.
 */
import Table from 'cli-table3';
import type { HeardAs } from '../../protocol/cluster/event.ts';
import type { Command as Agreed, State } from '../../protocol/cluster/log-commands.ts';
import {
  changeProblems,
  changesBetween,
  takesEffect,
} from '../../protocol/cluster/timing-change.ts';
import { digestOf } from '../../protocol/digest.ts';
import { checkDistrict, readTiming } from '../../protocol/district/check-district.ts';
import { contractDigest, type Timing } from '../../protocol/district/timing.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import { duration, percentiles } from '../../runtime/durations.ts';
import {
  type Parsed,
  parseFile,
  problemsError,
  readDistrict,
  shippedDistrict,
} from '../../runtime/files/district-file.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { onStopSignal, printer } from '../../runtime/io/process-io.ts';
import type { KeyOptions } from '../../runtime/keys/keyring.ts';
import {
  type Observer,
  OtherContractError,
  withObserver,
} from '../../runtime/operator/observer.ts';
import { DocumentedCommand, NOT_DONE } from '../options/documented-command.ts';
import type { NatsOptions } from '../options/nats-options.ts';
import { operatorOptions } from '../options/options.ts';

/**
 * How long the nodes may take to become ready, and then to announce themselves under the new
 * contract. In milliseconds.
 */
const READY_MS_MAX = 60_000;
const FOLLOW_MS_MIN = 10_000;
/** How many announcements of a node may be lost. */
const MISSED_MAX = 2;

interface Options extends KeyOptions, Partial<NatsOptions> {
  readonly withdraw?: true;
  readonly interface: string;
  readonly json?: true;
}

export const contractCommand: DocumentedCommand = new DocumentedCommand('contract')
  .argument('<file>', 'a district file, or a file with timing alone')
  .argument(
    '[district]',
    'district file (default: FILE if it is one, else districts/arterial.json)',
  )
  .option('--withdraw', 'take back a change that is half-way')
  .addOptions(operatorOptions())
  .document({
    notes: [
      'A district file brings its whole timing into force. A file with "timing" alone changes the keys that it names. The change takes two steps: first every node learns to accept both contracts, then all change over. If the command was interrupted, repeat it: it completes a change that is half-way.',
      'Absent members are named. They learn the new contract when they come back, as does every node that starts with the file of one of the last contracts. Give every node the new file all the same.',
    ],
    examples: [
      {
        does: 'Let nodes announce themselves every six seconds',
        run: `echo '{"timing": {"announceMs": 6000}}' > calmer.json\ngreenwave contract calmer.json`,
        prints: `  announceMs 5000 → 6000: at each node with the next wait that it begins
step 1 is agreed as entry 55 of term 1, after 12 ms
step 2 is agreed after 0.3 s: it is in force
…
the new contract is in force`,
      },
    ],
    exits: {
      0: 'in effect everywhere, or in force before',
      1: 'agreed, but half-way, taken back by somebody else, or not seen in effect everywhere in time',
      2: NOT_DONE,
    },
  })
  .action(async (file: string, other: string | undefined, options: Options) => {
    if (options.nats !== undefined) {
      throw new OperatorError(
        'no gateway may change the timing of a district: run this on a host of the district, without --nats',
      );
    }
    const wanted = readContract(file, other);
    const print = printer();
    const say = options.json ? () => {} : print;
    const act = (observer: Observer) =>
      options.withdraw ? withdraw(observer) : change(observer, wanted, say);
    const result = await observeInForce(wanted, options, act);
    print(options.json ? JSON.stringify(result) : resultText(result));
    const isDone = ['changed', 'same'].includes(result.outcome);
    process.exit(isDone || (options.withdraw && result.outcome === 'withdrawn') ? 0 : 1);
  });

/**
 * The operator's file need not contain the contract in force: the command takes it from the
 * district, and joins again with that.
 */
const observeInForce = async <T>(
  { district }: ProposedContract,
  options: Options,
  act: (observer: Observer) => Promise<T>,
): Promise<T> => {
  try {
    return await withObserver(district, options, act);
  } catch (error) {
    if (!(error instanceof OtherContractError)) throw error;
    const { timing, discovery } = error.contract;
    if (digestOf(discovery) !== digestOf(district.discovery)) throw error;
    return withObserver({ ...district, timing }, options, act);
  }
};

interface InForce {
  readonly state: State;
  readonly timing: Timing;
  readonly next: Timing | undefined;
}

const contractInForce = (observer: Observer): InForce => {
  const state = observer.state();
  const own = observer.node.stateOf('contract')?.context as { timing: Timing };
  const { timing = own.timing, next } = state.contract ?? {};
  return { state, timing, next: next?.timing };
};

const withdraw = async (observer: Observer): Promise<ContractResult> => {
  const { timing, next } = contractInForce(observer);
  if (!next) throw new OperatorError('no change of the contract is half-way');
  await observer.commit({ kind: 'contract.withdraw', next: digestOf(next) });
  const changes = changesBetween(timing, next).map((text) => ({ text, when: 'taken back' }));
  return { outcome: 'withdrawn', changes, nodes: [], absent: [], timing };
};

/** The progress of the change, in instants of this process's clock. */
interface ChangeProgress {
  readonly ready: Map<string, number>;
  readonly follows: Map<string, number>;
  over?: { readonly atMs: number; readonly absent: readonly string[] };
  /** Somebody else has withdrawn the change. */
  isWithdrawn?: true;
}

const change = async (
  observer: Observer,
  { from, refusal, district: { discovery } }: ProposedContract,
  say: (line: string) => void,
): Promise<ContractResult> => {
  const { state, timing, next } = contractInForce(observer);
  const to = from(timing);
  const isResumed = next !== undefined && digestOf(next) === digestOf(to);
  const keys = (Object.keys(to) as (keyof Timing)[]).filter((key) => to[key] !== timing[key]);
  const changes = keys.map((key) => ({
    text: `${key} ${timing[key]} → ${to[key]}`,
    when: takesEffect(key),
  }));
  if (keys.length === 0 && !next) {
    return { outcome: 'same', changes, nodes: [], absent: [], timing };
  }
  const problems = isResumed ? [] : changeProblems(timing, to);
  if (problems.length > 0) throw refusal(problems);
  for (const { text, when } of changes) say(`  ${text}: ${when}`);
  const progress: ChangeProgress = { ready: new Map(), follows: new Map() };
  for (const { node } of state.contract?.next?.ready ?? []) progress.ready.set(node, 0);
  const sinceMs = performance.now();
  const waitUntil = trackChange(observer, {
    progress,
    digest: contractDigest({ timing: to, discovery }),
    to,
  });
  if (isResumed) say('step 1 was agreed on before: going on');
  else {
    const { index, term, ms } = await observer.commit({
      kind: 'contract.prepare',
      from: timing,
      to,
    });
    say(`step 1 is agreed as entry ${index} of term ${term}, after ${duration(ms)}`);
  }
  const since = (atMs: number | undefined) =>
    atMs === undefined ? null : Math.max(0, atMs - sinceMs);
  await waitUntil(() => progress.over !== undefined || progress.isWithdrawn === true, READY_MS_MAX);
  if (progress.isWithdrawn) return { outcome: 'withdrawn', changes, nodes: [], absent: [], timing };
  if (progress.over) {
    const { atMs, absent } = progress.over;
    const named = absent.length > 0 ? `; absent: ${absent.join(', ')}` : '';
    say(`step 2 is agreed after ${duration(atMs - sinceMs)}: it is in force${named}`);
  }
  const members = (observer.state().members ?? []).map(({ node }) => node);
  const absent = progress.over?.absent ?? [];
  const here = members.filter((node) => !absent.includes(node));
  const isSeen = () => here.every((node) => progress.follows.has(node));
  const rounds = MISSED_MAX * to.announceMs * Math.max(1, members.length / 4);
  if (progress.over) await waitUntil(isSeen, Math.max(FOLLOW_MS_MIN, rounds));
  const nodes = members.map((node): NodeResult => {
    const readyMs = since(progress.ready.get(node));
    return { node, readyMs, inEffectMs: since(progress.follows.get(node)) };
  });
  const outcome = progress.over ? (isSeen() ? 'changed' : 'unseen') : 'half-way';
  return { outcome, changes, nodes, absent, timing: progress.over ? to : timing };
};

interface ExpectedContract {
  readonly progress: ChangeProgress;
  readonly to: Timing;
  readonly digest: string;
}

/**
 * Records the progress of the change. Returns a function that waits until a condition holds or the
 * time limit is over.
 */
const trackChange = (observer: Observer, { progress, digest, to }: ExpectedContract) => {
  const next = digestOf(to);
  let look: () => void = () => {};
  const take = (command: Agreed) => {
    const atMs = performance.now();
    if (command.kind === 'contract.ready' && command.next === next) {
      if (!progress.ready.has(command.node)) progress.ready.set(command.node, atMs);
    }
    if (command.kind === 'contract.switch' && command.next === next) {
      progress.over ??= { atMs, absent: command.absent };
    }
    if (command.kind === 'contract.withdraw' && command.next === next) progress.isWithdrawn = true;
  };
  observer.node.watch((event) => {
    if (event.type === 'replica.committed') take(event.command);
    const { type } = event as { type: string };
    if (type === 'membership.announce') {
      const { from, contract } = event as unknown as HeardAs<'membership.announce'>;
      if (contract === digest && !progress.follows.has(from)) {
        progress.follows.set(from, performance.now());
      }
    }
    look();
  });
  return (is: () => boolean, limitMs: number): Promise<void> =>
    new Promise((resolve) => {
      const limit = setTimeout(resolve, limitMs);
      const end = () => {
        clearTimeout(limit);
        resolve();
      };
      onStopSignal(end);
      look = () => is() && end();
      look();
    });
};

type Problems = Parameters<Parsed['list']>[0];

/**
 * The contract that the operator wants, the district that it is for, and how errors in the file are
 * reported.
 */
interface ProposedContract {
  readonly district: District;
  /**
   * A district file sets every key, if only by a default. A file with timing alone changes only the
   * keys that it names.
   */
  readonly from: (inForce: Timing) => Timing;
  readonly refusal: (problems: Problems) => OperatorError;
}

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null;

const NO_DISCOVERY =
  'discovery cannot be changed while a district runs, because nodes would not find each other ' +
  'on the way: stop all nodes, change all files, start all';

/**
 * Reads a district file or a file with timing alone. Throws one `OperatorError` that lists every
 * problem.
 */
const readContract = (file: string, other: string | undefined): ProposedContract => {
  const parsed = parseFile(file, 'district');
  const refusal = (problems: Problems) =>
    problemsError(file, parsed.list(problems), 'nothing was proposed');
  const { value } = parsed;
  const isDistrict = isObject(value) && 'name' in value;
  if (!isDistrict) {
    if (isObject(value) && 'discovery' in value) {
      throw refusal([{ path: ['discovery'], message: NO_DISCOVERY }]);
    }
    const read = readTiming(value);
    if ('problems' in read) throw refusal(read.problems);
    const district = readDistrict(other ?? shippedDistrict);
    return { district, from: (inForce) => ({ ...inForce, ...read.timing }), refusal };
  }
  const checked = checkDistrict(value);
  if ('problems' in checked) throw refusal(checked.problems);
  const { district } = checked;
  const running = other === undefined ? district : readDistrict(other);
  if (running.name !== district.name) {
    throw new OperatorError(`${file} is of ${district.name}, ${other} is of ${running.name}`);
  }
  const keys = ['address', 'port', 'tcpPort'] as const;
  const moved = keys.filter((key) => running.discovery[key] !== district.discovery[key]);
  if (moved.length > 0) {
    throw refusal(
      moved.map((key) => ({
        path: ['discovery', key],
        message: `is ${running.discovery[key]} in ${other}; ${NO_DISCOVERY}`,
      })),
    );
  }
  return { district: running, from: () => district.timing, refusal };
};

/**
 * How long after the command a node was ready, and how long after it the node announced itself
 * under the new contract.
 */
interface NodeResult {
  readonly node: string;
  readonly readyMs: number | null;
  readonly inEffectMs: number | null;
}

interface ContractResult {
  /**
   * `half-way`: a node that is present is not ready yet. `unseen`: in force, but not every node was
   * seen to follow it.
   */
  readonly outcome: 'changed' | 'same' | 'withdrawn' | 'half-way' | 'unseen';
  readonly changes: readonly { readonly text: string; readonly when: string }[];
  readonly nodes: readonly NodeResult[];
  readonly absent: readonly string[];
  /** The timing in force now. */
  readonly timing: Timing;
}

const outcomeText = ({ outcome, changes, nodes }: ContractResult): string => {
  const late = nodes.filter(({ readyMs }) => readyMs === null).map(({ node }) => node);
  switch (outcome) {
    case 'same':
      return 'the district runs by this contract already';
    case 'withdrawn':
      return `taken back: ${changes.map(({ text }) => text).join(', ')}`;
    case 'half-way':
      return `the change is half-way, because not all are ready: ${late.join(', ') || 'the leader waits'}. The former contract is in force. It goes on by itself when they are, or when they are gone; --withdraw takes it back`;
    case 'unseen':
      return 'the new contract is in force, but not all nodes were seen under it in time';
    case 'changed':
      return 'the new contract is in force';
  }
};

const resultText = (result: ContractResult): string => {
  const { nodes, absent } = result;
  if (nodes.length === 0) return outcomeText(result);
  const told = (of: (node: NodeResult) => number | null) => {
    const values = nodes.flatMap((node) => of(node) ?? []);
    if (values.length === 0) return `0 of ${nodes.length} nodes`;
    const { n, p50, p99 } = percentiles(values);
    const last = duration(Math.max(...values));
    return `${n} of ${nodes.length} nodes after ${last} (p50 ${duration(p50)}, p99 ${duration(p99)})`;
  };
  const table = new Table({
    head: ['node', 'ready after', 'in effect after'],
    style: { head: [], border: [] },
  });
  const after = (ms: number | null) => (ms === null ? '–' : duration(ms));
  for (const { node, readyMs, inEffectMs } of nodes) {
    const isAbsent = absent.includes(node);
    table.push([node, isAbsent ? 'absent' : after(readyMs), after(inEffectMs)]);
  }
  return [
    `  ready         ${told(({ readyMs }) => readyMs)}`,
    `  in effect at  ${told(({ inEffectMs }) => inEffectMs)}`,
    String(table),
    outcomeText(result),
  ].join('\n');
};
