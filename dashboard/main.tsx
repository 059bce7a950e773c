/** The dashboard: a read-only page that polls the JSON routes of the management port. */
import { render } from 'preact';

import { App } from './app.js';
import { keepScrollPositions } from './data/scroll-positions.js';

keepScrollPositions();
render(<App />, document.body);
