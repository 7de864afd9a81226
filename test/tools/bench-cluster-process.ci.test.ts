/** Runs the benchmarks' cluster in a real process, with a stand-in for the node program. */
import { execFile } from 'node:child_process';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { resolvePackagePath } from '../../runtime/files/installation.ts';
import { removeFolder } from '../remove-folder.ts';

test('a benchmark that exits kills the nodes that are still loading', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-bench-cluster-'));
  onTestFinished(() => removeFolder(folder));
  const [benchmark, benchNode] = [join(folder, 'benchmark.mjs'), join(folder, 'node.mjs')];
  const module = pathToFileURL(resolvePackagePath('tools/bench/cluster.ts'));
  writeFileSync(benchNode, `setTimeout(() => console.log('a node is still running'), 3000);`);
  writeFileSync(
    benchmark,
    `import { Cluster } from ${JSON.stringify(module)};
    new Cluster(2, ${JSON.stringify({ port: 0, isDurable: false, revision: { benchNode } })});
    process.exit();`,
  );
  // The nodes inherit the output, so it ends only when they have ended too.
  const { stdout } = await promisify(execFile)(process.execPath, [benchmark]);
  expect(stdout).toBe('');
});
