/** How Ingresses are served. */
export interface IngressSettings {
  /** `spec.controller` of the IngressClasses that are ours. */
  readonly controllers: ReadonlySet<string>;
  /** Only Ingresses of this class are ours; also of those that name it by the old annotation and have no IngressClass. */
  readonly className?: string;
  /** Whether annotations of ingress-nginx count on all Ingresses, not only on those of its classes. */
  readonly nginxAnnotations: boolean;
  /** `namespace/name` of the ConfigMap whose settings hold where annotations of ingress-nginx do. */
  readonly nginxConfigMap?: string;
  /** `namespace/name` of the Secret for hosts that have none. */
  readonly defaultCertificate?: string;
  readonly httpPort: number;
  readonly httpsPort: number;
}

/** The controller whose annotations are supported on Ingresses of its classes. */
export const NGINX_CONTROLLER = 'k8s.io/ingress-nginx';
