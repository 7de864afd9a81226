/** Tests the warning for stores that a power cut erases or rolls back. */
import { mkdtempSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { checkStoreLocation, selectMount } from '../../../runtime/store/store-location.ts';
import { removeFolder } from '../../remove-folder.ts';

const MOUNTINFO = String.raw`21 1 0:20 / / rw,relatime shared:1 - overlay overlayroot rw,lowerdir=/ro
22 21 179:3 / /data rw,relatime shared:2 - ext4 /dev/mmcblk0p3 rw
23 22 0:21 / /data/my\040cache rw - tmpfs tmpfs rw
24 21 254:0 / /var/log rw - ext4 /dev/zram1 rw
25 21 0:22 / /srv rw - tmpfs tmpfs rw
26 25 8:1 / /srv rw - xfs /dev/sda1 rw
27 21 0:23 / /home rw - fuse.fuse-overlayfs fuse-overlayfs rw
`;

test.each([
  ['/var/lib/greenwave', 'on an overlay'],
  ['/database', 'on an overlay'],
  ['/home/store', 'on an overlay'],
  ['/data/my cache/store', 'in memory (tmpfs at /data/my cache)'],
  ['/var/log/store', 'in memory (/dev/zram1 at /var/log)'],
  ['/data', undefined],
  ['/data/store', undefined],
  ['/srv/store', undefined],
])('the warning for a store in %s says: %s', (path, text) => {
  expect(checkStoreLocation(path, selectMount(MOUNTINFO, path))).toEqual(
    text && expect.stringContaining(text),
  );
});

test('a store that does not exist yet is found to be in memory through a symbolic link', {
  tags: 'linux',
}, () => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-location-'));
  onTestFinished(() => removeFolder(folder));
  symlinkSync('/dev/shm', join(folder, 'link'));
  expect(checkStoreLocation(join(folder, 'link/new/store'))).toContain('in memory');
});
