/** `/package.Service/method` or `/Service/Method` */
export const GRPC_PATH = /^\/(?:\w+\.[\w.]+\/\w|\w+\/[A-Z])\w*(?:$|\?)/;
