/** What a code of a failure decides. */
export interface FailureKind {
  /** May it heal by itself? Infrastructure failures are retried without limit, others fail the step at once. */
  readonly retry: boolean;
  /** Who must act. */
  readonly actor: 'user' | 'operator' | 'infra' | 'maintainer';
  /** Exit code of the command line. */
  readonly exit: number;
  /** What to do, one sentence. */
  readonly hint: string;
}

export const row = (
  [retry, actor, exit]: [retry: boolean, actor: FailureKind['actor'], exit: number],
  hint: string,
): FailureKind => ({ retry, actor, exit, hint });
