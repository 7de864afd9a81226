/** Runs the model-based test of docs/reference/xstate.md, and checks that the page shows this code. */
import { readFileSync } from 'node:fs';
import { afterEach, expect, test, vi } from 'vitest';
import { createMachine } from 'xstate';
import { createTestModel } from '../../../library/generate.ts';
import { blocksOf } from '../../docs/blocks.ts';

class Door {
  state = 'closed';

  push(): void {
    if (this.state !== 'closed') return;
    this.state = 'open';
    setTimeout(() => {
      this.state = 'closed';
    }, 5000);
  }

  turnKey(): void {
    if (this.state !== 'open') this.state = this.state === 'locked' ? 'closed' : 'locked';
  }
}

afterEach(() => void vi.useRealTimers());

const doorMachine = createMachine({
  initial: 'closed',
  states: {
    closed: { on: { push: 'open', turnKey: 'locked' } },
    open: { after: { 5000: 'closed' } },
    locked: { on: { turnKey: 'closed' } },
  },
});

for (const path of createTestModel(doorMachine, { sendIgnoredEvents: true }).getShortestPaths())
  test(path.description, async () => {
    vi.useFakeTimers();
    const door = new Door();
    await path.test({
      events: { push: () => door.push(), turnKey: () => door.turnKey() },
      states: {
        closed: () => expect(door.state).toBe('closed'),
        open: () => expect(door.state).toBe('open'),
        locked: () => expect(door.state).toBe('locked'),
      },
      advanceTime: (ms) => vi.advanceTimersByTime(ms),
      timerMarginMs: 1,
    });
  });

test('the manual shows the code of these tests', () => {
  const [block = 'nothing'] = blocksOf('docs/reference/xstate.md', 'ts').filter((text) =>
    text.includes('createTestModel'),
  );
  expect(readFileSync(import.meta.filename, 'utf8')).toContain(
    block.replace(/^import .*\n+/gm, ''),
  );
});
