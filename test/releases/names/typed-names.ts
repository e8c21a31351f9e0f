import path from 'node:path';
import {
  type CallExpression,
  isArrowFunction,
  isBindingElement,
  isCallExpression,
  isConditionalExpression,
  isIdentifier,
  isImportDeclaration,
  isObjectLiteralExpression,
  isPropertyAccessExpression,
  isPropertyAssignment,
  isReturnStatement,
  isShorthandPropertyAssignment,
  isSpreadAssignment,
  isTypeNode,
  type Node,
  type ReturnStatement,
} from 'typescript/ast';
import {
  API,
  ModifierFlags,
  type Project,
  SignatureKind,
  type Symbol as TypeSymbol,
  SymbolFlags,
  type Type,
  TypeFlags,
} from 'typescript/sync';

/** The source file of each entry of the package. */
const ENTRIES = {
  '.': 'worker/index.ts',
  './workflows': 'workflows/index.ts',
  './client': 'client/index.ts',
  './sandbox': 'sandbox/index.ts',
};

/** A larger union is a table of codes or of steps. Those are listed once, and not at each key that holds one. */
const MAX_VALUES = 40;

/** A command, and the constant that defines it or the group of commands that it is in. */
export interface CommandSource {
  command: string;
  file: string;
  constant: string;
  isGroup: boolean;
}

/**
 * The public names that only the compiler knows: exported types and their members, the keys of what workflows return and
 * commands print, and the codes of blockers. Each name is `<group>: <name>`.
 */
export function listTypedNames(root: string, commands: readonly CommandSource[]): string[] {
  const api = new API({ cwd: root });
  try {
    const config = path.join(root, 'tsconfig.build.json');
    const project = api.createSnapshot({ openProjects: [config] }).getConfiguredProject(config);
    if (project === undefined) throw new Error(`The compiler cannot open ${config}.`);
    const sources = new Sources(root, project);
    return [
      ...Object.entries(ENTRIES).flatMap(([entry, file]) => listExports(sources, entry, file)),
      ...commands.flatMap((command) => listPrintedKeys(sources, command)),
      ...listBlockerCodes(sources),
      ...listRedirectCodes(sources),
    ];
  } finally {
    api.close();
  }
}

function listExports(sources: Sources, entry: string, file: string): string[] {
  const { checker } = sources.project;
  return sources.listExports(file).flatMap((exported) => {
    const symbol = sources.resolve(exported);
    const isValue = (symbol.flags & SymbolFlags.Value) !== 0;
    const isType = (symbol.flags & SymbolFlags.Type) !== 0;
    const { name } = exported;
    const names = [
      ...(isValue ? [`exports of ${entry}: ${name}`] : []),
      ...(isType ? [`exports of ${entry}: type ${name}`] : []),
    ];
    if (isType) {
      const members = sources.listPaths(checker.getDeclaredTypeOfSymbol(symbol));
      names.push(...members.map((member) => `members of ${name} in ${entry}: ${member}`));
    }
    if (entry === './workflows') {
      const keys = sources.listPaths(sources.getResolvedResult(symbol));
      names.push(...keys.map((key) => `result of ${name}: ${key}`));
    }
    return names;
  });
}

/** Follows the code of a command through the command line's own functions to each `output.document(…)`. */
function listPrintedKeys(sources: Sources, { command, file, constant, isGroup }: CommandSource): string[] {
  const symbol = sources.listExports(file).find(({ name }) => name === constant);
  const declaration = symbol?.valueDeclaration?.resolve();
  const definition = isGroup ? findProperty(declaration, command.replace(/^.* /, '')) : declaration;
  if (definition === undefined) throw new Error(`${constant} of ${file} does not define "${command}".`);
  const reached = new Set([definition]);
  const keys: string[] = [];
  // A set visits what is added to it during the loop.
  for (const one of reached) {
    const { used, printed } = sources.readBody(one);
    for (const other of used) reached.add(other);
    keys.push(...printed.flatMap((type) => sources.listPaths(type)));
  }
  return keys.map((key) => `JSON of ${command}: ${key}`);
}

