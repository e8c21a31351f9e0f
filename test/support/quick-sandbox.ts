import vm from 'node:vm';
import type { BundleOptions } from '@temporalio/worker';
import { globalHandlers, SdkTextDecoder, SdkTextEncoder } from '../model/temporal/sdk-internals.ts';

/** A limit makes Node start a thread for every call into the SDK's sandbox: a third of all time. */
export const NO_LIMIT_MS = undefined as never;

/** Stack traces of pending promises cost more than everything else, and no run of a test asks for them. */
export function dropPromiseTraces(): void {
  Reflect.set(globalHandlers, 'setPromiseHook', () => {});
}

/** The SDK converts each payload with a UTF-8 codec in JavaScript, also outside its sandbox, where Node has a faster one. */
export function useNativeText(): void {
  const [decoder, encoder] = [new TextDecoder(), new TextEncoder()];
  SdkTextDecoder.prototype.decode = (bytes) => decoder.decode(bytes);
  SdkTextEncoder.prototype.encode = (text) => encoder.encode(text);
}

/** Node reaches each global of the SDK's sandbox, `Object` too, through an interceptor. The context of `create` has none. */
export async function withPlainGlobals<T>(create: () => Promise<T>): Promise<T> {
  const { createContext } = vm;
  vm.createContext = (_globals, options) => createContext(vm.constants.DONT_CONTEXTIFY, options);
  try {
    return await create();
  } finally {
    vm.createContext = createContext;
  }
}

type WebpackConfig = Parameters<NonNullable<BundleOptions['webpackConfigHook']>>[0];

/** The SDK has each spread rewritten as calls, for engines that do not know it: a tenth of all time. */
export function keepSyntax(config: WebpackConfig): WebpackConfig {
  for (const rule of (config.module?.rules ?? []) as { use?: { options?: { jsc?: { target: string } } } }[]) {
    if (rule.use?.options?.jsc) rule.use.options.jsc.target = 'es2022';
  }
  return config;
}
