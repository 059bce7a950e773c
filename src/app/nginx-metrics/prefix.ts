export const PREFIX = 'nginx_ingress_controller_';
