/** Stores that release 0.1 wrote open whole: the vote, the cluster and every entry of the log. */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { openLevelStore } from '../../index.ts';

const here = (path: string) => fileURLToPath(new URL(path, import.meta.url));
/** Stores of six nodes, beside the repository where it is developed. */
const six = here('../../../shared/released/98450e7/store.tgz');
if (!existsSync(six)) console.log('left out: the stores of ../shared/released, which is absent');

const folder = (): string => {
  const path = mkdtempSync(join(tmpdir(), 'greenwave-released-'));
  onTestFinished(() => rmSync(path, { recursive: true }));
  return path;
};

const recoveredFrom = async (path: string) => {
  const troubles: string[] = [];
  const store = await openLevelStore(path, (message) => troubles.push(message));
  await store.close();
  expect(troubles).toEqual([]);
  return store.recovered;
};

test('the store of a node that adopted a plan is read as the release read it', async () => {
  const path = folder();
  cpSync(here('store'), path, { recursive: true });
  const released = JSON.parse(readFileSync(here('store.json'), 'utf8'));
  expect(released.log.entries.at(-1).command.plan.id).toBe('kept-plan');
  expect(JSON.parse(JSON.stringify(await recoveredFrom(path)))).toEqual(released);
});

test.skipIf(!existsSync(six))(
  'so are those of six nodes, whose logs end with one plan',
  async () => {
    const path = folder();
    execFileSync('tar', ['xzf', six, '-C', path]);
    const nodes = readdirSync(join(path, 'store'));
    expect(nodes).toHaveLength(6);
    for (const node of nodes) {
      const { log } = await recoveredFrom(join(path, 'store', node));
      const plans = log.entries.flatMap(({ command }) =>
        command.kind === 'plan.adopt' ? [command.plan.id] : [],
      );
      expect(log.entries, node).toHaveLength(20);
      expect(plans.at(-1), node).toBe('kept-by-98450e7');
    }
  },
);
