import type { FoundBroker, Login, Routes } from '../../../kafka/config/routes.js'
import { isSecurityProtocol } from '../../../kafka/config/security-protocols.js'
import type { BrokerAddress } from '../../../kafka/protocol/transport/address.js'
import { formatAddress } from '../../../kafka/protocol/transport/address.js'
import { TunnelError } from '../../../kafka/protocol/transport/transport-error.js'
import { hasBrokerRole, hasControllerRole, listenersIn, listOf } from '../../layout.js'
import {
  boundHostOf,
  brokerListenersIn,
  DEFAULT_LISTENER,
  isLoopback,
  type Listener,
  parseListener,
  protocolOf,
} from '../../listeners.js'
import type { Relays } from '../relays.js'
import { chartLoginText } from './chart-login.js'
import { execIn, isHeld } from './held-pod.js'
import { failureOf, type Scope } from './kubectl.js'
import { type Described, dnsNameOf, type KubernetesNode, type Member } from './node.js'
import { isKnown } from './variables.js'

/** Matches an exec that an admission policy forbids, or an image without a shell. Neither has an error code. */
const REFUSED_EXEC = /denied the request|executable file.* not found/

/** A pod's address and login do not depend on its node id, so they can be tested before a hold reveals that id. */
type RoutedPod = Described & Partial<Pick<KubernetesNode, 'id'>>

/**
 * Reaches the nodes through relays in their pods. A node keeps its address inside Kubernetes, so certificates and
 * Kerberos principals are checked against that name.
 * @param latest the node as it was last read, since its pod and its running container can change
 */
export function routesTo(
  nodes: readonly RoutedPod[],
  scope: Scope,
  relays: Relays,
  latest: (id: number) => Member,
): Routes {
  const { namespace } = scope
  const brokers = nodes.filter(({ values }) => hasBrokerRole(values))
  const controllers = nodes.filter(({ values }) => hasControllerRole(values))
  return {
    findBrokers: (login) => brokers.map((node) => brokerOf(node, scope, login)),
    findControllers: (login) => controllers.flatMap((node) => controllerOf(node, namespace, login) ?? []),
    tunnel(address) {
      const node = nodes.find((one) => isOwnName(one, namespace, address.host))
      if (node === undefined) return null
      const member = node.id === undefined ? node : latest(node.id)
      return relays.to({
        name: member.name,
        exec: execIn(scope, member),
        inside: { host: 'localhost', port: address.port },
        failureOf(output, lacksTools) {
          const { message, reason } = failureOf('exec', output)
          // A refusal by Kubernetes must not pass for a broker that is down.
          const isRefused =
            lacksTools || ['Forbidden', 'Unauthorized'].includes(reason ?? '') || REFUSED_EXEC.test(output)
          return new TunnelError(
            isRefused ? 'authentication' : 'connection',
            `${formatAddress(address)}: ${message}`,
            false,
          )
        },
      })
    },
  }
}

/** Whether the host is the pod's DNS name, shortened or with the cluster's domain. */
function isOwnName(node: RoutedPod, namespace: string, host: string): boolean {
  const [own, other] = [`${dnsNameOf(node, namespace)}.`, `${host.toLowerCase()}.`]
  return own.startsWith(other) || other.startsWith(own)
}

/**
 * An advertised IP address changes with the pod, and a Service's name may stand for several pods, so neither is used.
 */
function routeOf(node: RoutedPod, namespace: string, { port }: Listener, announced?: Listener) {
  const host = announced?.host && isKnown(announced.host) ? announced.host : null
  const isOwn = host !== null && isOwnName(node, namespace, host)
  const endpoint: BrokerAddress = isOwn
    ? { host, port }
    : { host: dnsNameOf(node, namespace), port, ...(host !== null && { certificateName: host }) }
  return { endpoint, isAdvertised: isOwn && announced?.port === port }
}

/** A relay connects to the pod's loopback address. */
function isForwardable(listener: Listener): boolean {
  return listener.port > 0 && isLoopback(boundHostOf(listener) ?? 'localhost')
}

