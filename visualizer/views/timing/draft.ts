/** The edit in progress. It is in the address, so it survives a reload with the sheet that it began on. */

import type { EditableTiming } from '../../../protocol/district/plan-review.ts';
import { parseValidJson } from '../../../protocol/json.ts';
import { recordOf, type Static, Type } from '../../../protocol/schema.ts';
import { schemaCheck } from '../../../protocol/schema-check.ts';
import { EDITED_S_MAX, timingEditSchema } from '../../model/records.ts';
import { defineChoice } from '../../sources/page-address.ts';

const { intersection, plan, basedOn } = timingEditSchema.properties;
/** The values are as typed. An empty one follows from the others. */
const draftSchema = Type.Object({
  intersection,
  plan,
  basedOn,
  offset: Type.String(),
  splits: recordOf(Type.String()),
});
export type Draft = Static<typeof draftSchema>;

export const draftChoice = defineChoice<Draft | undefined>('edit', {
  parse: (text) => (text ? parseValidJson(text, schemaCheck(draftSchema).isValid) : undefined),
  format: (draft) => draft && JSON.stringify(draft),
});

export const beginDraft = (id: string, timing: EditableTiming): Draft => ({
  intersection: id,
  ...(timing.plan !== undefined && { plan: timing.plan }),
  basedOn: timing.basedOn,
  offset: '',
  splits: {},
});

/** Returns undefined for an empty text, and NaN for one that is no time within the limit. */
export const parseSeconds = (text = ''): number | undefined => {
  if (text.trim() === '') return undefined;
  const seconds = /^\d+([.,]\d*)?$/.test(text.trim()) ? Number(text.replace(',', '.')) : Number.NaN;
  return seconds <= EDITED_S_MAX ? seconds : Number.NaN;
};

/** Converts a draft into an edit, which omits the values that are no times. */
export const parseDraft = (draft: Draft) => {
  const offsetS = parseSeconds(draft.offset);
  const splits = Object.entries(draft.splits).flatMap(([phase, text]) => {
    const splitS = parseSeconds(text);
    return splitS === undefined ? [] : { phase, splitS };
  });
  const edit: Static<typeof timingEditSchema> = {
    intersection: draft.intersection,
    ...(draft.plan !== undefined && { plan: draft.plan }),
    basedOn: draft.basedOn,
    ...(offsetS !== undefined && !Number.isNaN(offsetS) && { offsetS }),
    splits: splits.filter(({ splitS }) => !Number.isNaN(splitS)),
  };
  return { edit, isValid: !Number.isNaN(offsetS) && edit.splits.length === splits.length };
};
