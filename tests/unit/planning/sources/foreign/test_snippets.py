"""Tests what pic makes of snippets of nginx and HAProxy."""

import pytest

from pic.planning.sources.foreign import snippets
from pic.planning.sources.foreign.snippets import SnippetCheck

FILE_SERVER = r"""
server_tokens off;
proxy_hide_header X-Powered-By;
rewrite ^/.well-known/webfinger /index.php$uri last;
location = /.well-known/caldav { return 301 $scheme://$host:$server_port/dav; }
location = /robots.txt { allow all; log_not_found off; access_log off; }
location ~ ^/(?:config|data)/ { deny all; }
"""
NGINX = {
    SnippetCheck.NOTHING: [
        "proxy_set_header X-Real-IP $remote_addr;",
        "proxy_set_header X-Forwarded-Method $request_method;",
        "auth_request_set $user $upstream_http_remote_user; proxy_set_header Remote-User $user;",
        "# allow 10.0.0.0/8;\ngzip on;",
        'more_set_headers "X-Note: a; deny 10.0.0.1; \\" }";',
        'if ($http_origin = "https://a") { set $cors 1; } if ($cors) { add_header A b; }',
        "rewrite ^/old/(.*)$ /new/${1} break;",
        "location /health { auth_basic off; }",
    ],
    SnippetCheck.REQUEST: [
        FILE_SERVER,
        "if ($http_user_agent ~* bot) { return 444; }",
        "location /metrics { internal; }",
        "allow 0.0.0.0/0; deny all;",
    ],
    SnippetCheck.EXTERNAL: ["auth_request /check;", "auth_basic Staff; auth_request /check;"],
    SnippetCheck.CERTIFICATE: ["ssl_verify_client on;", "include a; ssl_verify_client on;"],
    SnippetCheck.LOGIN: [
        'auth_basic "Staff"; auth_basic_user_file /users;',
    ],
    SnippetCheck.UNKNOWN: [
        "include lan-only.conf;",
        "access_by_lua_block { check() }",
        "proxy_ssl_verify_by_lua_file check.lua;",
        "if ($is_local = 0) { return 404; }",
        "if ($http_x_internal != yes) { return 404; }",
        "auth_basic $realm;",
        "if ($http_x_forwarded_for ~ ^(.+),) { set $first $1; } proxy_set_header A $first;",
        "auth_request off;",
        "satisfy any; auth_request /check;",
        "rewrite ^ /$remote_addr last;",
        "set $args $remote_addr;",
        "set $proxy_upstream_name other;",
        "location /x { proxy_pass http://other; }",
        "gzip on",
        'add_header A "b;',
        "location /x {",
        "location /x { gzip on }",
        ";",
        "set;",
    ],
    SnippetCheck.ADDRESS: [
        "allow 10.0.0.0/8; deny all;",
        "allow ::/0; deny all;",
        '"allow" 10.0.0.0/8; deny all;',
        "deny 192.0.2.1;",
        r"if ($remote_addr !~ ^10\.) { return 404; }",
        "if ($HTTP_X_FORWARDED_FOR != 10.0.0.1) { rewrite ^ /sorry; }",
        'set $who "a${remote_addr}"; if ($who != a10.0.0.1) { return 302 /; }',
        "add_header A b#c; allow 10.0.0.1; deny all;",
        "add_header A b'c; allow 10.0.0.1; deny all; add_header B d'e;",
        "include more.conf; allow 10.0.0.1; deny all;",
    ],
}
HAPROXY = {
    SnippetCheck.NOTHING: [
        "# src\n\ntimeout server 1h\noption forwardfor",
        "http-request set-header X-Real-IP %[src]",
        "http-request redirect scheme https unless { ssl_fc }",
    ],
    SnippetCheck.REQUEST: ["acl closed path_beg /data\nhttp-request deny if closed or METH_TRACE"],
    SnippetCheck.LOGIN: ["http-request auth unless { http_auth(staff) }"],
    SnippetCheck.UNKNOWN: [
        "http-request deny unless defined_elsewhere",
        "http-request deny unless LOCALHOST",
        "http-request deny if { var(txn.far) -m bool }",
        "http-request deny if { path /x",
        "http-request set-path /%[src]",
        "http-request lua.check",
        "http-request set-header X-Local yes if { src 10.0.0.0/8 }",
        "acl office src 10.0.0.0/8",
        'http-request set-header A "b',
    ],
    SnippetCheck.ADDRESS: [
        "tcp-request content reject if !{ src 10.0.0.0/8 }",
        "acl ok src 10.0.0.0/8\nacl ok path /\nhttp-request deny if !ok",
        "http-request redirect location / if { path /a } ! { hdr(X-Real-IP) 10.0.0.1 }",
    ],
}


def rows(table):
    return [(text, check) for check, texts in table.items() for text in texts]


@pytest.mark.parametrize(("text", "check"), rows(NGINX))
def test_what_a_snippet_of_nginx_checks(text, check):
    assert snippets.summarise_nginx(text).check is check


@pytest.mark.parametrize(("text", "check"), rows(HAPROXY))
def test_what_a_snippet_of_haproxy_checks(text, check):
    assert snippets.summarise_haproxy(text).check is check


@pytest.mark.parametrize(
    ("text", "ranges"),
    [
        ("allow 10.0.0.0/8; allow ::1; deny all;", ("10.0.0.0/8", "::1")),
        ("allow 10.0.0.0/8;", ()),
        ("deny 10.0.0.1; allow 10.0.0.0/8; deny all;", ()),
        ("include more.conf; allow 10.0.0.0/8; deny all;", ()),
    ],
)
def test_only_a_plain_list_has_ranges(text, ranges):
    assert snippets.summarise_nginx(text).ranges == ranges


def test_deep_blocks_need_no_recursion():
    assert (
        snippets.summarise_nginx("location / {" * 5000 + "}" * 5000).check is SnippetCheck.NOTHING
    )
