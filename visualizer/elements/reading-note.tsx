/** Says when a view read the district. Such a view shows the present, whatever the time bar selects. */
import type { Reading } from '../model/records.ts';

export const ReadingNote = ({ reading: { time, timeZone, mayBeOld } }: { reading: Reading }) => (
  <p class="faint reading-note">
    As of {time} ({timeZone ?? 'time of the server'})
    {mayBeOld && <strong class="warn"> The district has no leader, so this may be old.</strong>}
  </p>
);
