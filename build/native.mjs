// The one native module, koffi, through which a Kerberos login calls the system's library (src/kafka/cluster/logins/load-koffi.ts).
import { copyFile, mkdir, rename } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { join } from 'node:path'

const require = createRequire(import.meta.url)

/** `platform`: such as linux-x64. */
export const nativeName = (platform) => `koffi-${platform}.node`

/**
 * Copies this machine's build of it into `folder`. Returns the source files whose licences go with it: none where koffi does
 * not run, since everything but Kerberos works without it.
 */
export async function copyNativeModule(folder) {
  try {
    require('koffi')
  } catch {
    console.error('kafka-recovery: built without Kerberos: the package koffi cannot be loaded on this machine')
    return []
  }
  const source = Object.keys(require.cache).find((path) => path.endsWith('koffi.node'))
  const target = join(folder, nativeName(`${process.platform}-${process.arch}`))
  await mkdir(folder, { recursive: true })
  // A running program has the old file mapped, so it is replaced and not overwritten.
  await copyFile(source, `${target}.${process.pid}`)
  await rename(`${target}.${process.pid}`, target)
  return [require.resolve('koffi')]
}
