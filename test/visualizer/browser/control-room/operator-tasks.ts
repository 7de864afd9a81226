/** The day's work of an operator, done in the page and checked at the cabinets' bulbs. */
import { expect, test } from 'vitest';
import type { ControlRoom } from './control-room.ts';

export const testOperatorTasks = (room: ControlRoom): void => {
  test('the control room sees the cabinets', async () => {
    const { page, errors } = await room.open();
    await page.locator('[data-leader^=n]').waitFor();
    expect(errors).toEqual([]);
  });
};
