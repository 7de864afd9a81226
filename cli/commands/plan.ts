/**
 * `greenwave plan`: applies a signal plan to a running district, either from a file or as a change
 * to the active plan. Prints when each node received the plan and when its lamps started to follow
 * it. With `--automatic`, returns the district to automatic plan selection.
 */

import type { NatsOptions } from '../../gateways/city/client/connection.ts';
import type { PlanChanges } from '../../machines/signals/coordination/plan-changes.ts';
import {
  adoptPlan,
  findUnconfirmed,
  type PlanResult,
} from '../../runtime/district/operator/plan-adoption.ts';
import { changePlan, releasePlan } from '../../runtime/district/operator/plan-change.ts';
import { readPlanFile } from '../../runtime/district/operator/plan-file.ts';
import { problemsError } from '../../runtime/files/json-text.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { printError } from '../../runtime/io/live-output.ts';
import type { KeyOptions } from '../../runtime/keys/keyring.ts';
import { ClusterCommand } from '../options/cluster-command.ts';
import { auditOptions, runInDistrict } from '../options/district-connection.ts';
import { UNKNOWN_OUTCOME, USAGE_OR_DISTRICT_ERROR } from '../options/documented-command.ts';
import { positiveDurationUpTo } from '../options/durations.ts';
import type { Completion } from '../options/operator-command.ts';
import { operatorOptions } from '../options/options.ts';
import { parseOffsets, parseSplits } from '../options/plan-options.ts';
import {
  formatPlanCommit,
  formatPlanEffect,
  formatPlanRelease,
  formatPlanResult,
} from '../output/plan-text.ts';

interface Options extends KeyOptions, Partial<NatsOptions> {
  readonly plan?: string;
  readonly cycle?: number;
  readonly offset?: PlanChanges['offsets'];
  readonly split?: PlanChanges['splits'];
  readonly automatic?: true;
  readonly interface: string;
  readonly json?: true;
}

export const planCommand: ClusterCommand = new ClusterCommand('plan', { toleratesMistakes: true })
  .usage(
    '[options] <file> [district]\n       greenwave plan [options] --cycle <seconds> | --offset <list> | --split <list> [district]\n       greenwave plan [options] --automatic [district]',
  )
  .argument(
    '[file]',
    'plan file, or district file with plans; omit with --cycle, --offset, --split or --automatic',
  )
  .addDistrictArgument({ firstDefault: 'FILE if it is a district file' })
  .option('--plan <id>', 'plan to use from a district file (default: the first)')
  .option(
    '--cycle <seconds>',
    'change the common cycle length of the active plan',
    positiveDurationUpTo(600, 's'),
  )
  .option(
    '--offset <list>',
    'change offsets of the active plan (start of the first ' +
      'stage in the cycle): INTERSECTION=SECONDS,…',
    parseOffsets,
  )
  .option(
    '--split <list>',
    'change splits of the active plan (including amber and ' +
      'red clearance): INTERSECTION:STAGE=SECONDS,…',
    parseSplits,
  )
  .option('--automatic', 'cancel the manually applied plan and return to automatic plan selection')
  .addOptions(auditOptions())
  .addOptions(operatorOptions())
  .document({
    notes: [
      'The plan is validated against the district’s committed state, and all errors are ' +
        'listed. The plan stays active after a leader change and ' +
        'at all times of day, even when the district file schedules another plan, until it is ' +
        'replaced, or cancelled with `--automatic`. An intersection that the plan lacks, such ' +
        'as one that joins later, runs without a plan.',
      '`--cycle`, `--offset` and `--split` apply a modified copy of the active plan under a ' +
        'new name. When the cycle or a split changes, the other stages share the remaining ' +
        'time in the same proportions as before, and never get less than their minimum. The ' +
        'modified plan also counts as manually applied.',
      '`--cycle` does not affect an intersection that runs free, ignores plans or has an ' +
        'unrelated cycle of its own. If that leaves none, and nothing else is changed, nothing ' +
        'is committed: the schedule stays in force, and `--json` prints `"unchanged": true`.',
      'If the outcome is unknown, `greenwave history` shows whether the plan was committed. To ' +
        'cancel it, apply another plan or use `--automatic`.',
      'If all signal groups of a node turn green only on demand, the command does not wait ' +
        'for the plan to take effect on that node. A node whose control mode ignores plans ' +
        'only has to receive it.',
    ],
    examples: [
      {
        does: 'Apply the plan from the district file',
        run: 'greenwave plan districts/arterial.json',
        prints: `plan progression committed as entry 44 of term 1, after 12 ms
…
  received by   6 of 6 nodes after 14 ms (p50 13 ms, p99 14 ms)
  in effect at  6 of 6 nodes after 20.3 s (p50 12.2 s, p99 20.3 s)
…`,
      },
      {
        does: 'Lengthen the cycle and increase the offset of a2',
        run: 'greenwave plan --cycle 80 --offset a2=25',
        prints: `plan progression+1 committed as entry 45 of term 1, after 12 ms
…`,
      },
      {
        does: 'Return to automatic plan selection',
        run: 'greenwave plan --automatic',
        prints: `progression+1 released as entry 46 of term 1, after 12 ms
Active plan: progression.t1.2`,
      },
    ],
    exits: {
      0: 'done: the plan was committed and is in effect at all signals that follow plans, or `--cycle` reaches no intersection',
      1: 'pending: the plan was committed, but the named intersections have not confirmed it',
      2: `refused: the plan never takes effect (${USAGE_OR_DISTRICT_ERROR})`,
      5: UNKNOWN_OUTCOME,
    },
  })
  .action(async (file: string | undefined, districtFile: string | undefined, options: Options) => {
    const { offset: offsets = [], split: splits = [], cycle: cycleS, automatic } = options;
    const isChange = cycleS !== undefined || offsets.length + splits.length > 0;
    if (!isChange && !automatic) return adoptFile(file, districtFile, options);
    assertNoConflicts(isChange, districtFile, options);
    const named = [...offsets, ...splits].map(({ intersection }) => intersection);
    const district = await planCommand.selectDistrict(file, named);
    if (automatic) {
      const { result, finish } = await runInDistrict(district, options, {
        file,
        prepare: releasePlan,
        committed: ({ released, ...commit }) => formatPlanCommit(`${released} released`, commit),
        inForce: () => 'The release stays in force, and the leader selects a plan shortly.',
      });
      return finish(0, result, formatPlanRelease(result));
    }
    const completion = await runInDistrict(district, options, {
      ...TEXTS,
      file,
      prepare: (session) => changePlan(session, { cycleS, offsets, splits }),
    });
    finishAdoption(completion);
  });

