/** Runs real nodes on the stores that an earlier release has written. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { releasedFile } from '../released/releases.ts';
import { discoveryPort, type Sandbox } from './processes.ts';

export const unpackStores = (sandbox: Sandbox, release: string) =>
  execFileSync('tar', ['xzf', releasedFile(release, 'store.tgz'), '-C', sandbox.folder]);

/** Runs the district of `file` until `count` nodes have started a green, and returns its journal. */
export const resume = async (
  sandbox: Sandbox,
  { release, file, count }: { release: string; file: string; count: number },
) => {
  unpackStores(sandbox, release);
  const up = sandbox.start('up', file, '--data', sandbox.path('store'), '--json', '--no-ui');
  const firstPlans = () => {
    const plans = new Map<string, string | undefined>();
    for (const line of up.lines) {
      if (line.kind === 'fact' && line.event.type === 'phases.changed' && !plans.has(line.node))
        plans.set(line.node, line.event.plan);
    }
    return plans;
  };
  await up.until('the first greens', () => firstPlans().size >= count, 90_000);
  up.signal('SIGINT');
  expect(await up.ended(45_000)).toBe(0);
  expect(up.lines.at(-1)).toMatchObject({ kind: 'summary', unsafe: 0 });
  return { firstPlans: Object.fromEntries(firstPlans()), lines: up.lines };
};

export const samePlanAt = (nodes: string[], plan: string) =>
  Object.fromEntries(nodes.map((node) => [node, plan]));

interface StoredDistrict {
  readonly release: string;
  readonly plan: string;
  readonly district?: string;
}

/** Checks that the district resumes with its plan, and that `a3` keeps its flash order. */
export const expectResumedFlash = async (
  sandbox: Sandbox,
  { release, plan, district = 'arterial.json' }: StoredDistrict,
) => {
  const released = JSON.parse(readFileSync(releasedFile(release, district), 'utf8'));
  // Another test may be running the bundled district on the default port.
  const file = sandbox.file(district, { ...released, discovery: { port: discoveryPort(0) } });
  const { firstPlans, lines } = await resume(sandbox, { release, file, count: 5 });
  expect(firstPlans).toEqual(samePlanAt(['n1', 'n2', 'n4', 'n5', 'n6'], plan));
  const lampsAtA3 = lines.flatMap((line) =>
    line.kind === 'lamps' && line.intersection === 'a3' ? Object.values(line.lamps) : [],
  );
  expect(lampsAtA3).toContain('flashingAmber');
  expect(lampsAtA3).not.toContain('green');
};
