/** The models of `greenwave check`, in its order. Its test runs the same list. */
import type { Model } from './model-checker/model.ts';
import { models as clusterModels } from './model-checker/models/all-models.ts';
import { type TimingModel, timingModels } from './timing-check/timing-model.ts';

export type CheckedModel = Model | TimingModel;

export const checkedModels: readonly CheckedModel[] = [...clusterModels, ...timingModels];

export const isTimingModel = (model: CheckedModel): model is TimingModel => 'scope' in model;
