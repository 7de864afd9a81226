/** Shows that `greenwave check timing` detects each sequence fault. */
import { expect, test } from 'vitest';
import type * as timing from '../../../simulation/timing-check/timing-model.ts';
import { copyOf, type Sabotage, sampledFaults } from '../model-checker/sabotaged-copy.ts';
import { checkPart, type SiteName } from './partial-check.ts';

const edit = (file: string, replace: string, by: string): Sabotage => ({ file, replace, by });

test.each(
  sampledFaults<[string, Sabotage, SiteName, RegExp]>(3, [
    [
      'an order turns red-amber back to red',
      edit('cabinet/rules/green-cut.ts', 'if (!isSteadyGreen(lamp)) return', 'return'),
      'crossing',
      /from redAmber to red/,
    ],
    [
      'both ends of a shuttle flash amber',
      edit(
        'cabinet/rules/flash-patterns.ts',
        'buildStated(({ flash }) => flash)',
        "build(() => 'amber')",
      ),
      'shuttle',
      /conflicting flash|latched.*flashingAmber/,
    ],
    [
      'flashing amber changes straight to red',
      edit('cabinet/flasher.ts', ": lamp === 'flashingAmber';", ': false;'),
      'crossroads',
      /from flashingAmber to/,
    ],
    [
      'a turn is trapped on the way into flash',
      {
        // Each of the driver's three rules prevents this trap by itself.
        ...edit('cabinet/rules/green-cut.ts', 'tied.includes(green)', 'false'),
        also: {
          ...edit('cabinet/rules/green-cut.ts', '[...rules.opposing, ...rules.circular]', '[]'),
          also: edit('cabinet/heads.ts', '[...opposing, ...circular, ...overdue]', '[]'),
        },
      },
      'tJunction',
      /^yellow trap/,
    ],
    [
      'a turn is trapped in left-hand traffic',
      {
        // The controller also finds the pair in the movements.
        ...edit('protocol/district/signal-rules.ts', 'turnsRightAcross(turn, oncoming)', 'false'),
        also: edit('protocol/district/permitted-turns.ts', '[...stated, ...derived]', 'stated'),
      },
      'tJunction',
      /^yellow trap/,
    ],
    [
      'the fallback cycle waits for the final red of a sequence',
      edit(
        'cabinet/fallback-player.ts',
        'hasOnlyRedLeft(steps, nowMs)',
        'steps.every(({ untilMs }) => untilMs <= nowMs)',
      ),
      'tJunction',
      /^long all-red/,
    ],
    [
      'groups that yield to each other get no clearance',
      {
        ...edit('protocol/district/queries.ts', ' && isExempt', ''),
        also: edit('machines/signals/intersection-model/transition.ts', ' && !losesPriority', ''),
      },
      'crossroads',
      /^no clearance: north to south/,
    ],
  ]),
)('the check fails if %s', async (_, sabotage, site, violation) => {
  const copy = copyOf(sabotage);
  const faulty = (await copy.load('simulation/timing-check/timing-model.ts')) as typeof timing;
  expect(checkPart(faulty, site, 'fixed').wrong).toMatch(violation);
});

test('the check continues after a violation, and shows each distinct one once', async () => {
  const copy = copyOf(edit('cabinet/flasher.ts', ": lamp === 'flashingAmber';", ': false;'));
  const faulty = (await copy.load('simulation/timing-check/timing-model.ts')) as typeof timing;
  const { verdict, wrong, diagram = '' } = checkPart(faulty, 'crossroads', 'fixed', 100);
  const shown = diagram.match(/^violation: .*/gm) ?? [];
  expect(verdict).toBe('violated');
  expect(shown[0]).toBe(`violation: ${wrong}`);
  expect(shown.length).toBeGreaterThan(1);
  expect(new Set(shown.map((line) => line.replaceAll(/[\d.]/g, ''))).size).toBe(shown.length);
});
