/** Tests that the selected actor is found again after a reload, or a restart of either side. */
import { expect, test } from 'vitest';
import { computeActors } from '../../visualizer/model/actor-log.ts';
import { ActorRecorder } from '../../visualizer/server/actor-recorder.ts';
import {
  createSelection,
  findSelected,
  followSelection,
  type Selection,
} from '../../visualizer/views/actors/selection.ts';

/** An inspector and its page, which follows the selection after every change. */
class Session {
  #recorder = new ActorRecorder(() => {});
  #selection: Selection | undefined;

  /** Starts `root`, or a child of it. */
  start(program: string, processId: string, name: string): void {
    const sessionId = `${program}/${name}`;
    const parentId = name === 'root' ? undefined : `${program}/root`;
    const event = { type: 'xstate.init' };
    this.#recorder.record(
      program,
      { type: '@xstate.actor', sessionId, name, parentId, processId },
      0,
    );
    this.#recorder.record(program, { type: '@xstate.event', sessionId, event }, 0);
    this.#follow();
  }

  end(program: string): void {
    this.#recorder.recordDisconnection(program, 0);
    this.#follow();
  }

  restartInspector(): void {
    this.#recorder = new ActorRecorder(() => {});
    this.#follow();
  }

  reload(): void {
    const { process = '', localIds = [], names = [] } = this.#selection ?? {};
    this.#selection = { process, localIds, names };
    this.#follow();
  }

  select(id: string): void {
    this.#selection = createSelection(this.#actors, id);
  }

  get shown(): string | undefined {
    const actor = this.#selection && findSelected(this.#actors, this.#selection);
    return actor && `${actor.process} ${actor.name}`;
  }

  get #actors() {
    return computeActors(this.#recorder.log.toHistory());
  }

  #follow(): void {
    this.#selection &&= followSelection(this.#actors, this.#selection);
  }
}

test.each([false, true])('a child that starts late is selected again (reload: %s)', (reloads) => {
  const session = new Session();
  for (const name of ['root', 'job']) session.start('app-1', 'first', name);
  session.select('app-1/job');
  session.end('app-1');
  session.start('app-2', 'second', 'root');
  if (reloads) session.reload();
  expect(session.shown).toBe('second root');
  session.start('app-2', 'second', 'job');
  expect(session.shown).toBe('second job');
});

test.each([
  ['chosen', 'other', false],
  ['other', 'chosen', false],
  ['other', 'chosen', true],
])(
  'a restarted inspector shows the same process if %s connects before %s (reload: %s)',
  (first, second, reloads) => {
    const session = new Session();
    session.start('app-1', 'chosen', 'root');
    session.start('app-2', 'other', 'root');
    session.select('app-1/root');
    session.restartInspector();
    if (reloads) session.reload();
    session.start('app-1', first, 'root');
    session.start('app-2', second, 'root');
    expect(session.shown).toBe('chosen root');
  },
);

test('a reload stays on an earlier run that the user has chosen', () => {
  const session = new Session();
  session.start('app-1', 'first', 'root');
  session.end('app-1');
  session.start('app-2', 'second', 'root');
  session.select('app-1/root');
  session.reload();
  session.start('app-2', 'second', 'job');
  expect(session.shown).toBe('first root');
});

test('after a restart of both sides, the actor of the same name is selected', () => {
  const session = new Session();
  for (const name of ['root', 'job']) session.start('app-1', 'first', name);
  session.select('app-1/job');
  session.restartInspector();
  for (const name of ['root', 'job']) session.start('app-1', 'second', name);
  expect(session.shown).toBe('second job');
});
