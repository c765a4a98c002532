import { bootGuest, stopGuest } from './guest.js'

/** The tests attach to a guest that runs, and leave it running. They stop one that they have booted. */
export default async function setup(): Promise<(() => Promise<void>) | undefined> {
  return (await bootGuest()) ? undefined : stopGuest
}
