import { execa } from 'execa'

const SCRIPT = new URL('../build/version.mjs', import.meta.url).href

/** The version that a build of the sources in `root` gets. */
export async function versionOf(root: string, env: Record<string, string> = {}): Promise<string> {
  const code = 'import(process.argv[1]).then(({ versionOf }) => console.log(versionOf(process.argv[2])))'
  return (await execa(process.execPath, ['-e', code, SCRIPT, root], { env })).stdout
}
