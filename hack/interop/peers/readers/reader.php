<?php
// Responds with what PHP has read of the names in test/support/access/guard-forms.ts.
$body = json_encode([$_SERVER['HTTP_X_ROLE'] ?? null, $_GET['user_role'] ?? null, $_COOKIE['user_role'] ?? null]);
if (str_starts_with($_SERVER['REQUEST_URI'], '/vary')) header('Vary: X-Role');
header('Cache-Control: max-age=60');
header('Content-Length: ' . strlen($body));
echo $body;
