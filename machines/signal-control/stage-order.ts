/**
 * Keeps the configured stage order under adaptive control where intergreens are as long as a stage.
 * In that order, they elapse while other stages run. The planner knows only the intergreens between
 * consecutive stages, so it would choose sequences in which all traffic waits for an earlier one.
 * It still decides when a green ends.
 *
 * Rejected alternative: keeping the order everywhere, which increased delay at other intersections.
 */
import type { Stage } from '../../protocol/district/district.ts';
import { hasSlowChanges } from '../intersection-model/slow-changes.ts';
import { findNextCalledStage } from './actuation.ts';
import type { TrafficView } from './planner-input.ts';

/** A longer intergreen outlasts a typical stage. */
const FREE_ORDER_INTERGREEN_S_MAX = 20;

/** Returns the stage that follows when the planner ends a green in favour of `planned`. */
export const applyStageOrder = (view: TrafficView, planned: Stage): Stage =>
  hasSlowChanges(view.intersection, FREE_ORDER_INTERGREEN_S_MAX)
    ? (findNextCalledStage(view) ?? planned)
    : planned;
