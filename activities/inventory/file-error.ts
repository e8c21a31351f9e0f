const REASONS: Record<string, string> = {
  ENOENT: 'it does not exist',
  EACCES: 'this user may not read it',
  ENOTDIR: 'it does not exist',
  ENAMETOOLONG: 'its name is too long',
  EISDIR: 'it is a folder',
};

/** Why a file that someone named could not be read. */
export function describeFileError(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return ('code' in error ? REASONS[String(error.code)] : undefined) ?? error.message;
}
