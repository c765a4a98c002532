// `npm run package`: the npm archive, and for each platform one executable file and a Debian package of it, with checksums and a list of what is in them.
//   npm run package -- [--output FOLDER] [linux-x64] [linux-arm64]      default: packages/, both
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { chmod, copyFile, mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { inject } from 'postject'
import { EMBEDDED_NODE } from './embedded-node.mjs'
import { nativeName } from './native.mjs'

const PLATFORMS = { 'linux-x64': 'amd64', 'linux-arm64': 'arm64' }

const root = fileURLToPath(new URL('..', import.meta.url))
const dist = join(root, 'dist')
const { values, positionals } = parseArgs({ options: { output: { type: 'string' } }, allowPositionals: true })
const target = resolve(values.output ?? join(root, 'packages'))
const { version, description, devDependencies } = JSON.parse(await readFile(join(root, 'package.json'), 'utf8'))
const wanted = positionals.length > 0 ? positionals : Object.keys(PLATFORMS)

const work = await mkdtemp(join(tmpdir(), 'kafka-recovery-package-'))
try {
  await rm(target, { recursive: true, force: true })
  await mkdir(target)
  const node = await nodeFor(`${process.platform}-${process.arch}`)
  const licences = [join(root, 'LICENSE'), join(dist, 'licences.txt'), join(node, '../../LICENSE')]
  const texts = await Promise.all(licences.map((path) => readFile(path, 'utf8')))
  await writeFile(join(target, 'LICENCES.txt'), texts.join('\n----\n\n'))
  const contents = JSON.parse(await readFile(join(dist, 'sbom.json'), 'utf8'))
  contents.components.push({
    type: 'platform',
    name: 'node',
    version: EMBEDDED_NODE,
    purl: `pkg:generic/node@${EMBEDDED_NODE}`,
  })
  await writeFile(join(target, `kafka-recovery-${version}.cdx.json`), JSON.stringify(contents, null, 2))
  for (const platform of wanted) {
    const file = join(target, `kafka-recovery-${version}-${platform}`)
    await copyFile(await nodeFor(platform), file)
    const blob = await makeBlob(node, platform)
    // It warns of section names of Node.js's own that it cannot read, which changes nothing.
    await inject(file, 'NODE_SEA_BLOB', blob, { sentinelFuse: 'NODE_SEA_FUSE_fce680ab2cc467b6e072b8b5df1996b2' })
    await makeDebianPackage(file, PLATFORMS[platform])
  }
  // `npm run package` has built the programs already.
  execFileSync('npm', ['pack', '--silent', '--ignore-scripts', '--pack-destination', target], { cwd: root })
  await writeFile(join(target, 'SHA256SUMS'), await checksums())
} finally {
  await rm(work, { recursive: true, force: true })
}

/** The Node.js of that platform, as the npm registry has it. */
async function nodeFor(platform) {
  const folder = join(work, platform)
  const node = join(folder, 'package/bin/node')
  if ((await readdir(work)).includes(platform)) return node
  await unpack(`node-${platform}@${EMBEDDED_NODE}`, ['package/bin/node', 'package/LICENSE'], folder)
  await chmod(node, 0o755)
  return node
}

/** Extracts files of a package of the npm registry into a new folder. */
async function unpack(name, files, folder) {
  await mkdir(folder)
  const archive = execFileSync('npm', ['pack', '--silent', name], { cwd: folder, encoding: 'utf8' })
  execFileSync('tar', ['-xzf', archive.trim(), ...files], { cwd: folder })
}

/** The program as data, with the native module of that platform. */
async function makeBlob(node, platform) {
  const native = `package/${platform.replace('-', '_')}/koffi.node`
  const folder = join(work, `koffi-${platform}`)
  await unpack(`@koromix/koffi-${platform}@${devDependencies.koffi}`, [native], folder)
  const names = await readdir(join(dist, 'bundle'))
  const config = {
    main: join(root, 'build/single-file.cjs'),
    output: join(work, 'blob'),
    disableExperimentalSEAWarning: true,
    assets: {
      ...Object.fromEntries(names.map((name) => [name, join(dist, 'bundle', name)])),
      [nativeName(platform)]: join(folder, native),
    },
  }
  await writeFile(join(work, 'sea.json'), JSON.stringify(config))
  execFileSync(node, ['--experimental-sea-config', join(work, 'sea.json')], { stdio: 'pipe' })
  return readFile(config.output)
}

async function makeDebianPackage(executable, architecture) {
  const staged = join(work, `deb-${architecture}`)
  const place = async (from, to, mode = 0o644) => {
    await mkdir(join(staged, to, '..'), { recursive: true })
    await copyFile(from, join(staged, to))
    await chmod(join(staged, to), mode)
  }
  await place(executable, 'usr/bin/kafka-recovery', 0o755)
  await symlink('kafka-recovery', join(staged, 'usr/bin/kafka-unclean-recovery'))
  for (const page of await readdir(join(dist, 'man')))
    await place(join(dist, 'man', page), `usr/share/man/man1/${page}`)
  await place(join(dist, 'completions/kafka-recovery.bash'), 'usr/share/bash-completion/completions/kafka-recovery')
  await symlink('kafka-recovery', join(staged, 'usr/share/bash-completion/completions/kafka-unclean-recovery'))
  await place(join(dist, 'completions/_kafka-recovery'), 'usr/share/zsh/vendor-completions/_kafka-recovery')
  for (const name of ['kafka-recovery', 'kafka-unclean-recovery']) {
    await place(join(dist, 'completions/kafka-recovery.fish'), `usr/share/fish/vendor_completions.d/${name}.fish`)
  }
  await place(join(target, 'LICENCES.txt'), 'usr/share/doc/kafka-recovery/copyright')
  const pages = ['README.md', 'CHANGELOG.md', 'CONTRIBUTING.md', 'SECURITY.md']
  for (const folder of ['docs', 'screenshots'])
    pages.push(...(await readdir(join(root, folder), { recursive: true })).map((name) => join(folder, name)))
  for (const page of pages.filter((name) => /\.(md|png|svg)$/.test(name)))
    await place(join(root, page), `usr/share/doc/kafka-recovery/${page}`)
  await mkdir(join(staged, 'DEBIAN'))
  const control = [
    'Package: kafka-recovery',
    `Version: ${version}`,
    `Architecture: ${architecture}`,
    'Maintainer: The kafka-recovery developers',
    'Section: admin',
    'Priority: optional',
    'Depends: libc6 (>= 2.28), libstdc++6 (>= 9)',
    'Suggests: libgssapi-krb5-2',
    `Description: ${description}`,
  ]
  await writeFile(join(staged, 'DEBIAN/control'), `${control.join('\n')}\n`)
  const file = join(target, `kafka-recovery_${version}_${architecture}.deb`)
  execFileSync('dpkg-deb', ['--root-owner-group', '-Zgzip', '-z3', '--build', staged, file], { stdio: 'ignore' })
}

/** As `sha256sum --check` reads them. */
async function checksums() {
  const names = (await readdir(target)).sort()
  const lines = names.map(async (name) => {
    const hash = createHash('sha256').update(await readFile(join(target, name)))
    return `${hash.digest('hex')}  ${name}\n`
  })
  return (await Promise.all(lines)).join('')
}
