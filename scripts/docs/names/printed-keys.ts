/** Finds the keys of the documents that a command prints with `--json`. */
import {
  isArrowFunction,
  isBindingElement,
  isCallExpression,
  isConditionalExpression,
  isIdentifier,
  isObjectLiteralExpression,
  isReturnStatement,
  isShorthandPropertyAssignment,
  isSpreadAssignment,
  type Node,
  type ReturnStatement,
} from 'typescript/ast';
import { SymbolFlags, type Type, TypeFlags } from 'typescript/sync';
import type { ListedCommand } from './commands.ts';
import { findProperty, listNodes, selectCallsOf } from './nodes.ts';
import type { Sources } from './sources.ts';

/** The `return` statements of a function, without those of the callbacks in it. */
function listOwnReturns(declaration: Node): ReturnStatement[] {
  const nodes = listNodes(declaration);
  const inCallbacks = new Set(nodes.filter(isArrowFunction).flatMap((callback) => listNodes(callback)));
  return nodes.filter(isReturnStatement).filter((statement) => !inCallbacks.has(statement));
}

interface Body {
  /** The declarations of the functions and constants of the command line that it uses. */
  used: Node[];
  /** The keys of the documents that it prints. */
  keys: string[];
}

export class PrintedKeys {
  readonly #sources: Sources;
  /** Each question is a call to the compiler's process, and commands share much code, so the answers are kept. */
  readonly #bodies = new Map<Node, Body>();

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  /** Follows the code of a command through the command line's own functions to each `output.document(…)`. */
  list({ name, file, constant, isGroup }: ListedCommand): string[] {
    const declaration = this.#sources.findExport(file, constant).valueDeclaration?.resolve();
    const definition = isGroup ? findProperty(declaration, name.replace(/^.* /, '')) : declaration;
    if (definition === undefined) throw new Error(`${constant} of ${file} does not define "${name}".`);
    const reached = new Set([definition]);
    const keys: string[] = [];
    // A set visits what is added to it during the loop.
    for (const one of reached) {
      const body = this.#readBody(one);
      for (const other of body.used) reached.add(other);
      keys.push(...body.keys);
    }
    return keys;
  }

  #readBody(declaration: Node): Body {
    const known = this.#bodies.get(declaration);
    if (known !== undefined) return known;
    const nodes = listNodes(declaration);
    const printed = selectCallsOf('document', nodes).flatMap(({ arguments: [document] }) =>
      document === undefined ? [] : this.#listTypesOf(document),
    );
    const keys = printed.flatMap((type) => this.#sources.listKeys(type));
    const body = { used: this.#findDeclarations(nodes.filter(isIdentifier)), keys };
    this.#bodies.set(declaration, body);
    return body;
  }

  /** A function that is declared to return just `object` shows its keys only in what it returns. */
  #listTypesOf(document: Node): Type[] {
    const { checker } = this.#sources.project;
    const type = checker.getTypeAtLocation(document);
    if (type === undefined) return [];
    if (isConditionalExpression(document)) {
      return [document.whenTrue, document.whenFalse].flatMap((branch) => this.#listTypesOf(branch));
    }
    if (isObjectLiteralExpression(document)) {
      const spread = document.properties.filter(isSpreadAssignment);
      return [type, ...spread.flatMap(({ expression }) => this.#listTypesOf(expression))];
    }
    if (type.flags !== TypeFlags.NonPrimitive || !isCallExpression(document)) return [type];
    return this.#findDeclarations([document.expression])
      .flatMap(listOwnReturns)
      .flatMap(({ expression }) => (expression === undefined ? [] : this.#listTypesOf(expression)));
  }

  #findDeclarations(identifiers: Node[]): Node[] {
    const { checker } = this.#sources.project;
    const symbols = checker.getSymbolAtLocation(identifiers).map((symbol, index) => {
      // `const { watch } = await import(…)` names a local variable, and only its type leads to the function.
      const { parent } = identifiers[index]!;
      const isImported = isBindingElement(parent) && parent.parent.parent.getText().includes('await import(');
      if (isShorthandPropertyAssignment(parent)) return checker.getShorthandAssignmentValueSymbol(parent);
      return symbol !== undefined && isImported ? checker.getTypeOfSymbol(symbol)?.getSymbol() : symbol;
    });
    return [...new Set(symbols)]
      .flatMap((symbol) => (symbol === undefined ? [] : [this.#sources.resolve(symbol)]))
      .filter(({ flags }) => (flags & (SymbolFlags.Function | SymbolFlags.BlockScopedVariable)) !== 0)
      .flatMap(({ valueDeclaration: handle }) => (handle && this.#sources.isIn('client', handle.path) ? [handle] : []))
      .flatMap((handle) => handle.resolve() ?? []);
  }
}
