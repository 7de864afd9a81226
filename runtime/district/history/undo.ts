/**
 * Derives the commands that undo an entry of the history. An undo is an ordinary change, with the
 * same permissions and checks and an entry of its own. It never overwrites a later change.
 */

import {
  isManualPlan,
  markPlanReleased,
  operatorPlanOf,
} from '../../../machines/district/commands/plan-ids.ts';
import {
  listEditableSettings,
  listTimingChanges,
  toChange,
} from '../../../machines/district/history/state-changes.ts';
import { deriveFrom } from '../../../machines/district/proposals/derived-commands.ts';
import {
  apply,
  validateCommand,
} from '../../../machines/district/replicated-state/apply-command.ts';
import { canonicalJson } from '../../../protocol/digest.ts';
import {
  agreedSettingsOf,
  batchSettings,
  digestSetting,
  hasSameValue,
  indexSettings,
  type SettingChange,
} from '../../../protocol/district/log/agreed-plans.ts';
import { createAdoptCommand } from '../../../protocol/district/log/free-plans.ts';
import {
  type Change,
  type HistoryEntry,
  listHistory,
} from '../../../protocol/district/log/history.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import {
  formatSettingNames,
  keyOfSetting,
  type PlanSetting,
} from '../../../protocol/district/log/plan-settings.ts';
import { type ChangeRow, describeChanges, toSettingChange } from './change-rows.ts';
import { indexDescriptions } from './history-items.ts';

export interface UndoRefusal {
  readonly code: 'unknownEntry' | 'notUndoable' | 'changedSince' | 'invalid';
  readonly problem: string;
}

export interface Undo {
  /** Empty if the old values are in force already. */
  readonly commands: readonly Command[];
  readonly changes: readonly ChangeRow[];
}

type Reversal = { readonly commands: Command[]; readonly changes: Change[] } | UndoRefusal;

interface Target {
  readonly entry: HistoryEntry;
  readonly later: readonly HistoryEntry[];
  readonly wallMs: number;
}

const NOTHING: Reversal = { commands: [], changes: [] };

const listSettingChanges = ({ changes = [] }: HistoryEntry): SettingChange[] =>
  changes.flatMap((change) => {
    if (change.kind === 'running' || change.kind === 'value') return [];
    return change.kind === 'timing' && change.plan === undefined ? [] : toSettingChange(change);
  });

const refuseOutdated = (subject: string, later: HistoryEntry | undefined): UndoRefusal => ({
  code: 'changedSince',
  problem: later
    ? `entry ${later.number} has changed ${subject} since; undo that first, or set the old values with greenwave plan`
    : `${subject} has changed since; set the old values with greenwave plan`,
});

const reverseSettings = (state: State, { entry, later }: Target): Reversal => {
  const present = indexSettings(listEditableSettings(state));
  const isInForce = (setting: PlanSetting) =>
    hasSameValue(present.get(keyOfSetting(setting)), setting);
  const pending = listSettingChanges(entry).filter(({ before }) => !isInForce(before));
  const outdated = pending.flatMap(({ after }) => (isInForce(after) ? [] : after));
  if (outdated.length > 0) {
    const keys = new Set(outdated.map(keyOfSetting));
    const cause = later.findLast((one) =>
      listSettingChanges(one).some(({ after }) => keys.has(keyOfSetting(after))),
    );
    return refuseOutdated(formatSettingNames(outdated), cause);
  }
  if (pending.length === 0) return NOTHING;
  const changes = pending.map(({ before, after }) => toChange({ before: after, after: before }));
  const schedule = entry.changes?.find((one) => one.kind === 'schedule');
  if (entry.kind === 'timetable.set') {
    const timetable = schedule?.hadTimetable && schedule.from?.timetable;
    const command = { kind: 'timetable.set', ...deriveFrom(state.timetable) } as const;
    return { commands: [{ ...command, ...(timetable && { timetable }) }], changes };
  }
  const agreed = indexSettings(agreedSettingsOf(state));
  const edits = pending.map(({ before }) => ({
    ...before,
    basedOn: digestSetting((state.planSet?.digest ? agreed : present).get(keyOfSetting(before))),
  }));
  const commands = batchSettings(edits).map((settings) => ({
    kind: 'plans.edit' as const,
    settings,
  }));
  return { commands, changes };
};

/** Runs the earlier manual plan for the rest of its time, or else returns to the schedule. */
const reverseSelection = (state: State, { entry, later, wallMs }: Target): Reversal => {
  const running = entry.changes?.find((one) => one.kind === 'running');
  if (!running) return NOTHING;
  const { from, to, untilMs = Infinity } = running;
  const forS = Math.ceil((untilMs - wallMs) / 1000);
  const former = forS > 0 ? running.manual : undefined;
  const manual = operatorPlanOf(state);
  const wasManual = from !== undefined && isManualPlan(from);
  if (wasManual && !running.manual) {
    const problem = `the plan ${from.id} was too large to record; apply it again with greenwave plan`;
    return { code: 'notUndoable', problem };
  }
  if (canonicalJson(manual) === canonicalJson(former)) return NOTHING;
  const cause = later.findLast(({ kind, isAutomatic }) => kind === 'plan.adopt' && !isAutomatic);
  const expected = to && isManualPlan(to) ? to.id : undefined;
  if (manual?.id !== expected) return refuseOutdated('the running plan', cause);
  const plan = former ?? (manual && markPlanReleased(manual));
  if (!plan) return NOTHING;
  const command = {
    ...createAdoptCommand(plan),
    ...deriveFrom(state.plan),
    ...(former && forS < Infinity && { forS }),
  };
  const changes = listTimingChanges(state, apply(state, command), { isAdopted: true });
  return { commands: [command], changes };
};

const reverseEntry = (state: State, target: Target): Reversal => {
  const { entry } = target;
  const refuse = (problem: string): UndoRefusal => ({ code: 'notUndoable', problem });
  if (entry.kind === 'district.admit')
    return refuse(
      'it changes a description; put the old values into the district file, and run greenwave change',
    );
  if (entry.isAutomatic)
    return refuse('the leader decided it; change the schedule, or run a plan with greenwave plan');
  if (!['plan.adopt', 'plans.edit', 'plans.load', 'timetable.set'].includes(entry.kind))
    return refuse('it changes neither a plan nor the schedule');
  if (!entry.changes) return refuse('it has no old values');
  return (entry.kind === 'plan.adopt' ? reverseSelection : reverseSettings)(state, target);
};

/**
 * Returns what undoes the entry with this number, or why nothing can.
 *
 * @param state A state with its history.
 * @param wallMs The present Unix time, by which a manual plan may have expired.
 */
export const deriveUndo = (state: State, number: number, wallMs: number): Undo | UndoRefusal => {
  if (state.historyCount === undefined && state.history)
    return {
      code: 'unknownEntry',
      problem: 'entries have numbers only once all nodes are upgraded',
    };
  const entries = listHistory(state);
  const position = entries.findIndex((one) => one.number === number);
  const entry = entries[position];
  if (!entry)
    return {
      code: 'unknownEntry',
      problem: 'the history has no such entry; list it with greenwave history',
    };
  const reversal = reverseEntry(state, { entry, later: entries.slice(position + 1), wallMs });
  if ('code' in reversal) return reversal;
  const { commands, changes } = reversal;
  const problems = commands.flatMap((command) => validateCommand(state, command));
  if (problems.length > 0)
    return {
      code: 'invalid',
      problem: `the old values are no longer valid: ${problems.join('; ')}`,
    };
  return { commands, changes: describeChanges(changes, indexDescriptions(state)) };
};