/** The login that a listener asks for. */
function requiredLoginOf(listener: Listener, values: Described['values']) {
  const own = (key: string) => values.get(`listener.name.${listener.name.toLowerCase()}.${key}`)?.trim()
  const protocol = protocolOf(listener, values)
  const mechanisms = own('sasl.enabled.mechanisms') ?? values.get('sasl.enabled.mechanisms')
  const clientAuth = own('ssl.client.auth') ?? (protocol === 'SSL' ? values.get('ssl.client.auth')?.trim() : undefined)
  return {
    protocol,
    mechanisms: protocol.startsWith('SASL') && isKnown(mechanisms) ? listOf(mechanisms) : [],
    needsCertificate: protocol.endsWith('SSL') && clientAuth === 'required',
  }
}

/**
 * Whether the settings prove each listener's port and protocol. Kafka's defaults do not count where a script may add
 * keys.
 */
function showsListeners({ isComplete, values }: Described): boolean {
  const isDeclared = values.has('listeners')
  const isShown = ({ listener }: { listener: Listener }) =>
    listener.port > 0 && isSecurityProtocol(protocolOf(listener, values))
  return isComplete || (isDeclared && brokerListenersIn(values).every(isShown))
}

function brokerOf(node: RoutedPod, scope: Scope, login: Login): FoundBroker {
  const { id = null, name, values } = node
  const offers = brokerListenersIn(values)
    .filter(({ listener }) => isForwardable(listener))
    .map(({ listener, announced }) => ({
      listener,
      isForBrokers: listener.name === values.get('inter.broker.listener.name')?.trim().toUpperCase(),
      ...requiredLoginOf(listener, values),
      ...routeOf(node, scope.namespace, listener, announced),
    }))
    .sort((a, b) => Number(a.isForBrokers) - Number(b.isForBrokers) || Number(b.isAdvertised) - Number(a.isAdvertised))
  const fitting = offers.filter(
    ({ protocol, mechanisms, needsCertificate }) =>
      protocol === login.protocol &&
      (mechanisms.length === 0 || mechanisms.includes(login.mechanism ?? '')) &&
      (login.hasCertificate || !needsCertificate),
  )
  // Prefer a listener that requires a certificate. On any other, a client with a certificate would be anonymous.
  const best = fitting.find(({ needsCertificate, isForBrokers }) => needsCertificate && !isForBrokers) ?? fitting[0]
  if (best !== undefined) return { id, endpoint: best.endpoint, isAdvertised: best.isAdvertised }
  // The listeners are only a guess so far. Reporting a problem would prevent the hold that reveals the real ones.
  if (!isHeld(node.pod) && !showsListeners(node))
    return { id, ...routeOf(node, scope.namespace, offers[0]?.listener ?? parseListener(DEFAULT_LISTENER)) }
  if (offers.length === 0) {
    const option = id === null ? '--bootstrap-server' : `--broker-endpoint ${id}=HOST:PORT`
    return { id, problem: `pod ${name} has no known listener on 0.0.0.0, so no port can be forwarded; give ${option}` }
  }
  const choices = offers.map(({ listener, protocol, mechanisms, needsCertificate }) => {
    const needs = [protocol, mechanisms.join(' or '), needsCertificate && 'a client certificate'].filter(Boolean)
    return `${listener.name} (${needs.join(', ')})`
  })
  const plain = offers.find(({ mechanisms }) => mechanisms.includes('PLAIN'))
  const need = `pod ${name} needs a login as --command-config, for its listener ${choices.join(' or ')}`
  return { id, problem: [need, plain && chartLoginText(scope, node, plain.protocol)].filter(Boolean).join('. ') }
}

/** Without a login for controllers, a controller is used only if it admits everyone. Otherwise its disk is read. */
function controllerOf(node: RoutedPod, namespace: string, login: Login | null): BrokerAddress | null {
  const { id, values } = node
  const listener = listenersIn(values, 'listeners', true).map(parseListener).find(isForwardable)
  if (listener === undefined) return null
  const isPlain = protocolOf(listener, values) === 'PLAINTEXT'
  if (login === null && (!isPlain || values.get('authorizer.class.name'))) return null
  const asVoter = listOf(values.get('controller.quorum.voters')).find((voter) => voter.startsWith(`${id}@`))
  const announced = listenersIn(values, 'advertised.listeners', true)[0] ?? asVoter?.replace('@', '://')
  const [ofBroker] = brokerListenersIn(values)
  return routeOf(node, namespace, listener, announced === undefined ? ofBroker?.announced : parseListener(announced))
    .endpoint
}
