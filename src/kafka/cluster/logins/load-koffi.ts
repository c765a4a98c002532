import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { getRawAsset, isSea } from 'node:sea'
import type koffi from 'koffi'
import { errorText } from '../../../lib/text/error-text.js'

export type Koffi = typeof koffi

/** The native module's file name, which must match build/native.mjs. */
const FILE = `koffi-${process.platform}-${process.arch}.node`

/**
 * Loads koffi, the native module that calls C functions. The single executable has it as an asset. Otherwise the build
 * has put it beside the bundle. An archive that was built on another platform needs the npm package instead.
 * @throws Error with one line for the operator
 */
export function loadKoffi(): Koffi {
  if (isSea()) return fromAsset()
  const load = createRequire(import.meta.url)
  for (const name of [`../native/${FILE}`, 'koffi']) {
    try {
      return load(name)
    } catch {
      // Missing, or built for another C library.
    }
  }
  throw new Error(
    `this installation has no native module for ${process.platform}-${process.arch}; install the npm package koffi@3 beside kafka-recovery`,
  )
}

/** The system loads native code only from a file. It is removed as soon as it is mapped. */
function fromAsset(): Koffi {
  let folder: string | null = null
  try {
    folder = mkdtempSync(join(tmpdir(), 'kafka-recovery-'))
    writeFileSync(join(folder, FILE), new Uint8Array(getRawAsset(FILE) as ArrayBuffer))
    const addon = { exports: {} }
    process.dlopen(addon, join(folder, FILE))
    return addon.exports as Koffi
  } catch (error) {
    throw new Error(
      `the native module cannot be loaded (${errorText(error)}); set TMPDIR to a writable folder that is not mounted noexec`,
    )
  } finally {
    if (folder !== null) rmSync(folder, { recursive: true, force: true })
  }
}
