/**
 * The command line as a report shows it. A report goes to a client, who must not learn the author's
 * directories, or the command of an external controller, which may contain a password.
 */
import { existsSync } from 'node:fs';
import { basename, dirname, extname, isAbsolute } from 'node:path';
import { html } from './html.ts';

/** An option with its value in the same word, such as `--report=FILE` or `-oFILE`. */
const ATTACHED_OPTION = /^(--[\w-]+=|-[a-z])/;

/** A street's name or a title may also contain a slash, but is not in an existing directory. */
const removeDirectory = (value: string): string =>
  isAbsolute(value) || (dirname(value) !== '.' && existsSync(dirname(value)))
    ? basename(value)
    : value;

/** Names files without their directories, and replaces a controller's command by `COMMAND`. */
export const toPublicCommand = (command: readonly string[]): string[] =>
  command.map((word, k) => {
    if (command[k - 1] === '--controller') return 'COMMAND';
    const [option = ''] = ATTACHED_OPTION.exec(word) ?? [];
    const value = word.slice(option.length);
    return option + (option === '--controller=' ? 'COMMAND' : removeDirectory(value));
  });

/** Removes the directories of the command's files from a page, whose warnings may name them. */
export const removeDirectories = (markup: string, command: readonly string[]): string =>
  command
    .map((word) => word.replace(ATTACHED_OPTION, ''))
    // A path without an extension, such as `/a`, could be a part of a tag.
    .filter((path) => extname(path) !== '')
    .sort((a, b) => b.length - a.length)
    .reduce(
      (text, path) =>
        text.replaceAll(html`${path}`.markup, () => html`${removeDirectory(path)}`.markup),
      markup,
    );
