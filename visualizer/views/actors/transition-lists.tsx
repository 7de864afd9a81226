/** Lists transitions as text: those of the last event, and those of the active states. */
import type { ActorState } from '../../model/actor-log.ts';
import { listActiveStates } from '../statecharts/activity.ts';
import {
  type Chart,
  type ChartState,
  type ChartTransition,
  formatPath,
  formatTrigger,
} from '../statecharts/chart.ts';
import { descriptorOf, listTakenTransitions, resolveAddress } from './taken-transitions.ts';

/** An eventless loop can take hundreds of transitions. */
const TAKEN_SHOWN = 30;

/** The parts of one declared transition, which has one for each target. */
type Parts = readonly ChartTransition[];

const nameState = (path: string): string => formatPath(path) || 'machine';

const Effect = ({ parts }: { parts: Parts }) => {
  const { guard, actions = [], alternative } = parts[0] ?? {};
  const targets = parts.flatMap(({ to, lostTarget }) =>
    to === undefined ? (lostTarget ?? []) : nameState(to),
  );
  const condition = guard === undefined ? alternative && 'otherwise ' : `[${guard}] `;
  return (
    <>
      <span class="faint">{condition}</span>
      {targets.length > 0 ? `→ ${targets.join(', ')}` : 'no target'}
      {actions.length > 0 && <span class="faint"> / {actions.join(', ')}</span>}
    </>
  );
};

export const TakenTransitions = ({ chart, state }: { chart: Chart; state: ActorState }) => {
  const { transitions, failedTransitions = [] } = state.lastEvent ?? {};
  if (!transitions) {
    const fitting = listTakenTransitions(chart, state).map((one) => [one]);
    return <TransitionList heading="Transitions that fit (inferred)" List="ul" all={fitting} />;
  }
  const taken = transitions.map((one) => resolveAddress(chart, one));
  const failed = failedTransitions.map((one) => resolveAddress(chart, one));
  const place = failed.length > 1 ? 'one of these transitions' : 'this transition';
  return (
    <>
      <TransitionList heading="Transitions taken" List="ol" all={taken} />
      <TransitionList heading={`Failed in ${place}`} List="ul" all={failed} />
    </>
  );
};

interface ListProps {
  readonly heading: string;
  readonly List: 'ol' | 'ul';
  readonly all: readonly Parts[];
}

const TransitionList = ({ heading, List, all }: ListProps) => {
  if (all.length === 0) return null;
  return (
    <div class="actor-transitions">
      <h3>{heading}</h3>
      <List>
        {all.slice(0, TAKEN_SHOWN).map(
          (parts, index) =>
            parts[0] && (
              <li key={index}>
                {nameState(parts[0].from)}: <strong>{formatTrigger(parts[0])}</strong>{' '}
                <Effect parts={parts} />
              </li>
            ),
        )}
      </List>
      {all.length > TAKEN_SHOWN && <p class="faint">and {all.length - TAKEN_SHOWN} more</p>}
    </div>
  );
};

/** Children come first, because their transitions take precedence. */
const listInnermostFirst = (state: ChartState, active: ReadonlySet<string>): string[] => [
  ...state.states
    .filter(({ path }) => active.has(path))
    .flatMap((one) => listInnermostFirst(one, active)),
  state.path,
];

export const ActiveTransitions = ({ chart, value }: { chart: Chart; value: unknown }) => {
  const bySource = Map.groupBy(chart.transitions, ({ from }) => from);
  const paths = listInnermostFirst(chart.root, listActiveStates(value)).filter((path) =>
    bySource.has(path),
  );
  return (
    <section class="actor-transitions" aria-label="Transitions of the active states">
      <h2>Transitions of the active states</h2>
      {paths.length === 0 && <p class="faint">None.</p>}
      {paths.map((path) => (
        <div key={path}>
          <h3>{nameState(path)}</h3>
          <ul>
            {[...Map.groupBy(bySource.get(path) ?? [], descriptorOf)].map(
              ([descriptor, transitions]) => (
                <Alternatives key={descriptor} transitions={transitions} />
              ),
            )}
          </ul>
        </div>
      ))}
    </section>
  );
};

const Alternatives = ({ transitions }: { transitions: readonly ChartTransition[] }) => {
  const alternatives = [...Map.groupBy(transitions, ({ alternative }) => alternative).values()];
  return (
    <li>
      <strong>{transitions[0] && formatTrigger(transitions[0])}</strong>{' '}
      {alternatives.length === 1 ? (
        <Effect parts={transitions} />
      ) : (
        <ol>
          {alternatives.map((parts, index) => (
            <li key={index}>
              <Effect parts={parts} />
            </li>
          ))}
        </ol>
      )}
    </li>
  );
};
