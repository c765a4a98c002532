import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

/**
 * The packages whose code is in a bundle, by name: what has to be named with it. `modules`: paths of its source files.
 * @returns {{ name: string, version: string, license: string, text: string }[]}
 */
export function packagesIn(modules) {
  const folders = new Set()
  for (const path of modules) {
    const folder = /^.*\/node_modules\/(?:@[^/]+\/)?[^/]+(?=\/)/.exec(path)?.[0]
    if (folder !== undefined) folders.add(folder)
  }
  const packages = Array.from(folders, (folder) => {
    const { name, version, license } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
    // The Apache License also asks for a package's NOTICE.
    const files = readdirSync(folder).filter((file) => /^(?:licen[sc]e|notice)/i.test(file))
    const texts = files.sort().map((file) => readFileSync(join(folder, file), 'utf8').trim())
    return { name, version, license, text: texts.join('\n\n') }
  })
  const once = new Map(packages.map((one) => [`${one.name} ${one.version}`, one]))
  return [...once.values()].sort((a, b) => (a.name < b.name ? -1 : 1))
}

/** Their licences, which ask for being passed on with every copy. */
export function licencesText(packages) {
  return packages
    .map(({ name, version, license, text }) => `${name} ${version}: ${license}\n\n${text}\n`)
    .join('\n----\n\n')
}

/** A software bill of materials, CycloneDX 1.6. `packages`: as packagesIn() has them. */
export function billOfMaterials(version, packages) {
  const component = ({ name, version, license }) => ({
    type: 'library',
    name,
    version,
    purl: `pkg:npm/${name.replace('@', '%40')}@${version}`,
    licenses: [{ expression: license }],
  })
  return {
    bomFormat: 'CycloneDX',
    specVersion: '1.6',
    version: 1,
    metadata: { component: { type: 'application', name: 'kafka-recovery', version } },
    components: packages.map(component),
  }
}
