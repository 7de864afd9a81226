/** The day's work of an operator, done in the page and checked at the cabinets' bulbs. */
import { setTimeout } from 'node:timers/promises';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { type ControlRoom, OFFICE, POLLING } from './control-room.ts';
import { confirm, listCommands, outcomeOf, readOutcome, rowOf } from './operator-steps.ts';

const MARKUP = '<img src=x onerror=alert(1)> works';

const click = (page: Page, signal: string, name: string) =>
  rowOf(page, signal).getByRole('button', { name }).click();
const expectRow = (page: Page, signal: string) =>
  expect.poll(() => rowOf(page, signal).innerText(), POLLING);

export const testOperatorTasks = (room: ControlRoom): void => {
  /** Returns the different displays of a cabinet during two flashes. */
  const sampleBulbs = async (k: number): Promise<string[]> => {
    const seen = new Set<string>();
    for (let sample = 0; sample < 20; sample += 1) {
      for (const bulb of room.readBulbs(k)) seen.add(bulb);
      if (room.readBulbs(k).length === 0) seen.add('none');
      await setTimeout(100);
    }
    return [...seen].sort();
  };
  const expectGreen = (k: number) =>
    expect.poll(() => room.readBulbs(k).join(), POLLING).toContain('green');

  test('sets flash by keyboard, dark for a time and a held stage, and ends them', async () => {
    const { page, errors } = await room.open();
    await expectRow(page, 'x1').toMatch(/coordinated\s+AM/);

    await page.getByLabel('Find a signal').focus();
    await page.keyboard.type('x1');
    await rowOf(page, 'x2').waitFor({ state: 'detached' });
    // The filter, the plan's button, the table and the signal's name come before its button.
    for (const key of ['Tab', 'Tab', 'Tab', 'Tab', 'Tab', 'Enter']) await page.keyboard.press(key);
    const flashTitle = 'Set x1 to flash until further notice';
    await page.getByRole('dialog', { name: flashTitle }).waitFor();
    for (const key of ['Tab', 'Tab', 'Tab']) await page.keyboard.press(key);
    await page.keyboard.type(`${MARKUP}\n`);
    await page.getByLabel('Find a signal').fill('');

    await click(page, 'x3', 'Override');
    await page.getByRole('dialog').getByLabel('Override').selectOption('Hold stage ns (NS)');
    const hold = await confirm(page, 'Hold stage ns at x3 until further notice');
    await click(page, 'x2', 'Override');
    await page.getByRole('dialog').getByLabel('Override').selectOption('Dark');
    await page.getByLabel('Duration').fill('2');
    await page.getByLabel('Unit').selectOption('hours');
    const dark = await confirm(page, 'Set x2 to dark for 2 h');

    const shown = await Promise.all(
      [outcomeOf(page, flashTitle), dark, hold].map(async (outcome, k) => {
        expect(await readOutcome(outcome)).toMatch(/^Done .* shown after/);
        return sampleBulbs(k + 1);
      }),
    );
    expect(shown).toEqual([['EW/red', 'NS/red', 'none'], ['none'], ['EW/red', 'NS/green']]);
    await expectRow(page, 'x1').toContain(`ann (key ann): ${MARKUP}`);
    expect(await page.locator('img').count()).toBe(0);

    await expectRow(page, 'x2').toMatch(/dark until .*\d\d:\d\d/);

    // Enter is held, and repeats in the confirmation.
    await rowOf(page, 'x2').getByRole('button', { name: 'End' }).focus();
    await page.keyboard.down('Enter');
    await page.getByRole('dialog').waitFor();
    await page.keyboard.down('Enter');
    await page.keyboard.up('Enter');
    await confirm(page, 'End dark at x2');
    await click(page, 'x1', 'End');
    const ended = await confirm(page, 'End flash at x1');
    await click(page, 'x3', 'End');
    await confirm(page, 'End stage ns at x3');
    expect(await readOutcome(ended)).toMatch(/^Done/);
    await expect.poll(() => room.readBulbs(3), POLLING).toContain('EW/green');
    await Promise.all([1, 2].map(expectGreen));
    await page.getByText('Needs attention (0 of 3)').waitFor();
    expect(errors).toEqual([]);
  });

  test('runs a plan by hand, and returns to the schedule', async () => {
    const { page, errors } = await room.open();
    await page.getByRole('button', { name: 'Run a plan' }).click();
    await page.getByRole('dialog').getByLabel('Plan').selectOption('night');
    await page.getByLabel('Duration').fill('30');
    const run = await confirm(page, 'Run the plan night at all signals of town for 30 min');
    await page.getByText(/Plan night runs by hand until .*\d\d:\d\d/).waitFor();
    expect(await readOutcome(run)).toMatch(/^Done/);
    await expectRow(page, 'x2').toMatch(/coordinated\s+night/);

    await page.getByRole('button', { name: 'Return to the schedule' }).click();
    const resumed = await confirm(page, 'Return all signals of town to the schedule');
    expect(await readOutcome(resumed)).toMatch(/^Done/);
    await page.getByText('Plan AM was selected automatically').waitFor();
    expect(errors).toEqual([]);
  });
};

/** These tests leave a cabinet without its lamp driver, and end the shared `watch`. */
export const testOperatorFaults = (room: ControlRoom): void => {
  test('acknowledges an alarm, and learns what keeps an order from the lamps', async () => {
    const { page, errors } = await room.open();
    room.drivers.get(3)?.signal('SIGKILL');
    await expectRow(page, 'x3').toContain('x3 has no lamp driver');
    await click(page, 'x3', 'Acknowledge');
    const acknowledged = await confirm(page, 'Acknowledge the alarms about x3', 'crew is sent');
    await click(page, 'x3', 'Override');
    const flash = await confirm(page, 'Set x3 to flash until further notice');
    expect(await readOutcome(acknowledged)).toMatch(/^Done .* confirmed by n3\./);
    await expectRow(page, 'x3').toContain('acknowledged by ann');
    expect(await readOutcome(flash)).toMatch(/^Pending .* was in force then.* lamp driver/);
    await expectRow(page, 'x3').toContain('The lamps do not follow it');
    expect(errors).toEqual([]);
  });

  test('offers nothing in the past or while disconnected, and calls an open outcome unknown', async () => {
    const { page } = await room.open();
    await page.getByRole('button', { name: 'Pause', exact: true }).click();
    await expect.poll(() => listCommands(page)).toEqual([]);
    await page.keyboard.press('l');

    await room.network.unplug(OFFICE);
    await click(page, 'x1', 'Override');
    const flash = await confirm(page, 'Set x1 to flash until further notice');
    await click(page, 'x2', 'Override');
    (await room.watchOf('ann')).watch.signal('SIGKILL');
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    expect(await readOutcome(flash)).toMatch(/^Unknown/);
    expect(await listCommands(page)).toEqual([]);
  });
};
