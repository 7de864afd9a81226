/**
 * `greenwave plan`: has a running district adopt an operator's plan, from a file or as a change of the
 * plan in force, and prints when each node knew of it and when its lamps followed it. Or it leaves
 * the choice to the district again.
 */
import Table from 'cli-table3';
import type { PlanChanges } from '../../machines/coordination/plan-changes.ts';
import type { State } from '../../protocol/cluster/log-commands.ts';
import { canonicalJson } from '../../protocol/digest.ts';
import { readPlan } from '../../protocol/district/check-district.ts';
import { checkPlan } from '../../protocol/district/check-intersection.ts';
import type { DistrictFile, Group, Intersection } from '../../protocol/district/district.ts';
import type { Plan } from '../../protocol/district/plan.ts';
import { duration, percentiles } from '../../runtime/durations.ts';
import {
  parseFile,
  problemsError,
  readDistrict,
  shippedDistrict,
} from '../../runtime/files/district-file.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { onStopSignal } from '../../runtime/io/process-io.ts';
import type { KeyOptions } from '../../runtime/keys/keyring.ts';
import { servingNodes } from '../../runtime/operator/command-targets.ts';
import type { Access, Committed } from '../../runtime/operator/observer.ts';
import { DocumentedCommand, NOT_DONE } from '../options/documented-command.ts';
import type { NatsOptions } from '../options/nats-options.ts';
import { operatorOptions, positive } from '../options/options.ts';
import {
  changeError,
  orderedOffsets,
  orderedSplits,
  orderPlan,
  type Released,
  release,
} from '../options/plan-order.ts';
import { withDistrict } from '../options/reach-district.ts';

/**
 * Lamps follow the plan from the next decision on. A green of the old plan may delay that, and at a
 * shared intersection so may greens that are already granted.
 */
const WAIT_CYCLES = 2;
const WAIT_MS = 60_000;

interface Options extends KeyOptions, Partial<NatsOptions> {
  readonly plan?: string;
  readonly cycle?: number;
  readonly offset?: PlanChanges['offsets'];
  readonly split?: PlanChanges['splits'];
  readonly automatic?: true;
  readonly interface: string;
  readonly json?: true;
}

export const planCommand: DocumentedCommand = new DocumentedCommand('plan')
  .usage(
    '[options] <file> [district]\n       greenwave plan [options] --cycle <seconds> | --offset <list> | --split <list> [district]\n       greenwave plan [options] --automatic [district]',
  )
  .argument('[file]', 'a plan, or a district file with plans; not with a change or --automatic')
  .argument(
    '[district]',
    'district file (default: FILE if it is one, else districts/arterial.json)',
  )
  .option('--plan <id>', 'which plan of a district file (default: the first)')
  .option('--cycle <seconds>', 'change the plan in force: its common cycle', positive(600))
  .option(
    '--offset <list>',
    'change the plan in force: INTERSECTION=SECONDS,…, when its first stage begins in the cycle',
    orderedOffsets,
  )
  .option(
    '--split <list>',
    'change the plan in force: INTERSECTION:STAGE=SECONDS,…, with amber and red clearance',
    orderedSplits,
  )
  .option('--automatic', 'give the operator’s plan back: the district chooses its plans again')
  .addOptions(operatorOptions())
  .document({
    notes: [
      'The plan is checked against what the district has agreed on; all problems are listed. A plan that covers every intersection stays in force under the next leader, and at all hours, also those for which the district file has another plan. When an intersection is added, the leader makes a new plan for all.',
      'With `--cycle`, `--offset` or `--split` the plan in force goes on with these changes, under a new name. In another cycle, or beside a changed split, the other stages share the rest as before, and never get less than their minimum. Such a plan is an operator’s plan as well.',
      'An operator’s plan stays until another one comes or `--automatic` ends it. Then the district chooses by the time of day and the traffic again.',
      'The command does not wait for nodes whose groups all wait for calls.',
    ],
    examples: [
      {
        does: 'Put the plan of the district file in force',
        run: 'greenwave plan districts/arterial.json',
        prints: `plan progression is agreed as entry 44 of term 1, after 12 ms
  known at      6 of 6 nodes after 14 ms (p50 13 ms, p99 14 ms)
  in effect at  6 of 6 nodes after 20.3 s (p50 12.2 s, p99 20.3 s)
…`,
      },
      {
        does: 'Make the cycle longer, and let a2 begin later',
        run: 'greenwave plan --cycle 80 --offset a2=25',
        prints: `plan progression+1 is agreed as entry 45 of term 1, after 12 ms
…`,
      },
      {
        does: 'Leave the choice to the district again',
        run: 'greenwave plan --automatic',
        prints:
          'progression+1 is given back as entry 46 of term 1, after 12 ms. In force now: progression.t1.2',
      },
    ],
    exits: {
      0: 'agreed, and all lamps follow it',
      1: 'agreed, but not all lamps followed in time',
      2: NOT_DONE,
    },
  })
  .action(async (file: string | undefined, other: string | undefined, options: Options) => {
    const { offset: offsets = [], split: splits = [], cycle: cycleS, automatic } = options;
    const isChange = cycleS !== undefined || offsets.length + splits.length > 0;
    if (!isChange && !automatic) return adoptFile(file, other, options);
    requireAlone(isChange, other, options);
    const district = readDistrict(file ?? shippedDistrict);
    if (automatic) {
      const result = await withDistrict(district, options, release);
      process.stdout.write(`${options.json ? JSON.stringify(result) : releasedText(result)}\n`);
      process.exit(0);
    }
    const result = await withDistrict(district, options, (observer) => {
      const plan = orderPlan(observer.state(), { cycleS, offsets, splits });
      return adopt(observer, plan, (problems) => changeError(plan, problems));
    });
    finish(result, options);
  });

