/**
 * Makes a generated test give the same results on every computer. The test imports this module
 * before the machine, as `greenwave/generate/setup`. It sets the time zone and the default locale
 * of the process, and routes `node:crypto` through the global `crypto`, which `fakeGlobals`
 * replaces. That must happen first, because packages such as `uuid` keep the functions that they
 * find while they load.
 */
import nodeCrypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import { dirname, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

const LOCALE = 'en-US';

/** Supplies the locale to a function or constructor if its argument at `index` is omitted. */
const setDefaultLocale = (owner: object, name: string, index = 0): void => {
  const complete = (args: unknown[]) => {
    const isOmitted = args[index] === undefined || String(args[index]) === '';
    return isOmitted ? Object.assign(args, { [index]: LOCALE }) : args;
  };
  const localised = new Proxy(Reflect.get(owner, name), {
    apply: (original, self, args) => Reflect.apply(original, self, complete(args)),
    construct: (original, args, target) => Reflect.construct(original, complete(args), target),
  });
  Reflect.set(owner, name, localised);
};

process.env['TZ'] = 'UTC';

if (new Intl.NumberFormat().resolvedOptions().locale !== LOCALE) {
  for (const { prototype } of [Number, BigInt, Date]) setDefaultLocale(prototype, 'toLocaleString');
  setDefaultLocale(Date.prototype, 'toLocaleDateString');
  setDefaultLocale(Date.prototype, 'toLocaleTimeString');
  setDefaultLocale(String.prototype, 'localeCompare', 1);
  for (const name of Object.getOwnPropertyNames(Intl))
    if ('supportedLocalesOf' in Reflect.get(Intl, name)) setDefaultLocale(Intl, name);
}

const realGetRandomValues = crypto.getRandomValues;

/** Passes the result of a function of `node:crypto` through `fake` while the fakes are installed. */
const redirect = (name: keyof typeof nodeCrypto, fake: (result: unknown) => unknown): void => {
  const original = Reflect.get(nodeCrypto, String(name));
  Reflect.set(nodeCrypto, name, (...args: unknown[]) => {
    const result = original(...args);
    return crypto.getRandomValues === realGetRandomValues ? result : fake(result);
  });
};
const refill = (bytes: unknown) =>
  bytes instanceof Uint8Array ? crypto.getRandomValues(bytes as Uint8Array<ArrayBuffer>) : bytes;

redirect('randomUUID', () => crypto.randomUUID());
redirect('randomBytes', refill);
redirect('randomFillSync', refill);
syncBuiltinESMExports();

/**
 * Imports a module with jiti, which supports TypeScript, JSX and the `paths` of `tsconfig.json`.
 * Generated tests use it if the project's Vitest cannot load the module.
 *
 * @param path - The path of the module, relative to the importing file.
 * @param parentUrl - The `import.meta.url` of the importing file.
 * @returns The exports of the module, untyped as from `require`.
 */
export const importModule = async (
  path: string,
  parentUrl: string,
): Promise<ReturnType<NodeJS.Require>> => {
  const { createJiti } = await import('jiti');
  const file = resolve(dirname(fileURLToPath(parentUrl)), path);
  // The default cache is in the shared temporary directory, where another user could plant code.
  return createJiti(file, { tsconfigPaths: true, jsx: true, fsCache: false }).import(file);
};
