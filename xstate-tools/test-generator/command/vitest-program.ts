/**
 * A program that runs one script as a test of the project in the working directory, with the
 * project's own Vitest, aliases, plugins, environment and setup files. It prints why that failed.
 * Its arguments are the path of `vitest/node`, the script, the file with the `Job`, and a file in
 * which it lists the project's `include` patterns if they omit the directory of the generated tests.
 */
import { readFileSync, writeFileSync, writeSync } from 'node:fs';
import { basename, dirname, join, sep } from 'node:path';
import { pathToFileURL } from 'node:url';
import type * as VitestApi from 'vitest/node';
import type { Job } from './module-job.ts';

const [api = '', script = '', jobFile = '', patternsFile = ''] = process.argv.slice(2);
const { output, modules }: Job = JSON.parse(readFileSync(jobFile, 'utf8'));

type Project = VitestApi.TestProject;

/** Vitest 2 has no `matchesTestGlob`. */
const runsTestsIn = (project: Project, directory: string): boolean | undefined =>
  project.matchesTestGlob?.(join(directory, 'machine.test.ts'));

/** Prefers the project that will run the generated tests, and then the module's own project. */
const chooseProject = (projects: readonly Project[]): Project | undefined => {
  const directory = dirname(modules[0]?.path ?? '');
  const contains = ({ config }: Project) => `${directory}${sep}`.startsWith(join(config.root, sep));
  const innermostFirst = projects.toSorted((a, b) => b.config.root.length - a.config.root.length);
  return (
    projects.find((one) => runsTestsIn(one, output)) ??
    projects.find((one) => runsTestsIn(one, directory)) ??
    innermostFirst.find(contains) ??
    projects[0]
  );
};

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
    { server: { fs: { strict: false } } },
  );
  const projects = vitest.projects.filter(({ config }) => !config.browser.enabled);
  const chosen = chooseProject(projects);
  if (!chosen) {
    await vitest.close();
    throw new Error(
      'all its projects run in a browser; add one without `browser` for the generated tests',
    );
  }
  if (projects.every((one) => runsTestsIn(one, output) === false))
    writeFileSync(patternsFile, projects.flatMap(({ config }) => config.include).join(', '));
  vitest.config.globalSetup = [];
  for (const project of vitest.projects) {
    // In a DOM environment, Vite loads no script from outside the project. No server listens, so
    // this exposes no file. Vitest 2 has no `vite`, and gets the setting from `createVitest`.
    if (project.vite) project.vite.config.server.fs.strict = false;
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
