/**
 * Tests the how-to guides: their district files are valid, and their code matches the example
 * project.
 */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { Replica } from '../../machines/district/state-machine.ts';
import { checkDistrict } from '../../protocol/district/check-district.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { createSimulation } from '../../simulation/district/simulation.ts';
import { removeFolder } from '../remove-folder.ts';
import { ROOT } from '../source-text.ts';
import { blocksOf } from './blocks.ts';

const parseDistrict = (value: unknown): District => {
  const checked = checkDistrict(value);
  expect(checked).toHaveProperty('district');
  return (checked as { district: District }).district;
};

test('a seventh intersection joins the cluster of six without violating an invariant', {
  tags: 'posix',
}, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-how-to-'));
  onTestFinished(() => removeFolder(folder));
  cpSync(join(ROOT, 'districts'), join(folder, 'districts'), { recursive: true });
  const [seventh] = blocksOf('docs/operate/intersections.md', 'json');
  expect(parseDistrict(JSON.parse(seventh ?? '')).intersections).toHaveLength(1);
  writeFileSync(join(folder, 'seventh.json'), seventh ?? '');
  const merge = blocksOf('docs/operate/intersections.md', 'sh').find((text) =>
    text.startsWith('node '),
  );
  execFileSync('sh', ['-c', merge ?? ''], { cwd: folder });
  const district = parseDistrict(JSON.parse(readFileSync(join(folder, 'seven.json'), 'utf8')));
  expect(district.intersections.map(({ node }) => node)).toEqual([
    'n1',
    'n2',
    'n3',
    'n4',
    'n5',
    'n6',
    'n7',
  ]);
  const lit = new Set<string>();
  const city = createSimulation({
    seed: 7,
    district,
    shown: ({ intersection, lamps }) => {
      if (Object.values(lamps).includes('green')) lit.add(intersection);
    },
  });
  city.start();
  await city.run(60_000);
  expect(city.violations).toEqual([]);
  const replica = city.node('n7').getSnapshot('replica')?.context as Replica | undefined;
  expect(replica?.state.members).toHaveLength(7);
  expect(lit.size).toBe(7);
});

test('the code in docs/connect/lamps.md is identical to that of the example project', () => {
  const [relays, lamps] = blocksOf('docs/connect/lamps.md', 'ts');
  const example = (name: string) => readFileSync(join(ROOT, 'examples/project', name), 'utf8');
  expect(relays).toBe(example('relays.ts'));
  expect(lamps).toBe(example('lamps.ts'));
});
