import { keyOf } from '../../control-plane/apis/meta.js';
import type { FileProblem } from '../../control-plane/files/file-problem.js';
import type { FilesState } from '../../control-plane/files/files-state.js';
import { describeMissing, isDescribed } from '../../control-plane/files/near-miss.js';
import { locate } from '../../control-plane/files/tracked-object.js';
import { classNameOf } from '../../control-plane/apis/ingress/ingress.js';
import {
  claimIngress,
  type IngressSettings,
  NGINX_CONTROLLER,
} from '../../control-plane/ingress/settings.js';
import { remedyOf } from '../../shared/causes/object-problems.js';
import { editDistance } from '../../shared/util/text/nearest.js';

/** Classes whose Gateways are not served. Only a name that is nearly ours counts as a mistake. */
export function gatewayClassProblems({ cluster, objects }: FilesState, ours: string): readonly FileProblem[] {
  const classes = [...cluster.GatewayClass.values()];
  const hasOwn = classes.some(({ spec }) => spec.controllerName === ours);
  return classes.flatMap(({ metadata: { name }, spec: { controllerName } }) => {
    const tracked = objects.get(`GatewayClass/${name}`);
    if (!tracked || controllerName === ours) return [];
    // A second installation usually adds a suffix.
    const isMisspelled = !controllerName.startsWith(`${ours}-`) && editDistance(controllerName, ours) <= 3;
    return {
      ...locate(tracked, 'spec.controllerName'),
      ...remedyOf('ClassNotServed'),
      severity: isMisspelled && !hasOwn ? 'warning' : 'note',
      message: `spec.controllerName is ${controllerName}, but this gateway serves only ${ours}`,
    };
  });
}

/** Ingresses that no served class claims, one problem for each class. */
export function ingressClassProblems(state: FilesState, settings: IngressSettings): readonly FileProblem[] {
  const { Ingress: ingresses, IngressClass: classes } = state.cluster;
  const unclaimed = [...ingresses.values()].filter((ingress) => !claimIngress(ingress, classes, settings));
  return [...Map.groupBy(unclaimed, classNameOf)].flatMap(([name, [first, ...others]]) => {
    const tracked = first && state.objects.get(`Ingress/${keyOf(first)}`);
    const problem = describeClass(name, state, settings);
    if (!tracked || !problem) return [];
    const more = others.length === 0 ? '' : ` (also for ${String(others.length)} more)`;
    return [
      {
        ...locate(tracked, 'spec.ingressClassName'),
        ...problem,
        ...remedyOf('ClassNotServed'),
        message: `spec.ingressClassName: ${problem.message}${more}`,
      },
    ];
  });
}

function describeClass(
  name: string | undefined,
  state: FilesState,
  settings: IngressSettings,
): Pick<FileProblem, 'severity' | 'message'> | undefined {
  if (name === undefined)
    return {
      severity: 'warning',
      message: 'is not set, and these files have no default IngressClass that the gateway serves',
    };
  if (!isDescribed('IngressClass', name, state)) return describeMissing('IngressClass', name, state);
  const controller = state.cluster.IngressClass.get(name)?.spec.controller;
  if (controller === undefined || settings.controllers.has(controller)) return undefined;
  return {
    severity: controller === NGINX_CONTROLLER ? 'warning' : 'note',
    message: `IngressClass ${name} is not served: add ${controller} to kubernetes.ingress.controllers, and pass that file with --config`,
  };
}
