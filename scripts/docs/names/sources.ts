/** Asks the compiler what the sources export, and which keys their types have. */
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { API, type Project, SignatureKind, type Symbol as TypeSymbol, SymbolFlags, type Type } from 'typescript/sync';

export const ROOT = fileURLToPath(new URL('../../..', import.meta.url));

/** The compiler is a process of its own, which ends when this is disposed. */
export class Sources implements Disposable {
  readonly project: Project;
  readonly #api = new API({ cwd: ROOT });

  constructor() {
    const config = path.join(ROOT, 'tsconfig.build.json');
    const project = this.#api.createSnapshot({ openProjects: [config] }).getConfiguredProject(config);
    if (project === undefined) throw new Error(`The compiler cannot open ${config}.`);
    this.project = project;
  }

  [Symbol.dispose](): void {
    this.#api.close();
  }

  isIn(folder: string, file: string): boolean {
    return file.toLowerCase().startsWith(path.join(ROOT, folder, '/').toLowerCase());
  }

  listExports(file: string): readonly TypeSymbol[] {
    const { checker, program } = this.project;
    const source = program.getSourceFile(path.resolve(ROOT, file));
    const module = source && checker.getSymbolAtLocation(source);
    if (module === undefined) throw new Error(`${file} is not a module of the package.`);
    return checker.getExportsOfModule(module);
  }

  findExport(file: string, name: string): TypeSymbol {
    const symbol = this.listExports(file).find((one) => one.name === name);
    if (symbol === undefined) throw new Error(`${file} does not export ${name}.`);
    return this.resolve(symbol);
  }

  resolve(symbol: TypeSymbol): TypeSymbol {
    return (symbol.flags & SymbolFlags.Alias) === 0 ? symbol : this.project.checker.getAliasedSymbol(symbol);
  }

  isValue(symbol: TypeSymbol): boolean {
    return (this.resolve(symbol).flags & SymbolFlags.Value) !== 0;
  }

  /** The `T` of a function that returns `Promise<T>`. */
  getResolvedResult(symbol: TypeSymbol): Type | undefined {
    const { checker } = this.project;
    const type = checker.getTypeOfSymbol(symbol);
    const [signature] = type === undefined ? [] : checker.getSignaturesOfType(type, SignatureKind.Call);
    const promise = signature && checker.getReturnTypeOfSignature(signature);
    return promise?.isTypeReference() ? checker.getTypeArguments(promise)[0] : undefined;
  }

  /** The outermost keys of a type. Those of the items of a list are written `[].key`. */
  listKeys(type: Type | undefined): string[] {
    const { checker } = this.project;
    if (type?.isUnionType()) return type.getTypes().flatMap((one) => this.listKeys(one));
    if (type === undefined || (!type.isObjectType() && !type.isIntersectionType())) return [];
    if (type.isTypeReference() && checker.isArrayLikeType(type))
      return checker.getTypeArguments(type).flatMap((item) => this.listKeys(item).map((key) => `[].${key}`));
    return checker.getPropertiesOfType(type).map(({ name }) => name);
  }
}
