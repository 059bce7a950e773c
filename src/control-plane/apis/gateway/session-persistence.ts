import { Type } from '@sinclair/typebox';

import { type Described, duration, headerName, openOneOf } from '../schema.js';

const lifetimeType = () => openOneOf(['Permanent', 'Session'], { default: 'Session' });

/** GEP-1619. */
export const SessionPersistenceSchema = Type.Object({
  absoluteTimeout: Type.Optional(duration()),
  type: openOneOf(['Cookie', 'Header'], { default: 'Cookie' }),
  cookie: Type.Optional(
    Type.Object({
      name: Type.Optional(headerName()),
      path: Type.String({ maxLength: 1024, default: '/' }),
      lifetimeType: lifetimeType(),
    }),
  ),
  header: Type.Optional(Type.Object({ name: headerName() })),
  /** Until v1.6. Now it is `cookie.name` or `header.name`. */
  sessionName: Type.Optional(Type.String({ maxLength: 128, former: true })),
  /** Until v1.6. Now it is `cookie`. */
  cookieConfig: Type.Optional(Type.Object({ lifetimeType: lifetimeType() }, { former: true })),
});
export type SessionPersistence = Described<typeof SessionPersistenceSchema>;

/** The settings that have moved, from whichever version's fields hold them. */
export function sessionSettingsOf({ cookie, header, sessionName, cookieConfig }: SessionPersistence) {
  return {
    name: cookie?.name ?? header?.name ?? sessionName,
    // The schema fills in `Session`, so a default in one place must not hide `Permanent` in the other.
    lifetimeType:
      cookieConfig && cookie?.lifetimeType !== 'Permanent' ? cookieConfig.lifetimeType : cookie?.lifetimeType,
  };
}
