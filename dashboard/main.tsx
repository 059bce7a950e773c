/** The dashboard: a read-only page that polls the JSON routes of the management port. */
import { render } from 'preact';

import { App } from './app.js';

render(<App />, document.body);
