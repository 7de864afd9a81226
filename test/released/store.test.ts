/**
 * Checks that stores written by earlier releases are recovered completely: the vote, the cluster id
 * and every log entry.
 */
import { cpSync, mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { readDistrict } from '../../library/greenwave.ts';
import { selectDescription } from '../../machines/district/description/description-choice.ts';
import { digestOf } from '../../protocol/digest.ts';
import { shippedDistrict } from '../../runtime/district/files/district-file.ts';
import { removeFolder } from '../remove-folder.ts';
import { RELEASES, releasedFile } from './releases.ts';
import { readStore, unpackStores } from './stores.ts';

const here = (path: string) => fileURLToPath(new URL(path, import.meta.url));

test('a released store with an adopted plan yields the same state as it did in that release', async () => {
  const path = mkdtempSync(join(tmpdir(), 'greenwave-released-'));
  onTestFinished(() => removeFolder(path));
  cpSync(here('store'), path, { recursive: true });
  const released = JSON.parse(readFileSync(here('store.json'), 'utf8'));
  expect(released.log.entries.at(-1).command.plan.id).toBe('kept-plan');
  expect(JSON.parse(JSON.stringify((await readStore(path)).recovered))).toEqual(released);
});

test.each(RELEASES)(
  'the six stores of $release open with all $entries log entries',
  async ({ release, entries, plan }) => {
    const stores = unpackStores(release);
    expect(stores.size).toBe(6);
    for (const [node, directory] of stores) {
      const { log } = (await readStore(directory)).recovered;
      const plans = log.entries.flatMap(({ command }) =>
        command.kind === 'plan.adopt' ? [command.plan.id] : [],
      );
      expect(log.entries, node).toHaveLength(entries);
      expect(plans.at(-1), node).toBe(plan);
    }
  },
);

test.each(RELEASES)(
  'the district file of $release yields exactly the intersections in its store, without defaults',
  async ({ release }) => {
    const { log } = (await readStore(unpackStores(release).get('n1') ?? '')).recovered;
    const stored = new Map(
      // The first admission of each intersection has the description from before any change.
      log.entries
        .toReversed()
        .flatMap(({ command }) =>
          command.kind === 'district.admit'
            ? [[command.intersection?.id, command.intersection]]
            : [],
        ),
    );
    expect(stored.size).toBe(6);
    for (const intersection of readDistrict(releasedFile(release, 'arterial.json')).intersections) {
      expect(intersection).toStrictEqual(stored.get(intersection.id));
      expect(digestOf(intersection)).toBe(digestOf(stored.get(intersection.id)));
    }
    // With other wiring, the bundled file could not run these stores.
    for (const bundled of readDistrict(shippedDistrict).intersections) {
      const agreed = stored.get(bundled.id);
      expect(agreed && selectDescription(bundled, agreed).allowsGreen).toBe(true);
    }
  },
);
