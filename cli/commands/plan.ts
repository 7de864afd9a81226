/**
 * `greenwave plan`: prints the timing sheet, changes the agreed plans, or runs a plan by hand.
 * After a change, it prints when each node received it and when its lamps started to follow it.
 */

import { Option } from 'commander';
import type { PlanChanges } from '../../machines/signals/coordination/plan-changes.ts';
import { formatProblemPath } from '../../protocol/assert.ts';
import { checkDistrict } from '../../protocol/district/check-district.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { isAdHoc } from '../../runtime/district/ad-hoc/district.ts';
import { readDistrictFile, shippedDistrict } from '../../runtime/district/files/district-file.ts';
import { toDistrictOutput } from '../../runtime/district/files/district-writer.ts';
import { buildAgreedDistrict } from '../../runtime/district/operator/agreed-district.ts';
import type { DistrictSession } from '../../runtime/district/operator/district-session.ts';
import { adoptPlan, type PlanResult } from '../../runtime/district/operator/plan-adoption.ts';
import {
  adoptNamedPlan,
  commitProposal,
  releasePlan,
} from '../../runtime/district/operator/plan-change.ts';
import { listDifferences } from '../../runtime/district/operator/plan-differences.ts';
import { isDistrictFile, readPlanFile } from '../../runtime/district/operator/plan-file.ts';
import {
  differsFromFile,
  type PlanProposal,
  proposeFilePlans,
  proposePlanChange,
} from '../../runtime/district/operator/plan-proposal.ts';
import { problemsError } from '../../runtime/files/json-text.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { type ForceOption, writeOutputFiles } from '../../runtime/files/output-file.ts';
import { formatLocalCommand } from '../../runtime/io/local-command.ts';
import { ClusterCommand } from '../options/cluster-command.ts';
import {
  auditOptions,
  type CommandOptions,
  readDistrictState,
  runInDistrict,
} from '../options/district-connection.ts';
import { UNKNOWN_OUTCOME, USAGE_OR_DISTRICT_ERROR } from '../options/documented-command.ts';
import { positiveDurationUpTo } from '../options/durations.ts';
import { forceOption } from '../options/force-option.ts';
import { readInvocation } from '../options/invocation.ts';
import { createProgressPrinter, warn } from '../options/operator-command.ts';
import { operatorOptions } from '../options/options.ts';
import { parseDurationWithUnit } from '../options/order-expiry.ts';
import { parseOffsets, parseSplits } from '../options/plan-options.ts';
import {
  describeLastingPlan,
  finishPlanChange,
  formatPlanCommit,
  formatPlanEffect,
  formatPlanRelease,
  formatProposal,
  formatSuspension,
} from '../output/plan-text.ts';
import { csvOption, printTimingSheet } from './plan-sheet.ts';

interface Options extends CommandOptions, ForceOption {
  readonly plan?: string;
  readonly cycle?: number;
  readonly offset?: PlanChanges['offsets'];
  readonly split?: PlanChanges['splits'];
  readonly for?: number;
  readonly apply?: true;
  readonly export?: string;
  readonly dryRun?: true;
  readonly automatic?: true;
}

/** The options, with the district file as the operator gave it. */
type Request = Options & { readonly file: string | undefined };

/** The options that change, select or limit one plan. */
const OF_ONE_PLAN = ['cycle', 'offset', 'split', 'plan', 'for'];