/** The plan in force is changed or given back, so there is no file with another one. */
const requireAlone = (isChange: boolean, other: string | undefined, options: Options): void => {
  if (isChange && options.automatic) {
    throw new OperatorError('--automatic ends an operator’s plan, and a change makes one: say one');
  }
  if (other !== undefined || options.plan !== undefined) {
    const needless = options.plan === undefined ? other : `--plan ${options.plan}`;
    throw new OperatorError(`this is about the plan in force: leave out "${needless}"`);
  }
};

/** Prints the result, and ends the process. */
const finish = (result: PlanResult, { json }: Options): never => {
  process.stdout.write(`${json ? JSON.stringify(result) : textOf(result)}\n`);
  process.exit(result.nodes.every(({ litMs, onCall }) => litMs !== null || onCall) ? 0 : 1);
};

const adoptFile = async (file: string | undefined, other: string | undefined, options: Options) => {
  if (file === undefined) {
    throw new OperatorError(
      'name a file with a plan, or say what to change (--cycle, --offset, --split), or --automatic',
    );
  }
  const { plan, hours, list, district } = readPlanOf(file, other, options);
  const result = await withDistrict(district, options, (observer) =>
    adopt(observer, plan, (problems) =>
      problemsError(file, list(problems), 'nothing was proposed'),
    ),
  );
  if (hours) {
    const { from, to } = hours;
    process.stderr.write(
      `greenwave: ${plan.id} is now in force at all hours, not from ${from} to ${to} only\n`,
    );
  }
  finish(result, options);
};

type Problems = Parameters<ReturnType<typeof parseFile>['list']>[0];

/**
 * The plan, a function that lists problems with their lines, and the district that the plan is for.
 */
const readPlanOf = (file: string, other: string | undefined, options: Options) => {
  const parsed = parseFile(file, 'plan');
  if (!isDistrict(parsed.value)) {
    const read = readPlan(parsed.value);
    if ('problems' in read) {
      throw problemsError(file, parsed.list(read.problems), 'nothing was proposed');
    }
    return { plan: read.plan, list: parsed.list, district: readDistrict(other ?? shippedDistrict) };
  }
  const filed = readDistrict(file);
  const { plan: id = filed.plans[0]?.id } = options;
  const place = filed.plans.findIndex((plan) => plan.id === id);
  const plan = filed.plans[place];
  if (!plan) {
    if (id === undefined) {
      throw new OperatorError(`${file} is a district without plans; name a file that has one`);
    }
    const known = filed.plans.map((one) => one.id).join(', ');
    throw new OperatorError(`${file} has no plan ${id}; it has ${known || 'none'}`);
  }
  const list = (problems: Problems) =>
    parsed.list(problems.map((one) => ({ ...one, path: ['plans', place, ...one.path] })));
  const { hours, ...now } = plan;
  return { plan: now, hours, list, district: other === undefined ? filed : readDistrict(other) };
};

const isDistrict = (value: unknown): value is DistrictFile =>
  typeof value === 'object' && value !== null && 'name' in value;

/** How long after the command a node knew of the plan, and how long after it its lamps followed. */
interface NodeResult {
  readonly node: string;
  readonly intersection: string;
  readonly takenMs: number | null;
  readonly litMs: number | null;
  readonly stage: string | null;
  /**
   * All groups of the node are served on call only, so it may have no green until somebody calls.
   */
  readonly onCall: boolean;
}

interface PlanResult {
  readonly plan: string;
  readonly index: number;
  readonly term: number;
  readonly commitMs: number;
  readonly nodes: readonly NodeResult[];
}

/**
 * Commits the plan, and waits until all lamps follow it, the time is over, or `onStop` calls back.
 */
