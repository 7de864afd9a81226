/** A bundler plugin that writes the licences of the packages whose code a build contains. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Plugin } from 'rolldown';

const PACKAGE_FOLDER = /^[^\0]*[\\/]node_modules[\\/](@[^\\/]+[\\/])?[^\\/]+/;
const LICENCE_FILE = /^(licen[cs]e|copying|notice)/i;

/** What a package's own licence file does not say. */
const NOTES: Readonly<Record<string, string>> = {
  elkjs: 'It is compiled from the Eclipse Layout Kernel: https://github.com/eclipse-elk/elk',
  hyparquet: 'Its Snappy decoder is from snappyjs: MIT, Copyright (c) 2016 Zhipeng Jia',
};

const formatPackage = (folder: string): string => {
  const read = (name: string) => readFileSync(join(folder, name), 'utf8').trim();
  const { name, version, license, repository } = JSON.parse(read('package.json'));
  const texts = readdirSync(folder).filter((file) => LICENCE_FILE.test(file));
  if (texts.length === 0) throw new Error(`${name} has no licence file, so it cannot be bundled`);
  const source = String(repository?.url ?? repository)
    .replace(/^git\+/, '')
    .replace('ssh://git@', 'https://')
    .replace(/^(github:)?(?=[\w-]+\/)/, 'https://github.com/');
  const heading = [`${name} ${version} (${license})`, `Source: ${source}`, NOTES[name] ?? []];
  return [heading.flat().join('\n'), ...texts.map(read)].join('\n\n');
};

/** Several builds may share the plugin. The file then covers them all. */
export const writeLicences = (file: string): Plugin => {
  const folders = new Set<string>();
  return {
    name: 'licence-file',
    buildEnd() {
      for (const id of this.getModuleIds()) {
        const [folder] = PACKAGE_FOLDER.exec(id) ?? [];
        if (folder) folders.add(folder);
      }
    },
    writeBundle() {
      const packages = [...new Set([...folders].map(formatPackage))].sort();
      const sections = ['The files of this build contain code of these packages.', ...packages];
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, `${sections.join(`\n\n${'='.repeat(80)}\n\n`)}\n`);
    },
  };
};