export const planCommand: ClusterCommand = new ClusterCommand('plan', { toleratesMistakes: true })
  .usage(
    [
      '[options] [district]',
      '--cycle <seconds> | --offset <list> | --split <list> [district]',
      '--apply | --export <file> [district]',
      '--plan <id> | --automatic [district]',
      '<file> [district]',
    ].join('\n       greenwave plan [options] '),
  )
  .argument('[file]', 'plan file to run by hand')
  .addDistrictArgument({ firstDefault: 'FILE if it is a district file' })
  .option(
    '--plan <id>',
    'plan to change (default: the running one); without a change, run it by hand',
  )
  .option('--cycle <seconds>', 'change the common cycle length', positiveDurationUpTo(600, 's'))
  .option(
    '--offset <list>',
    'change offsets (start of the first stage in the cycle): INTERSECTION=SECONDS,…',
    parseOffsets,
  )
  .option(
    '--split <list>',
    'change splits of phases or stages (including amber and red clearance): INTERSECTION:PHASE=SECONDS,…',
    parseSplits,
  )
  .option(
    '--for <duration>',
    'run the plan, or a changed copy, by hand for this time, such as 30m or 2h',
    parseDurationWithUnit,
  )
  .addOption(
    new Option('--automatic', 'end the plan that runs by hand, and resume the schedule').conflicts([
      ...OF_ONE_PLAN,
      'apply',
      'export',
    ]),
  )
  .addOption(
    new Option('--apply', 'apply the plans and the schedule of the district file').conflicts([
      ...OF_ONE_PLAN,
      'export',
    ]),
  )
  .option('--dry-run', 'print the differences of a change or of --apply, and commit nothing')
  .addOption(
    new Option('--export <file>', 'write the agreed district to a district file').conflicts(
      OF_ONE_PLAN,
    ),
  )
  .addOption(forceOption())
  .addOption(csvOption().conflicts([...OF_ONE_PLAN, 'automatic', 'apply', 'export']))
  .addOptions(auditOptions())
  .addOptions(operatorOptions())
  .document({
    notes: [
      'Without a change, the command prints the timing sheet in force.',
      '`--cycle`, `--offset` and `--split` change a plan whenever it runs, and the schedule goes on. ' +
        'The other stages share the remaining time in the same proportions as before, and never get ' +
        'less than their minimum. The command prints every old and new value.',
      '`--cycle` does not affect an intersection that runs free, ignores plans or has an ' +
        'unrelated cycle of its own. If nothing changes, nothing is committed, and `--json` prints ' +
        '`"unchanged": true`.',
      'A plan that runs by hand suspends the schedule until `--for` has elapsed, or until ' +
        '`--automatic`. An intersection that it lacks, such as one that joins later, runs without a plan.',
      'If the outcome is unknown, `greenwave history` shows whether the change was committed.',
      'If all signal groups of a node turn green only on demand, the command does not wait ' +
        'for the plan to take effect on that node. A node whose control mode ignores plans ' +
        'only has to receive it.',
    ],
    examples: [
      {
        does: 'Increase the offset of a2 in the plan progression',
        run: 'greenwave plan --plan progression --offset a2=24',
        prints: `…
committed as entry 44 of term 1, after 12 ms
…`,
      },
      {
        does: 'See what the district file would change',
        run: 'greenwave plan --apply --dry-run districts/arterial.json',
        prints: '…\nNothing was committed, because of --dry-run.',
      },
      {
        does: 'Run a plan by hand for two hours',
        run: 'greenwave plan --plan progression --for 2h',
        prints: `plan progression committed as entry 45 of term 1, after 12 ms
…
  received by   6 of 6 nodes after 14 ms (p50 13 ms, p99 14 ms)
  in effect at  6 of 6 nodes after 20.3 s (p50 12.2 s, p99 20.3 s)
…`,
      },
      {
        does: 'Resume the schedule',
        run: 'greenwave plan --automatic',
        prints: `progression released as entry 46 of term 1, after 12 ms
Active plan: progression`,
      },
    ],
    exits: {
      0: 'done: the change was committed and is in effect at all signals that run the plan, or there was nothing to commit',
      1: 'pending: the change was committed, but the named intersections have not confirmed it; or the exported file needs a correction',
      2: `refused: the change never takes effect (${USAGE_OR_DISTRICT_ERROR})`,
      5: UNKNOWN_OUTCOME,
    },
  })
  .action(async (file: string | undefined, districtFile: string | undefined, options: Options) => {
    const isEdit = (options.cycle ?? options.offset ?? options.split) !== undefined;
    if (options.dryRun && !isEdit && !options.apply)
      throw new OperatorError('--dry-run needs --cycle, --offset, --split or --apply');
    const takesOnlyDistrict =
      isEdit || options.apply || options.export || options.automatic || options.csv;
    if (takesOnlyDistrict && districtFile !== undefined)
      throw new OperatorError(`these options take only the district file; remove "${file}"`);
    const request = { ...options, file };
    if (isEdit) return edit(request);
    if (options.apply) return applyFile(request);
    if (options.export !== undefined) return exportDistrict(options.export, request);
    if (options.automatic) return release(request);
    if (file !== undefined && !options.csv && (districtFile !== undefined || !isDistrictFile(file)))
      return runFile(file, { ...options, file: districtFile });
    if (options.plan !== undefined) return runNamedPlan(options.plan, request);
    if (options.for !== undefined)
      throw new OperatorError('--for needs a plan file, --plan, --cycle, --offset or --split');
    return printTimingSheet(await planCommand.selectDistrict(file), request);
  });

const readForS = (options: Options) =>
  options.for === undefined ? {} : { forS: options.for / 1000 };

const createTexts = (request: Request) => ({
  file: request.file,
  committed: (result: PlanResult) => {
    if (!result.byHand) return formatPlanCommit('committed', result);
    const resume = formatLocalCommand(
      { name: 'plan', options: { '--automatic': true } },
      readInvocation(request.file, request),
    );
    const suspension = formatSuspension(result.plan, result.byHand.forS, resume);
    return `${formatPlanCommit(`plan ${result.plan} committed`, result)}\n${suspension}`;
  },
  settled: formatPlanEffect,
  inForce: describeLastingPlan,
});

