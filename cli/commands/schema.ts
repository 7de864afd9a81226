/**
 * `greenwave schema`: writes the JSON Schemas of all external formats, for editors and for programs
 * in other languages.
 */

import { join } from 'node:path';
import { buildSchemaFiles } from '../../runtime/district/files/schema-files.ts';
import { assertUpToDate, writeFiles } from '../../runtime/files/generated-files.ts';
import type { ForceOption } from '../../runtime/files/output-file.ts';
import { makeFolder } from '../../runtime/files/system-errors.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { forceOption } from '../options/force-option.ts';

interface Options extends ForceOption {
  readonly output: string;
  readonly check?: true;
}

export const schemaCommand: DocumentedCommand = new DocumentedCommand('schema')
  .option('-o, --output <dir>', 'output directory', 'protocol/schema')
  .addOption(forceOption())
  .option('--check', 'do not write files; fail if a schema file is out of date')
  .document({
    examples: [{ does: 'Write the schemas to a directory', run: 'greenwave schema -o schema' }],
    exits: {
      0: 'the schemas were written or are up to date',
      2: 'a file cannot be written or has other content, or --check found an outdated file',
    },
  })
  .action(({ output, check, force }: Options) => {
    const files = new Map(
      [...buildSchemaFiles()].map(([name, text]) => [join(output, name), text]),
    );
    if (check) return assertUpToDate(files, 'run this command with --force instead of --check');
    makeFolder(output);
    writeFiles(files, { force });
  });
