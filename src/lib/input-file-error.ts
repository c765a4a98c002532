/**
 * A file that the operator named is unusable. The one-line message gives the file, the place, the fault and the fix.
 */
export class InputFileError extends Error {
  override readonly name = 'InputFileError'
}