const TEXTS = {
  committed: (result: PlanResult) => formatPlanCommit(`plan ${result.plan} committed`, result),
  settled: formatPlanEffect,
  inForce: ({ plan, replacedBy }: PlanResult) =>
    replacedBy === undefined
      ? `The plan ${plan} stays in force, and takes effect as soon as nothing stands in its way.`
      : undefined,
};

/**
 * Rejects arguments, such as a plan file, that cannot be combined with `--cycle`, `--offset`,
 * `--split` or `--automatic`.
 */
const assertNoConflicts = (
  isChange: boolean,
  districtFile: string | undefined,
  options: Options,
): void => {
  if (isChange && options.automatic) {
    throw new OperatorError('--automatic cannot be combined with --cycle, --offset or --split');
  }
  if (districtFile !== undefined || options.plan !== undefined) {
    const extraArgument = options.plan === undefined ? districtFile : `--plan ${options.plan}`;
    throw new OperatorError(`these options apply to the active plan; remove "${extraArgument}"`);
  }
};

const finishAdoption = ({ result, finish }: Completion<PlanResult>): void => {
  const outcome = findUnconfirmed(result).length === 0 ? 'done' : 'pending';
  finish(outcome === 'done' ? 0 : 1, { outcome, ...result }, formatPlanResult(result));
};

const adoptFile = async (
  file: string | undefined,
  districtFile: string | undefined,
  options: Options,
) => {
  if (file === undefined) {
    throw new OperatorError(
      'specify a plan file, a change (--cycle, --offset or --split), or --automatic',
    );
  }
  const { plan, hours, list, isDistrict } = readPlanFile(file, options);
  // A district file serves as both.
  const source = districtFile ?? (isDistrict ? file : undefined);
  const district = await planCommand.selectDistrict(
    source,
    plan.intersections.map(({ id }) => id),
  );
  const completion = await runInDistrict(district, options, {
    ...TEXTS,
    file: source,
    prepare: (session) =>
      adoptPlan(session, { plan }, (problems) =>
        problemsError(file, list(problems), 'nothing was proposed'),
      ),
  });
  if (hours) {
    const { from, to } = hours;
    printError(`greenwave: ${plan.id} is now active at all times, not only from ${from} to ${to}`);
  }
  finishAdoption(completion);
};