/** A blocker's code is a plain string in its type, so this lists each code that a call of `block` can pass. */
function listBlockerCodes(sources: Sources): string[] {
  const { checker, program } = sources.project;
  const files = program.getSourceFileNames().filter((file) => sources.isIn('workflows', file));
  const calls = files.flatMap((file) => listNodes(program.getSourceFile(file)).filter(isCallExpression));
  return calls
    .filter((call) => isCallOf(call, 'block'))
    .flatMap((call) => findProperty(call.arguments[0], 'code') ?? [])
    .flatMap((code) => listAlternatives(checker.getTypeAtLocation(code)))
    .flatMap((type) => (type.isStringLiteralType() ? [`blocker codes: ${type.value}`] : []));
}

/** The troubles of a redirect become blockers without a call of `block`. Releases up to 0.5.0 have none. */
function listRedirectCodes(sources: Sources): string[] {
  const { checker, program } = sources.project;
  const file = 'workflows/contract/migration/hold.ts';
  if (!program.getSourceFileNames().some((name) => name.endsWith(file))) return [];
  return sources
    .listExports(file)
    .filter(({ name }) => name === 'RedirectTroubleCode')
    .flatMap((symbol) => listAlternatives(checker.getDeclaredTypeOfSymbol(symbol)))
    .flatMap((type) => (type.isStringLiteralType() ? [`blocker codes: ${type.value}`] : []));
}

function isCallOf({ expression }: CallExpression, method: string): boolean {
  return isPropertyAccessExpression(expression) && expression.name.text === method;
}

/** The value of the first property of this name in an object literal below the node. */
function findProperty(node: Node | undefined, name: string): Node | undefined {
  for (const one of listNodes(node)) {
    if (isPropertyAssignment(one) && one.name.getText() === name) return one.initializer;
    if (isShorthandPropertyAssignment(one) && one.name.getText() === name) return one.name;
  }
  return undefined;
}

function listAlternatives(type: Type | undefined): readonly Type[] {
  if (type === undefined) return [];
  const alternatives = type.isUnionType() ? type.getTypes() : [type];
  return alternatives.length > MAX_VALUES ? [] : alternatives;
}

/** A node and all below it, without types and imports. */
function listNodes(node: Node | undefined, nodes: Node[] = []): Node[] {
  if (node === undefined || isTypeNode(node) || isImportDeclaration(node)) return nodes;
  nodes.push(node);
  node.forEachChild((child) => void listNodes(child, nodes));
  return nodes;
}

/** The `return` statements of a function, without those of the callbacks in it. */
function listOwnReturns(declaration: Node): ReturnStatement[] {
  const nodes = listNodes(declaration);
  const inCallbacks = new Set(nodes.filter(isArrowFunction).flatMap((callback) => listNodes(callback)));
  return nodes.filter(isReturnStatement).filter((statement) => !inCallbacks.has(statement));
}

interface Body {
  /** The declarations of the functions and constants of the command line that it uses. */
  used: Node[];
  /** The types of the documents that it prints. */
  printed: Type[];
}

/** Questions about the sources. Each one is a call to the compiler's process, so the answers are kept. */
class Sources {
  readonly project: Project;
  readonly #root: string;
  readonly #paths = new Map<number, string[]>();
  readonly #bodies = new Map<Node, Body>();

  constructor(root: string, project: Project) {
    this.#root = root;
    this.project = project;
  }

