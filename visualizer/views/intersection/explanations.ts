/**
 * Says in plain sentences why a green goes on, began and ended. Rule names are open text, so a rule
 * that this release does not know is quoted.
 */
import { isGreen } from '../../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { formatClock } from './labels.ts';
import type { SignalState } from './signal-state.ts';
import { type Green, TERMINATIONS } from './terminations.ts';

/** What follows "stays green", "began because" and "ended because" for a rule. */
interface Phrases {
  readonly holds?: string;
  readonly began?: string;
  readonly ended?: string;
}

export const PHRASES: Readonly<Record<string, Phrases>> = {
  startUp: { began: 'the signals were starting up' },
  handover: {
    holds: 'until the end that the lamp driver had scheduled',
    began: 'the lamp driver had scheduled it before the node took over',
    ended: 'the lamp driver had scheduled its end before the node took over',
  },
  plan: {
    holds: 'until the time that the plan sets',
    began: 'its turn in the plan had come',
    ended: 'its time in the plan was over',
  },
  yieldPoint: {
    holds: 'until the yield point of the plan',
    ended: 'the yield point of the plan had come',
  },
  fixedTime: {
    holds: 'for a fixed time',
    began: 'its stage was next in the fixed sequence',
    ended: 'its fixed time was over',
  },
  minimumGreen: { holds: 'until the minimum green and any pedestrian clearance are over' },
  scheduledEnd: { holds: 'only until the change that has already been decided' },
  stageChange: {
    holds: 'while the signals change to the next stage',
    ended: 'it could not continue in the next stage',
  },
  rest: { holds: 'because no conflicting traffic is due' },
  extension: { holds: 'while vehicles keep arriving' },
  maximumRecall: { holds: 'for as long as allowed, because of a maximum recall' },
  call: {
    began: 'its stage was the next one with a call',
    ended: 'another stage had a call',
  },
  gap: { ended: 'no vehicle arrived within its passage time' },
  blockedQueue: { ended: 'its queue could not move' },
  maximumGreen: {
    began: 'the previous green had reached its maximum',
    ended: 'a green of its stage had reached its maximum',
  },
  walkTime: { holds: 'until the walk time is over', ended: 'its walk time was over' },
  waitingLimit: {
    holds: 'only for as long as the waiting limit allows',
    began: 'a signal group of its stage was about to reach the waiting limit',
    ended: 'another signal group was about to reach the waiting limit',
  },
  earlyGreen: {
    holds: 'for a shortened time, because a transit vehicle is waiting',
    ended: 'a transit vehicle was waiting for another signal group',
  },
  transitExtension: {
    holds: 'for a transit vehicle',
    ended: 'its extension for a transit vehicle was over',
  },
  preemption: {
    began: 'a preemption needed its stage',
    ended: 'a preemption needed another stage',
  },
  preemptionHold: { holds: 'until the preemption ends', ended: 'the preemption was over' },
  manualStage: {
    began: 'an operator selected its stage',
    ended: 'an operator selected another stage',
  },
  manualHold: {
    holds: 'until the operator’s override ends',
    ended: 'the operator’s override was over',
  },
  longWait: {
    holds: 'for traffic that has waited too long',
    began: 'traffic of its stage had waited too long',
    ended: 'other traffic had waited too long',
  },
  transitPriority: {
    holds: 'for a transit vehicle',
    began: 'a transit vehicle needed its stage',
    ended: 'a transit vehicle needed another stage',
  },
  freeWalk: { began: 'no traffic of the stage crossed it' },
  pedestrianRecycle: {
    began: 'a crossing of its stage was called again',
    ended: 'a crossing of its stage was called again',
  },
  dilemmaZone: { holds: 'because a vehicle is too close to stop safely' },
  gatedService: { holds: 'until the queue that stood at the start has left' },
  externalRequest: {
    holds: 'at the request of an external controller',
    began: 'an external controller requested its stage',
    ended: 'an external controller requested another stage',
  },
  planner: {
    holds: 'because no change would reduce the expected delay',
    began: 'serving its stage next caused the least delay',
    ended: 'a change caused less delay than a longer green',
  },
  schedule: {
    holds: 'until the end that the leader schedules',
    began: 'its turn in the leader’s schedule had come',
    ended: 'its time in the leader’s schedule was over',
  },
  leaseExpiry: { ended: 'no leader extended its right-of-way lease in time' },
  clockError: { ended: 'its node’s clock was no longer synchronised closely enough' },
  flash: { ended: 'an operator ordered the signals to flash or be dark' },
  modeChange: { ended: 'the sensors no longer timed it' },
};

const phraseOf = (rule: string, use: keyof Phrases): string | undefined =>
  Object.hasOwn(PHRASES, rule) ? PHRASES[rule]?.[use] : undefined;

const formatCause = (rule: string, use: 'began' | 'ended'): string =>
  `because ${phraseOf(rule, use) ?? `of the rule “${rule}”`}`;

/** A sentence names at most this many signal groups. */
const NAMED_GROUPS_MAX = 4;

const formatSubject = (groups: readonly string[]): string => {
  const named =
    groups.length > NAMED_GROUPS_MAX
      ? [...groups.slice(0, NAMED_GROUPS_MAX - 1), `${groups.length - NAMED_GROUPS_MAX + 1} more`]
      : groups;
  const subject = new Intl.ListFormat('en-GB').format(named);
  return `${subject} ${groups.length === 1 ? 'stays' : 'stay'} green`;
};

/** Says why the present green goes on. Returns undefined if the source does not report that. */
export const explainPresentGreen = (
  intersection: Intersection,
  { lamps, holds = [] }: Pick<SignalState, 'lamps' | 'holds'>,
): string | undefined => {
  const lit = intersection.groups.flatMap(({ id }) => (isGreen(lamps[id]) ? id : []));
  if (holds.length === 0) return undefined;
  const hold = holds.find(({ groups }) => groups.some((id) => lit.includes(id)));
  if (!hold) return 'The signals are changing to the next stage.';
  // Each node of a shared intersection reports its own signal groups.
  const held = holds.flatMap(({ rule, groups }) => (rule === hold.rule ? groups : []));
  const groups = lit.filter((id) => held.includes(id));
  const phrase = phraseOf(hold.rule, 'holds') ?? `because of the rule “${hold.rule}”`;
  return `${formatSubject(groups)} ${phrase}.`;
};

/** Says why an earlier green began and ended. */
export const explainGreen = ({ group, fromMs, toMs, reason, rule, startRule }: Green): string => {
  const when = fromMs === undefined ? '' : ` at ${formatClock(fromMs)}`;
  const why =
    startRule === undefined ? 'for an unreported reason' : formatCause(startRule, 'began');
  const began = `${group} turned green${when} ${why}.`;
  const ended = `It ended at ${formatClock(toMs)}`;
  const [, name, meaning] = reason ? TERMINATIONS[reason] : [];
  if (rule === undefined)
    return `${began} ${ended}${meaning ? ` (${name}). ${meaning}` : ' for an unreported reason'}.`;
  const isEvent = reason === 'gapOut' || reason === 'maxOut' || reason === 'forceOff';
  return `${began} ${ended} ${formatCause(rule, 'ended')}${isEvent ? ` (${name})` : ''}.`;
};
