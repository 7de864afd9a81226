/**
 * The only module that imports TypeBox at run time. The build replaces it with a single bundle
 * (`rolldown.config.ts`), because loading TypeBox's 700 modules one by one would double the time of
 * `import 'greenwave'`.
 */
export { Type } from 'typebox';
