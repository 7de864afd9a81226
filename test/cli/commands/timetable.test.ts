/** Tests what `greenwave timetable` refuses before it contacts a district. */
import { expect, test } from 'vitest';
import { timetableCommand } from '../../../cli/commands/timetable.ts';
import { readDistrict, shippedDistrict } from '../../../runtime/district/files/district-file.ts';

test('--set refuses a timetable that starts a plan in a district without a time zone', async () => {
  expect(readDistrict(shippedDistrict).timeZone).toBeUndefined();
  const args = [shippedDistrict, '--set', 'daily 07:00 progression'];
  await expect(timetableCommand.parseAsync(args, { from: 'user' })).rejects.toThrow(
    /a timetable needs the district's time zone; add "timeZone"/,
  );
});
