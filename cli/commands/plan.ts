/**
 * `greenwave plan`: has a running district adopt an operator's plan, from a file or as a change of the
 * plan in force, and prints when each node knew of it and when its lamps followed it. Or it leaves
 * the choice to the district again.
 */

import type { NatsOptions } from '../../integrations/nats/client/connection.ts';
import type { PlanChanges } from '../../machines/coordination/plan-changes.ts';
import { problemsError, readDistrict, shippedDistrict } from '../../runtime/files/district-file.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import type { KeyOptions } from '../../runtime/keys/keyring.ts';
import { adopt, type PlanResult } from '../../runtime/operator/plan-adoption.ts';
import { changeError, orderPlan, releasePlan } from '../../runtime/operator/plan-change.ts';
import { readPlanFile } from '../../runtime/operator/plan-file.ts';
import { DocumentedCommand, NOT_DONE } from '../options/documented-command.ts';
import { operatorOptions, positive } from '../options/options.ts';
import { orderedOffsets, orderedSplits } from '../options/plan-options.ts';
import { withDistrict } from '../options/reach-district.ts';
import { planText, releasedText } from '../output/plan-text.ts';
import { printResult } from '../output/result.ts';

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
      const result = await withDistrict(district, options, releasePlan);
      printResult(result, options, releasedText);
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
const finish = (result: PlanResult, options: Options): never => {
  printResult(result, options, planText);
  process.exit(result.nodes.every(({ litMs, onCall }) => litMs !== null || onCall) ? 0 : 1);
};

const adoptFile = async (file: string | undefined, other: string | undefined, options: Options) => {
  if (file === undefined) {
    throw new OperatorError(
      'name a file with a plan, or say what to change (--cycle, --offset, --split), or --automatic',
    );
  }
  const { plan, hours, list, district } = readPlanFile(file, other, options);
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
