/**
 * The cookies that analytics and advertising scripts set and read for themselves. They do not make a request personal.
 * Cookies for consent, experiments and affiliates can change a page, so none is listed. Nor are those of tools that also
 * serve feature flags, such as Amplitude, Mixpanel, PostHog and Segment.
 */

/** By script. A trailing `*` matches any suffix. */
export const KNOWN_COOKIES: Readonly<Record<string, string>> = {
  'Google Analytics': `_ga _ga_* _gali _gat _gat_* _gid _dc_gtm_* AMP_TOKEN __utma __utmb __utmc __utmt __utmt_* __utmv
    __utmz`,
  'Google Ads and AdSense': '_gac_* _gcl_* __eoi __gads __gpi __gsas',
  'Adobe Analytics': 's_cc s_fid s_ppv s_sq s_tp s_vi',
  'Baidu Tongji': 'Hm_lpvt_* Hm_lvt_* HMACCOUNT',
  Chartbeat: '_chartbeat*',
  Hotjar: '_hj*',
  HubSpot: '__hssc __hssrc __hstc hubspotutk',
  Matomo: '_pk_cvar* _pk_hsr* _pk_id* _pk_ref* _pk_ses* _pk_testcookie*',
  Meta: '_fbc _fbp',
  'Microsoft Advertising and Clarity': '_clck _clsk _uetmsclkid _uetsid _uetvid',
  Pinterest: '_derived_epik _epik _pin_unauth _pinterest_ct_ua',
  Quantcast: '__qca',
  Reddit: '_rdt_cid _rdt_uuid',
  Snap: '_scid _scid_r _sctr',
  Snowplow: '_sp_id.* _sp_ses.*',
  TikTok: '_tt_enable_cookie _ttp ttcsid ttcsid_*',
  'Yandex Metrica': '_ym_d _ym_isad _ym_uid _ym_visorc _ym_visorc_*',
};

const PATTERNS = Object.values(KNOWN_COOKIES).flatMap((names) => names.split(/\s+/));
const ANALYTICS = new RegExp(`^(?:${PATTERNS.join('|').replaceAll('.', '\\.').replaceAll('*', '.*')})$`);

export function isAnalyticsCookie(name: string): boolean {
  return ANALYTICS.test(name);
}