export const adopt = async (
  observer: Access,
  plan: Plan,
  refusal: (problems: Problems) => Error,
  onStop: (stop: () => void) => void = onStopSignal,
): Promise<PlanResult> => {
  const state = observer.state();
  const known = [...new Map(intersectionsOf(state)).values()];
  const problems = [...checkPlan(plan, known), ...isEmpty(known, plan), ...sameName(state, plan)];
  if (problems.length > 0) throw refusal(problems);
  const planned = new Set(plan.intersections.map(({ id }) => id));
  const nodes = servingNodes(state)
    .filter(({ intersection }) => planned.has(intersection))
    .map((server) => ({ ...server, onCall: isOnCall(known, server) }));
  const taken = new Map<string, number>();
  const lit = new Map<string, { atMs: number; stage: string | undefined }>();
  let look: () => void = () => {};
  observer.onLampStatus((tell) => {
    if (tell.plan !== plan.id || tell.moment === 'asked') return;
    const atMs = performance.now();
    if (tell.moment === 'taken' && !taken.has(tell.from)) taken.set(tell.from, atMs);
    if (tell.moment === 'lit' && !lit.has(tell.from)) {
      lit.set(tell.from, { atMs, stage: tell.stage });
    }
    look();
  });
  const sinceMs = performance.now();
  const committed: Committed = await observer.commit({ kind: 'plan.adopt', plan });
  const cycleS = Math.max(plan.cycleS, state.plan?.cycleS ?? 0);
  await new Promise<void>((resolve) => {
    setTimeout(resolve, WAIT_CYCLES * cycleS * 1000 + WAIT_MS);
    onStop(resolve);
    look = () => nodes.every(({ node, onCall }) => onCall || lit.has(node)) && resolve();
    look();
  });
  const since = (atMs: number | undefined) => (atMs === undefined ? null : atMs - sinceMs);
  return {
    plan: plan.id,
    index: committed.index,
    term: committed.term,
    commitMs: committed.ms,
    nodes: nodes.map(({ node, intersection, onCall }) => ({
      node,
      intersection,
      takenMs: since(taken.get(node)),
      litMs: since(lit.get(node)?.atMs),
      stage: lit.get(node)?.stage ?? null,
      onCall,
    })),
  };
};

const intersectionsOf = ({ members }: State) =>
  members.flatMap(({ intersection }) =>
    intersection ? [[intersection.id, intersection] as const] : [],
  );

/** Where all groups are served on call and nobody calls, all have their turns. */
const isOnCall = (
  known: readonly Intersection[],
  { node, intersection }: { node: string; intersection: string },
): boolean => {
  const { groups = [], nodes } = known.find(({ id }) => id === intersection) ?? {};
  if (!nodes) return false;
  const isWaiting = ({ onCall }: Group) => onCall === true;
  return groups.filter(({ id }) => nodes[id] === node).every(isWaiting) && !groups.every(isWaiting);
};

/** A plan without intersections would change nothing, and would replace the one in force. */
const isEmpty = (known: readonly Intersection[], { intersections }: Plan) => {
  if (intersections.length > 0) return [];
  const message = `names no intersection; the district has ${known.map(({ id }) => id).join(', ')}`;
  return [{ path: ['intersections'], message }];
};

/** Nodes report the plan that they follow by its id, so a new plan needs a new one. */
const sameName = ({ plan: present }: State, plan: Plan) => {
  if (present?.id !== plan.id) return [];
  const isSame = canonicalJson(present) === canonicalJson(plan);
  const message = isSame
    ? `${plan.id} is in force already`
    : `${plan.id} is the name of the plan in force, which is another: give this one its own`;
  return [{ path: ['id'], message }];
};

const releasedText = ({ released, index, term, commitMs, plan }: Released): string =>
  `${released} is given back as entry ${index} of term ${term}, after ${duration(commitMs)}. In force now: ${plan}`;

const textOf = ({ plan, index, term, commitMs, nodes }: PlanResult): string => {
  const times = (of: (node: NodeResult) => number | null) =>
    nodes.flatMap((node) => of(node) ?? []);
  const told = (values: readonly number[]) => {
    if (values.length === 0) return `0 of ${nodes.length} nodes`;
    const { n, p50, p99 } = percentiles(values);
    const last = duration(Math.max(...values));
    return `${n} of ${nodes.length} nodes after ${last} (p50 ${duration(p50)}, p99 ${duration(p99)})`;
  };
  const table = new Table({
    head: ['node', 'intersection', 'known after', 'lamps after', 'first stage'],
    style: { head: [], border: [] },
  });
  for (const { node, intersection, takenMs, litMs, stage, onCall } of nodes) {
    const after = (ms: number | null) => (ms === null ? '–' : duration(ms));
    const lit = litMs === null && onCall ? 'when called' : after(litMs);
    table.push([node, intersection, after(takenMs), lit, stage ?? '–']);
  }
  return [
    `plan ${plan} is agreed as entry ${index} of term ${term}, after ${duration(commitMs)}`,
    `  known at      ${told(times(({ takenMs }) => takenMs))}`,
    `  in effect at  ${told(times(({ litMs }) => litMs))}`,
    String(table),
  ].join('\n');
};
