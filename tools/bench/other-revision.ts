/** Builds another revision of Greenwave beside this one, so that both can be measured in turns. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** From `dist/tools/bench/`. */
export const ROOT: string = fileURLToPath(new URL('../../..', import.meta.url));

export interface OtherRevision {
  /** The folder of what was built. */
  readonly dist: string;
  remove(): void;
}

/** It uses the packages that are installed here. */
export const buildRevision = (revision: string): OtherRevision => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-revision-'));
  const git = (...args: string[]) => execFileSync('git', ['-C', ROOT, ...args], { stdio: 'pipe' });
  const remove = () => {
    git('worktree', 'remove', '--force', folder);
    rmSync(folder, { recursive: true, force: true });
  };
  git('worktree', 'add', '--detach', folder, revision);
  try {
    symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'));
    const run = (program: string, args: readonly string[], output: 'ignore' | number) =>
      execFileSync(process.execPath, [program, ...args], {
        cwd: folder,
        stdio: ['ignore', output, 'inherit'],
      });
    // The compiler complains on its standard output, and that of this process is for the table.
    run('node_modules/typescript/bin/tsc', ['-p', 'tsconfig.build.json'], process.stderr.fd);
    // Older revisions run their commands from single modules, and keep no compiled code.
    const bundling = 'rolldown.config.ts';
    const has = (file: string) => existsSync(join(folder, file));
    if (has(bundling)) run('node_modules/rolldown/bin/cli.mjs', ['-c', bundling], 'ignore');
    const caching = 'dist/bin/fill-code-cache.js';
    if (has(caching)) run(caching, [], 'ignore');
  } catch (error) {
    remove();
    throw error;
  }
  return { dist: join(folder, 'dist'), remove };
};