/** Prints the differences of a proposal, and commits it unless this is a dry run. */
const reviewAndCommit = async (
  district: District,
  request: Request,
  propose: (session: DistrictSession) => PlanProposal,
): Promise<void> => {
  const review = (session: DistrictSession) => {
    const proposal = propose(session);
    const differences = listDifferences(proposal.changes, session.intersections());
    return { proposal, differences, text: formatProposal(proposal, differences) };
  };
  if (request.dryRun) {
    const { result, finish } = await readDistrictState(district, request, review);
    const { differences, text } = result;
    return finish(0, { differences }, `${text}\nNothing was committed, because of --dry-run.`);
  }
  const completion = await runInDistrict(district, request, {
    ...createTexts(request),
    prepare: async (session) => {
      await session.client.catchUp?.();
      const { proposal, differences, text } = review(session);
      const dispatch = commitProposal(session, proposal);
      if (!request.json) createProgressPrinter(request)(text);
      return { ...dispatch, result: () => ({ ...dispatch.result(), differences }) };
    },
  });
  finishPlanChange(completion);
};

const edit = async (request: Request): Promise<void> => {
  const { offset: offsets = [], split: splits = [], cycle: cycleS, plan } = request;
  const named = [...offsets, ...splits].map(({ intersection }) => intersection);
  const district = await planCommand.selectDistrict(request.file, named);
  return reviewAndCommit(district, request, (session) =>
    proposePlanChange(
      { state: session.state(), district },
      { cycleS, offsets, splits, plan, ...readForS(request) },
    ),
  );
};

/** Reads the district file for an option that uses all of it, and so tolerates no mistake. */
const readWholeFile = async ({ file: given }: Request) => {
  if (given !== undefined) return { file: given, ...readDistrictFile(given) };
  const district = await planCommand.selectDistrict(given);
  if (isAdHoc(district))
    throw new OperatorError('ad hoc nodes have no district file; pass that of a district');
  return { file: shippedDistrict, ...readDistrictFile(shippedDistrict) };
};

const applyFile = async (request: Request): Promise<void> => {
  const { file, district, list } = await readWholeFile(request);
  return reviewAndCommit(district, request, (session) =>
    proposeFilePlans({ state: session.state(), district }, (problems) =>
      problemsError(file, list(problems), 'nothing was proposed'),
    ),
  );
};

const exportDistrict = async (output: string, request: Request): Promise<void> => {
  const { district, stated } = await readWholeFile(request);
  const { result, finish } = await readDistrictState(district, request, (session) =>
    buildAgreedDistrict(session.state(), stated),
  );
  writeOutputFiles([toDistrictOutput(output, result)], request);
  const checked = checkDistrict(result);
  const problems = 'problems' in checked ? checked.problems : [];
  const lines = problems.map(({ path, message }) => `\n  ${formatProblemPath(path)}: ${message}`);
  const remedy =
    problems.length > 0 ? `, but a node needs these corrections first:${lines.join('')}` : '';
  return finish(
    problems.length > 0 ? 1 : 0,
    { file: output, problems },
    `The agreed district was written to ${output}${remedy}`,
  );
};

const release = async (request: Request): Promise<void> => {
  const district = await planCommand.selectDistrict(request.file);
  const { result, finish } = await runInDistrict(district, request, {
    file: request.file,
    prepare: releasePlan,
    committed: ({ released, ...commit }) => formatPlanCommit(`${released} released`, commit),
    inForce: () => 'The release stays in force, and the leader selects a plan shortly.',
  });
  return finish(0, result, formatPlanRelease(result));
};

const runNamedPlan = async (id: string, request: Request): Promise<void> => {
  const district = await planCommand.selectDistrict(request.file);
  const completion = await runInDistrict(district, request, {
    ...createTexts(request),
    prepare: (session) => {
      const source = { state: session.state(), district };
      if (differsFromFile(source, id))
        warn(
          `the agreed plan ${id} differs from that of the district file; --apply --dry-run lists how`,
        );
      return adoptNamedPlan(session, district, { id, ...readForS(request) });
    },
  });
  finishPlanChange(completion);
};

const runFile = async (planFile: string, request: Request): Promise<void> => {
  const { plan, list } = readPlanFile(planFile, request);
  const district = await planCommand.selectDistrict(
    request.file,
    plan.intersections.map(({ id }) => id),
  );
  const completion = await runInDistrict(district, request, {
    ...createTexts(request),
    prepare: (session) =>
      adoptPlan(session, { plan, ...readForS(request) }, (problems) =>
        problemsError(planFile, list(problems), 'nothing was proposed'),
      ),
  });
  finishPlanChange(completion);
};
