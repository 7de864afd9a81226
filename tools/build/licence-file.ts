/** A bundler plugin that writes the licences of the packages whose code a build contains. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Plugin } from 'rolldown';

const PACKAGE_FOLDER = /^[^\0]*[\\/]node_modules[\\/](@[^\\/]+[\\/])?[^\\/]+/;
const LICENCE_FILE = /^(licen[cs]e|copying|notice)/i;
/** Some packages have the text of their licence only in a section of their README. */
const LICENCE_SECTION = /^#+ *licen[cs]e.*\s+([^#]*copyright[^#]+)/im;

/** What a package's own licence file does not say. */
const NOTES: Readonly<Record<string, string>> = {
  elkjs: 'It is compiled from the Eclipse Layout Kernel: https://github.com/eclipse-elk/elk',
  hyparquet: 'Its Snappy decoder is from snappyjs: MIT, Copyright (c) 2016 Zhipeng Jia',
};

const formatPackage = (folder: string): string => {
  const read = (name: string) => readFileSync(join(folder, name), 'utf8').trim();
  const { name, version, license, repository } = JSON.parse(read('package.json'));
  const readAll = (pattern: RegExp) =>
    readdirSync(folder)
      .filter((file) => pattern.test(file))
      .map(read);
  const texts = readAll(LICENCE_FILE);
  if (texts.length === 0)
    texts.push(...readAll(/^readme/i).flatMap((text) => LICENCE_SECTION.exec(text)?.[1] ?? []));
  if (texts.length === 0)
    throw new Error(`${name} has no licence text to bundle; list it in "dependencies"`);
  const source = String(repository?.url ?? repository)
    .replace(/^git\+/, '')
    .replace('ssh://git@', 'https://')
    .replace(/^(github:)?(?=[\w-]+\/)/, 'https://github.com/');
  const heading = [`${name} ${version} (${license})`, `Source: ${source}`, NOTES[name] ?? []];
  return [heading.flat().join('\n'), ...texts].join('\n\n');
};

/**
 * Several builds may share the plugin. The file then covers them all.
 *
 * @param copies - The files of packages that the build copies instead of bundling them.
 */
export const writeLicences = (file: string, copies: readonly string[] = []): Plugin => {
  const modules = new Set(copies);
  return {
    name: 'licence-file',
    buildEnd() {
      for (const id of this.getModuleIds()) modules.add(id);
    },
    writeBundle() {
      const folders = new Set([...modules].flatMap((id) => PACKAGE_FOLDER.exec(id)?.[0] ?? []));
      const packages = [...new Set([...folders].map(formatPackage))].sort();
      const sections = ['The files of this build contain code of these packages.', ...packages];
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, `${sections.join(`\n\n${'='.repeat(80)}\n\n`)}\n`);
    },
  };
};