  isIn(folder: string, file: string): boolean {
    return file.toLowerCase().startsWith(path.join(this.#root, folder, '/').toLowerCase());
  }

  listExports(file: string): readonly TypeSymbol[] {
    const { checker, program } = this.project;
    const source = program.getSourceFile(path.resolve(this.#root, file));
    const module = source && checker.getSymbolAtLocation(source);
    if (module === undefined) throw new Error(`${file} is not a module of the package.`);
    return checker.getExportsOfModule(module);
  }

  resolve(symbol: TypeSymbol): TypeSymbol {
    return (symbol.flags & SymbolFlags.Alias) === 0 ? symbol : this.project.checker.getAliasedSymbol(symbol);
  }

  /** The `T` of a function that returns `Promise<T>`. */
  getResolvedResult(symbol: TypeSymbol): Type | undefined {
    const { checker } = this.project;
    const type = checker.getTypeOfSymbol(symbol);
    const [signature] = type === undefined ? [] : checker.getSignaturesOfType(type, SignatureKind.Call);
    const promise = signature && checker.getReturnTypeOfSignature(signature);
    return promise?.isTypeReference() ? checker.getTypeArguments(promise)[0] : undefined;
  }

  /** Every key of a type, such as `.tables[].phase`, and every fixed value, such as `.tables[].phase = restored`. */
  listPaths(type: Type | undefined): string[] {
    if (type === undefined) return [];
    const known = this.#paths.get(type.id);
    if (known !== undefined) return known;
    // A type that contains itself ends here.
    this.#paths.set(type.id, []);
    const paths = [...new Set(this.#readPaths(type))];
    this.#paths.set(type.id, paths);
    return paths;
  }

  #readPaths(type: Type): string[] {
    const { checker } = this.project;
    // A constant text with spaces is for people, and may change.
    if (type.isStringLiteralType()) return /^\S+$/.test(type.value) ? [` = ${type.value}`] : [];
    if (type.isUnionType()) return listAlternatives(type).flatMap((one) => this.listPaths(one));
    if (!type.isObjectType() && !type.isIntersectionType()) return [];
    if (type.isTypeReference() && checker.isArrayLikeType(type)) {
      return checker.getTypeArguments(type).flatMap((item) => this.listPaths(item).map((rest) => `[]${rest}`));
    }
    const entries = checker.getIndexInfosOfType(type).flatMap(({ valueType }) => this.listPaths(valueType));
    const members = checker.getPropertiesOfType(type).filter((member) => this.#isPublic(member));
    const types = checker.getTypeOfSymbol(members);
    return [
      ...entries.map((rest) => `.*${rest}`),
      ...members.flatMap(({ name }, index) => ['', ...this.listPaths(types[index])].map((rest) => `.${name}${rest}`)),
    ];
  }

  /** Members of the types of other packages are not ours to promise. */
  #isPublic({ name, declarations: [declaration] }: TypeSymbol): boolean {
    if (/^(?:#|__)/.test(name)) return false;
    if (declaration === undefined) return true;
    if (declaration.path.includes('/node_modules/')) return false;
    const { modifierFlags = 0 } = declaration.resolve() as { modifierFlags?: number };
    return (modifierFlags & ModifierFlags.NonPublicAccessibilityModifier) === 0;
  }

  readBody(declaration: Node): Body {
    const known = this.#bodies.get(declaration);
    if (known !== undefined) return known;
    const nodes = listNodes(declaration);
    const printed = nodes
      .filter(isCallExpression)
      .filter((call) => isCallOf(call, 'document'))
      .flatMap(({ arguments: [document] }) => (document === undefined ? [] : this.#listTypesOf(document)));
    const body = { used: this.#findDeclarations(nodes.filter(isIdentifier)), printed };
    this.#bodies.set(declaration, body);
    return body;
  }

  /** A function that is declared to return just `object` shows its keys only in what it returns. */
  #listTypesOf(document: Node): Type[] {
    const { checker } = this.project;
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
    const { checker } = this.project;
    const symbols = checker.getSymbolAtLocation(identifiers).map((symbol, index) => {
      // `const { watch } = await import(…)` names a local variable, and only its type leads to the function.
      const { parent } = identifiers[index]!;
      const isImported = isBindingElement(parent) && parent.parent.parent.getText().includes('await import(');
      if (isShorthandPropertyAssignment(parent)) return checker.getShorthandAssignmentValueSymbol(parent);
      return symbol !== undefined && isImported ? checker.getTypeOfSymbol(symbol)?.getSymbol() : symbol;
    });
    return [...new Set(symbols)]
      .flatMap((symbol) => (symbol === undefined ? [] : [this.resolve(symbol)]))
      .filter(({ flags }) => (flags & (SymbolFlags.Function | SymbolFlags.BlockScopedVariable)) !== 0)
      .flatMap(({ valueDeclaration: handle }) => (handle && this.isIn('client', handle.path) ? [handle] : []))
      .flatMap((handle) => handle.resolve() ?? []);
  }
}
