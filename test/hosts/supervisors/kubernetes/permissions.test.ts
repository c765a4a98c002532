import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { PERMISSIONS } from '../../../../src/hosts/supervisors/kubernetes/permissions.js'

const RULE = /apiGroups: \["*(.*?)"*\], resources: \[(.*?)\], verbs: \[(.*?)\]/g

it("the manual's Role has exactly the permissions that check asks for", () => {
  const parts = readFileSync('docs/kubernetes.md', 'utf8').split('  # Changes\n')
  const documented = ['read', 'write'].flatMap((access, index) =>
    [...parts[index]!.matchAll(RULE)].flatMap(([, group, resources, verbs]) =>
      resources!.split(', ').map((resource) => ({ access, group, resource, verbs: verbs!.split(', ') })),
    ),
  )
  const [inManual, inCheck] = [documented, PERMISSIONS].map((list) =>
    list
      .flatMap(({ access, group, resource, verbs }) => verbs.map((verb) => [access, group, resource, verb].join()))
      .sort(),
  )
  expect(inManual).toEqual(inCheck)
})
