export * from './ingress-class.js';
export * from './ingress.js';
