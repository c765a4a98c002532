import { printable } from './printable.js'

/** A section such as `KafkaClient {`, with a login module and its flag after it. A properties file has no such line. */
const SECTION = /^[ \t]*[\w.-]+\s*\{/m
const LOGIN_MODULE = /\w\s+(?:required|requisite|sufficient|optional)\b/i

/** Whether the bytes are a file for java.security.auth.login.config. As properties it parses, and sets nothing. */
export function isJaasFile(bytes: Uint8Array): boolean {
  const text = new TextDecoder().decode(bytes)
  return SECTION.test(text) && LOGIN_MODULE.test(text) && !/^[ \t]*sasl\.jaas\.config\b/m.test(text)
}

export function jaasFileWarning(file: string): string {
  return `${printable(file)} is a JAAS file, not client properties, so its login is not used. Write a properties file with security.protocol, sasl.mechanism and sasl.jaas.config=<the login module and its options>;`
}
