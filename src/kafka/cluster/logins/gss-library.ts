import { type Koffi, loadKoffi } from './load-koffi.js'

/** Names the file of MIT's GSSAPI library where the system does not find it. */
const LIBRARY_VARIABLE = 'KAFKA_RECOVERY_GSSAPI_LIBRARY'
const LIBRARIES =
  process.platform === 'darwin'
    ? ['/opt/homebrew', '/usr/local'].map((prefix) => `${prefix}/opt/krb5/lib/libgssapi_krb5.dylib`)
    : ['libgssapi_krb5.so.2']

/** The C functions that a client needs (RFC 2744, and MIT's credential stores). Each begins with its minor status. */
const PROTOTYPES = {
  import_name: 'Bytes *text, Oid *type, _Out_ void **name',
  acquire_cred_from:
    'void *name, uint32_t time, OidSet *mechanisms, int usage, Store *store, _Out_ void **credentials, void *actual, void *left',
  init_sec_context:
    'void *credentials, _Inout_ void **context, void *target, Oid *mechanism, uint32_t flags, uint32_t time, void *bindings, Bytes *input, void *actual, _Out_ Bytes *output, void *granted, void *left',
  wrap: 'void *context, int encrypt, uint32_t protection, Bytes *input, void *encrypted, _Out_ Bytes *output',
  unwrap: 'void *context, Bytes *input, _Out_ Bytes *output, void *encrypted, void *protection',
  display_status: 'uint32_t status, int type, Oid *mechanism, _Inout_ uint32_t *more, _Out_ Bytes *text',
  release_buffer: 'Bytes *buffer',
  release_name: '_Inout_ void **name',
  release_cred: '_Inout_ void **credentials',
  delete_sec_context: '_Inout_ void **context, void *output',
} as const

export type GssFunction = keyof typeof PROTOTYPES

/** A gss_buffer_desc that the library fills. */
export interface GssBytes {
  length?: number
  value?: unknown
}

export interface GssLibrary {
  /** Calls gss_NAME. `minor` is signed, as Kerberos's error codes are. */
  call(name: GssFunction, ...args: readonly unknown[]): { readonly major: number; readonly minor: number }
  /** Copies what the library wrote, and frees it. */
  take(bytes: GssBytes): Buffer
}

let library: GssLibrary | null = null

/** @throws Error with one line for the operator */
export function gssLibrary(): GssLibrary {
  library ??= bind(loadKoffi())
  return library
}

function bind(koffi: Koffi): GssLibrary {
  const given = process.env[LIBRARY_VARIABLE]
  const files = given ? [given] : LIBRARIES
  const functions = files.map((file) => functionsOf(koffi, file)).find((found) => found !== null)
  if (functions === undefined) {
    const advice = given
      ? `check ${LIBRARY_VARIABLE}`
      : 'install MIT Kerberos (Debian: libgssapi-krb5-2; Red Hat and Alpine: krb5-libs; Homebrew: krb5)'
    throw new Error(`the Kerberos library ${files[0]} cannot be loaded; ${advice}`)
  }
  const call: GssLibrary['call'] = (name, ...args) => {
    const minor = [0]
    const major = Number(functions.get(name)?.(minor, ...args))
    return { major, minor: minor[0] ?? 0 }
  }
  return {
    call,
    take(bytes) {
      if (!bytes.length) return Buffer.alloc(0)
      const copy = Buffer.from(koffi.decode(bytes.value, 'uint8_t', bytes.length))
      call('release_buffer', bytes)
      return copy
    },
  }
}

let hasTypes = false

/** Binds the functions of a library file. Returns null if the file is missing, or is another library. */
function functionsOf(koffi: Koffi, file: string): ReadonlyMap<string, (...args: unknown[]) => unknown> | null {
  if (!hasTypes) {
    koffi.struct('Bytes', { length: 'size_t', value: 'void *' })
    koffi.struct('Oid', { length: 'uint32_t', elements: 'void *' })
    koffi.struct('OidSet', { count: 'size_t', elements: 'Oid *' })
    koffi.struct('StoreElement', { key: 'const char *', value: 'const char *' })
    koffi.struct('Store', { count: 'uint32_t', elements: 'StoreElement *' })
    hasTypes = true
  }
  try {
    const loaded = koffi.load(file)
    const entries = Object.entries(PROTOTYPES)
    return new Map(
      entries.map(([name, rest]) => [name, loaded.func(`uint32_t gss_${name}(_Out_ int32_t *minor, ${rest})`)]),
    )
  } catch {
    return null
  }
}
