// `npm run audit`: asks the npm registry for advisories about the packages that the bundle contains.
// package.json has them as development dependencies, which most scanners skip. Exit code 1: one has an advisory. 2: not known.
//   node build/audit.mjs [BILL-OF-MATERIALS]      default: dist/sbom.json
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { execa } from 'execa'

/** This version has public advisories. A mirror that reports none for it has no audit data, and its silence proves nothing. */
const KNOWN_VULNERABLE = { name: 'minimist', version: '0.0.8' }

const { components } = JSON.parse(
  await readFile(process.argv[2] ?? new URL('../dist/sbom.json', import.meta.url), 'utf8'),
)
const { vulnerabilities, message } = await audit([KNOWN_VULNERABLE, ...components])
const affected = new Set(Object.values(vulnerabilities ?? {}).flatMap(({ nodes }) => nodes))

if (!affected.has(placeOf(KNOWN_VULNERABLE, 0))) {
  const cause =
    vulnerabilities === undefined ? `did not answer (${message})` : 'has no advisories even for a vulnerable version'
  console.error(`Not audited: the registry ${cause}. Run it with a registry that supports "npm audit".`)
  process.exitCode = 2
} else {
  const vulnerable = components.filter((component, index) => affected.has(placeOf(component, index + 1)))
  for (const { name, version } of vulnerable) {
    for (const { severity, title, url } of vulnerabilities[name].via)
      console.log(`${name} ${version}: ${severity}: ${title} ${url}`)
  }
  console.log(`${vulnerable.length} of ${components.length} bundled packages have an advisory.`)
  process.exitCode = vulnerable.length === 0 ? 0 : 1
}

/** Each package has a folder of its own, because the bundle can contain two versions of one. */
function placeOf({ name }, index) {
  return `bundled/${index}/node_modules/${name}`
}

/** Runs `npm audit` on a lock file of these packages alone, so that npm's own settings choose the registry and the login. */
async function audit(packages) {
  const folder = await mkdtemp(join(tmpdir(), 'kafka-recovery-audit-'))
  try {
    const locked = packages.map((one, index) => [placeOf(one, index), { version: one.version }])
    const lock = { lockfileVersion: 3, packages: { '': {}, ...Object.fromEntries(locked) } }
    await writeFile(join(folder, 'package.json'), '{}')
    await writeFile(join(folder, 'package-lock.json'), JSON.stringify(lock))
    const { stdout, stderr } = await execa('npm', ['audit', '--json', '--prefix', folder], { reject: false })
    return stdout.startsWith('{') ? JSON.parse(stdout) : { message: stderr.split('\n')[0] }
  } finally {
    await rm(folder, { recursive: true, force: true })
  }
}
