/** The code that the build keeps is the one that a node starts with. */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { Bench } from '../processes.ts';

let bench: Bench;
beforeEach(() => {
  bench = new Bench();
});
afterEach(() => bench.clear());

/** Names each module that V8 takes from kept code. Node.js 22 and later can do that themselves. */
const REPORTER = `
const vm = require('node:vm');
vm.Script = class extends vm.Script {
  constructor(text, options) {
    super(text, options);
    if (this.cachedDataRejected === false) console.error(options.filename + ' was accepted');
  }
};`;

test.each(['node', 'lamps'])('greenwave %s compiles none of its large modules', async (command) => {
  const flags = ['--require', bench.file('reporter.cjs', REPORTER)];
  const env = { NODE_DEBUG_NATIVE: 'COMPILE_CACHE' };
  // A later Node.js than that of the build keeps its code now.
  await bench.start(command, '--help').ended();
  const run = bench.launch([command, '--help'], { flags, env });
  expect(await run.ended()).toBe(0);
  const accepted = run.stderr.split('\n').filter((line) => line.includes(' was accepted'));
  expect(accepted.join('\n')).toContain('commander/lib/command.js');
  expect(accepted.join('\n')).toContain('shared/district-file.cjs');
  expect(run.stderr).not.toContain('was rejected');
});
