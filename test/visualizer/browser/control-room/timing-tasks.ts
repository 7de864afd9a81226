/** An engineer's work on timing and on the history, done in the page and checked with the commands. */
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import type { TimingSheet } from '../../../../runtime/district/timing-sheet/timing-sheet.ts';
import { findSeriousViolations } from '../axe.ts';
import { type ControlRoom, POLLING } from './control-room.ts';
import { confirm, outcomeOf, readOutcome } from './operator-steps.ts';

const MARKUP = '<img src=x onerror=alert(1)> queue';
const EDIT = { name: 'Edit splits and offset' };

const openView = async (page: Page, name: string, signal: string) => {
  await page.getByRole('tab', { name, exact: true }).click();
  await page.getByRole('tabpanel').getByLabel('Signal').selectOption(signal);
};
const readRows = async (page: Page, selector: string) =>
  (await page.locator(`${selector} tbody tr`).allInnerTexts()).map((row) =>
    row.trim().replace(/\s+/g, ' '),
  );
const expectRows = (page: Page, selector: string) =>
  expect.poll(() => readRows(page, selector), POLLING);

export const testTimingTasks = (room: ControlRoom): void => {
  const readSplits = async (id: string, plan: string) => {
    const sheet: TimingSheet = await room.administer('plan');
    const { plans = [] } = sheet.signals.find((one) => one.id === id) ?? {};
    return plans.find((one) => one.plan === plan)?.splits.map(({ splitS }) => splitS);
  };

  test('prints a sheet, edits it by keyboard, and undoes the change from the history', async () => {
    const { page, errors } = await room.open();
    await openView(page, 'Timing', 'x1');
    await expectRows(page, '.timing-sheet').toContain('AM (running) 16 0 10 6 ew ns');
    expect((await page.pdf()).toString('latin1').match(/\/Type \/Page\b/g)).toHaveLength(1);

    await page.getByRole('button', EDIT).press('Enter');
    for (const key of ['Tab', '1', '1', 'Tab', '9']) await page.keyboard.press(key);
    await page.reload();
    await expectRows(page, '.timing-form').toEqual([
      'Offset 0 11',
      'Split ew 10 9',
      'Split ns 6 7',
    ]);
    // The trip to x2 takes 21.4 s, so the 5 s of green from second 11 meet its next green but one.
    await expectRows(page, '.band-preview').toContain('eastbound none 5.0 s through 2 of 3');
    expect(await findSeriousViolations(page, '.timing')).toEqual([]);
    await page.getByLabel('Split ns').focus();
    for (const key of ['Tab', 'Enter']) await page.keyboard.press(key);
    await expectRows(page, 'dialog').toEqual([
      'offset 0 s 11 s',
      'stage ew 10 s 9 s',
      'stage ns 6 s 7 s',
    ]);
    await page.keyboard.type(`${MARKUP}\n`);
    await expectRows(page, '.timing-sheet').toContain('AM (running) 16 11 9 7 ew ns');
    const applied = outcomeOf(page, 'Change the timing of x1 in plan AM');
    expect(await readOutcome(applied)).toMatch(/^Done .* in effect/);

    await openView(page, 'History', 'x1');
    const entry = page.getByRole('row').filter({ hasText: MARKUP });
    expect(await entry.innerText()).toMatch(/ann \(key ann\).*stage ew: 10 → 9/s);
    expect(await findSeriousViolations(page, '.history')).toEqual([]);
    const number = await entry.getByRole('rowheader').innerText();
    await entry.getByRole('button', { name: 'Undo' }).press('Enter');
    const title = `Undo entry ${number} (ann (key ann): changes plan AM at x1)`;
    expect(await readOutcome(await confirm(page, title, 'no better'))).toMatch(
      /^Done .* in effect/,
    );
    await page.getByText(`Reason: undoes entry ${number}: no better`).waitFor();
    expect(await readSplits('x1', 'AM')).toEqual([10, 6]);
    expect(errors).toEqual([]);
  });

  test('does not overwrite a change that was made meanwhile, even from an open confirmation', async () => {
    const { page, errors } = await room.open();
    await openView(page, 'Timing', 'x2');
    await page.getByRole('button', EDIT).click();
    await page.getByLabel('Plan').first().selectOption('night');
    await page.getByLabel('Offset', { exact: true }).fill('2');
    await page.getByRole('button', { name: 'Apply' }).click();
    await room.administer('plan --plan night --split x2:ew=7');
    const title = 'Change the timing of x2 in plan night';
    expect(await readOutcome(await confirm(page, title))).toMatch(/^Refused .* has changed since/);
    await page.getByRole('button', { name: 'Continue on the present values' }).click();
    await expectRows(page, '.timing-form').toEqual(['Offset 0 2', 'Split ew 7 7', 'Split ns 7 7']);

    // tom's key gives only orders and preemptions.
    const { page: restricted } = await room.open('tom');
    await openView(restricted, 'Timing', 'x2');
    await expectRows(restricted, '.timing-sheet').toContain('night 14 0 7 7 ew ns');
    expect(await restricted.getByRole('button', EDIT).count()).toBe(0);
    await openView(restricted, 'History', 'x2');
    await restricted.getByText('changes plan night at x2').waitFor();
    expect(await restricted.getByRole('button', { name: 'Undo' }).count()).toBe(0);

    await openView(page, 'History', 'x2');
    await page.getByRole('button', { name: 'Undo' }).first().click();
    await page.getByRole('button', { name: 'Confirm' }).click();
    await expectRows(restricted, '.history').toContainEqual(expect.stringMatching(/ew: 7 → 8/));
    expect(errors).toEqual([]);
  });

  test('lists an alarm that ended while no page was open, after its node has restarted', async () => {
    const node = room.nodes.get(2);
    const from = node?.lines.length;
    const listChanges = () =>
      node?.lines
        .slice(from)
        .flatMap((line) =>
          line.kind === 'alarm' && line.alarm === 'lampsLost' ? line.standing : [],
        );
    room.drivers.get(2)?.signal('SIGKILL');
    await expect.poll(listChanges, POLLING).toContain('raised');
    room.startDriver(2);
    await expect.poll(listChanges, POLLING).toContain('ended');
    node?.signal('SIGTERM');
    await node?.ended(POLLING.timeout);
    room.startNode(2);
    await expect.poll(() => room.nodes.get(2)?.findFact('election.elected'), POLLING).toBeDefined();

    const { page, errors } = await room.open('ann', { operates: false });
    await openView(page, 'History', 'x2');
    await page.getByRole('button', { name: 'Ended alarms' }).click();
    await page.reload();
    const ended = /^(20[\d-]+ [\d:]+ ){2}x2 has no lamp driver/;
    await expectRows(page, '.history').toContainEqual(expect.stringMatching(ended));
    await expect.poll(() => room.readBulbs(2).join(), POLLING).toContain('green');
    expect(errors).toEqual([]);
  });
};
