/**
 * A program that runs one script as a test of the project in the working directory, with the
 * project's own Vitest, aliases, plugins, environment and setup files. It prints why that failed.
 * Its arguments are the path of `vitest/node`, the script, the directory of the generated tests, and
 * a file in which it lists the project's `include` patterns if they omit that directory.
 */
import { writeFileSync, writeSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type * as VitestApi from 'vitest/node';

const [api = '', script = '', output = '', patternsFile = ''] = process.argv.slice(2);

const run = async (): Promise<unknown[]> => {
  const { createVitest }: typeof VitestApi = await import(pathToFileURL(api).href);
  const vitest = await createVitest(
    'test',
    {
      watch: false,
      api: false,
      ui: false,
      cache: false,
      reporters: [{}],
      coverage: { enabled: false },
    },
    // The script is outside the project. No server listens, so this exposes no file.
    { server: { fs: { strict: false } } },
  );
  const projects = vitest.projects.filter(({ config }) => !config.browser.enabled);
  const testFile = join(output, 'machine.test.ts');
  // Vitest 2 has no `matchesTestGlob`.
  const chosen = projects.find((one) => one.matchesTestGlob?.(testFile)) ?? projects[0];
  if (vitest.projects.every((one) => one.matchesTestGlob?.(testFile) === false))
    writeFileSync(patternsFile, vitest.projects.flatMap(({ config }) => config.include).join(', '));
  vitest.config.globalSetup = [];
  for (const project of vitest.projects) {
    project.config.typecheck.enabled = false;
    Object.assign(project.config, {
      dir: dirname(script),
      include: project === chosen ? [basename(script)] : [],
      exclude: [],
      globalSetup: [],
      // A thread cannot change its time zone.
      pool: 'forks',
    });
  }
  await vitest.start();
  const tasks = vitest.state.getFiles().flatMap((file) => [file, ...file.tasks]);
  const errors = tasks.flatMap(({ result }) => result?.errors ?? []);
  await vitest.close();
  return [...errors, ...vitest.state.getUnhandledErrors()];
};

Object.assign(process.env, { TEST: 'true', VITEST: 'true' });
process.env['NODE_ENV'] ??= 'test';
const [error] = await run().catch((cause: unknown) => [cause]);
const message = String(Object(error).cause?.message ?? Object(error).message);
if (error) writeSync(2, `\nError: ${message.replaceAll(/\s+/g, ' ')}\n`);
process.exit();
