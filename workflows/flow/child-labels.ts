import { workflowInfo } from '@temporalio/workflow';
import {
  type RunAttribute,
  SEARCH_ATTRIBUTES,
  type StartedType,
  toRunAttributes,
  toRunSummary,
} from '../contract/run-labels.ts';

/**
 * The labels of a child that is a run of its own, such as the backup that an archive starts. A child with a search attribute
 * that the namespace lacks would never start, so it gets them only from a parent that has all three.
 */
export function toChildLabels(
  type: StartedType,
  input: object,
): { staticSummary: string; typedSearchAttributes: RunAttribute[] } {
  const own = workflowInfo().typedSearchAttributes.getAll();
  const hasAll = Object.values(SEARCH_ATTRIBUTES).every(({ name }) => own.some(({ key }) => key.name === name));
  return {
    staticSummary: toRunSummary(type, input),
    typedSearchAttributes: hasAll ? toRunAttributes(type, input) : [],
  };
}
