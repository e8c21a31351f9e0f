import * as sdk from '@temporalio/workflow';

/**
 * Stands in for `@temporalio/workflow` in the bundle that is replayed. A history cannot show that its run passed a patch on
 * the old side, or which messages it would have taken, so the code reports both. A sink is no command and adds no `await`.
 */

export * from '@temporalio/workflow';

const { observer } = sdk.proxySinks();

export function patched(id) {
  const isPatched = sdk.patched(id);
  observer.patch(id, isPatched);
  return isPatched;
}

export function setHandler(definition, ...rest) {
  if (definition.type !== 'query') observer.message(`${definition.type} ${definition.name}`);
  sdk.setHandler(definition, ...rest);
}
