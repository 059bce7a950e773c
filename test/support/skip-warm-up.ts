/** Tests start hundreds of gateways, and a warm-up costs each of them seconds of CPU time. */
process.env['TRICKSTER_WARM_UP'] ??= '0s';
