/** Searches in the compiler's syntax trees. */
import {
  type CallExpression,
  isCallExpression,
  isImportDeclaration,
  isPropertyAccessExpression,
  isPropertyAssignment,
  isShorthandPropertyAssignment,
  isTypeNode,
  type Node,
} from 'typescript/ast';

/** A node and all below it, without types and imports. */
export function listNodes(node: Node | undefined, nodes: Node[] = []): Node[] {
  if (node === undefined || isTypeNode(node) || isImportDeclaration(node)) return nodes;
  nodes.push(node);
  node.forEachChild((child) => void listNodes(child, nodes));
  return nodes;
}

export function selectCallsOf(method: string, nodes: Node[]): CallExpression[] {
  return nodes
    .filter(isCallExpression)
    .filter(({ expression }) => isPropertyAccessExpression(expression) && expression.name.text === method);
}

/** The value of the first property of this name in an object literal below the node. */
export function findProperty(node: Node | undefined, name: string): Node | undefined {
  for (const one of listNodes(node)) {
    if (isPropertyAssignment(one) && one.name.getText() === name) return one.initializer;
    if (isShorthandPropertyAssignment(one) && one.name.getText() === name) return one.name;
  }
  return undefined;
}
