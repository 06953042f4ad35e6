"""Finds the checks of visitors in a snippet of nginx or HAProxy configuration.

Only the directives and variables that are listed here are harmless. All others are unknown.
"""

import re
import shlex
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from enum import StrEnum

from pic.model.harmless import is_harmless_redirect


class SnippetCheck(StrEnum):
    """The kind of check in a piece of configuration. Of several, the last in this order counts.

    Attributes:
        REQUEST: It refuses or redirects some requests, whoever sends them.
        EXTERNAL: It asks another service about each request.
    """

    NOTHING = "nothing"
    REQUEST = "request"
    LOGIN = "login"
    EXTERNAL = "external"
    UNLISTED = "unlisted"
    UNKNOWN = "unknown"
    CERTIFICATE = "certificate"
    ADDRESS = "address"


@dataclass(frozen=True, slots=True)
class Summary:
    """The effect of a piece of configuration on visitors.

    Attributes:
        ranges: The addresses that it admits; empty if pic cannot tell.
        escapes: Whether it closes the block that the proxy puts it in.
        is_total: Whether it surely keeps strangers from all requests that it applies to.
    """

    check: SnippetCheck
    ranges: tuple[str, ...] = ()
    escapes: bool = False
    is_total: bool = False


def _choose_strictest(checks: Sequence[SnippetCheck]) -> SnippetCheck:
    """Return the check that outranks the others in the order of `SnippetCheck`; else `NOTHING`."""
    return max(checks, key=list(SnippetCheck).index, default=SnippetCheck.NOTHING)


def _compile_alternatives(patterns: str) -> re.Pattern[str]:
    """Compile patterns that are separated by blanks into one expression that matches any."""
    return re.compile("|".join(patterns.split()))


# As in nginx, a quote, a `#` or a `}` inside a token is a part of the token.
_TOKEN = re.compile(
    r"""[ \t\r\n]+ | \#[^\n]* | (?P<end>[;{}])
    | (?P<quoted>"(?:\\.|[^"\\])*+" | '(?:\\.|[^'\\])*+')
    | (?P<word>(?!["'])(?:\\.|\$\{|[^ \t\r\n;{\\])++)
    | (?P<stray>.)""",
    re.VERBOSE | re.DOTALL,
)
_VARIABLE = re.compile(r"\$\{?(\w+)")
_ADDRESS_VARIABLES = _compile_alternatives("""
    (binary_|realip_)?remote_addr proxy_protocol_addr the_real_ip (proxy_add|full)_x_forwarded_for
    http_(x_(original_)?forwarded_for|x_real_ip|forwarded|cf_connecting_ip|true_client_ip)
""")
_REQUEST_VARIABLES = _compile_alternatives(r"""
    \d\w* uri document_uri (escaped_)?request_uri request request_method request_filename
    args is_args query_string arg_\w+ cookie_\w+ content_(type|length) req(uest)?_id
    host best_http_host server_name server_protocol scheme pass_access_scheme https invalid_referer
    http_(host|user_agent|origin|referer|upgrade|connection|cookie|authorization|accept\w*)
    http_(content_type|range|x_forwarded_(proto|host)|x_requested_with|x_plex_\w+)
    namespace ingress_name service_name service_port location_path
""")
# These decide neither whether a request is served nor by whom, whatever their arguments are.
_HARMLESS_DIRECTIVES = _compile_alternatives(r"""
    add_(header|trailer) more_(set|clear)_(input_)?headers expires etag charset\w* default_type
    proxy_(set|hide|pass)_header proxy_ignore_(headers|client_abort) proxy_redirect proxy_method
    proxy_cookie_\w+ proxy_http_version proxy_(connect|read|send)_timeout proxy_socket_keepalive
    proxy_(request_)?buffering proxy_buffers proxy_(buffer|busy_buffers|max_temp_file)_size
    proxy_temp_file_write_size proxy_headers_hash_\w+ proxy_intercept_errors proxy_next_upstream\w*
    proxy_pass_request_(body|headers) proxy_force_ranges proxy_ssl_\w+ proxy_cache\w* proxy_no_cache
    (grpc|fastcgi)_((set|hide|pass)_header|(connect|read|send)_timeout|buffers|buffer_size)
    grpc_socket_keepalive client_max_body_size client_(body|header)_(timeout|buffer_size)
    large_client_header_buffers (ignore_invalid|underscores_in)_headers keepalive_\w+ send_timeout
    sendfile tcp_(nodelay|nopush) chunked_transfer_encoding reset_timedout_connection http2\w*
    gzip\w* gunzip brotli\w* sub_filter\w* server_tokens (absolute|port_in|server_name_in)_redirect
    access_log error_log log_not_found rewrite_log limit_(rate|req|conn)\w* valid_referers index
    ssl_(protocols|ciphers|prefer_server_ciphers|ecdh_curve|session_(cache|tickets|timeout))
    ssl_stapling(_verify)? ssl_(client_certificate|verify_depth) auth_basic_user_file
    auth_request_set set_real_ip_from real_ip_(header|recursive) break location limit_except
""")
_INTERNAL_REDIRECTS = frozenset({"rewrite", "try_files", "error_page"})
_EVERY_PATH = re.compile(r"\^?/?\(?(\.\*)?\)?\$?")
# An answer in such a block is about the scheme, the host, CORS, or a file that is public anyway.
_HIDES_NOTHING = _compile_alternatives(r"""
    \$(scheme|https|\w*host|\w*_proto|request_method|http_user_agent)\b
    \.well-known robots\.txt security\.txt favicon \s=\s["']?/["']?\s*\)?$ \^/\$
""")
# A block for a single path: `location = /docs`, `if ($uri = /docs)` or `if ($uri ~ ^/docs$)`.
_EXACT_BLOCK = re.compile(
    r"(?:location|if \( ?\$(?:request_)?uri) (?:= ?(/[^\s)]*)|~\*? \^(/[\w/-]*)\$) ?\)?"
)
_OWN_ORIGIN = re.compile(r"\A(\$scheme|https)://\$(http_|best_http_)?host")
_LOGINS = {
    "auth_basic": SnippetCheck.LOGIN,
    "auth_jwt": SnippetCheck.LOGIN,
    "auth_request": SnippetCheck.EXTERNAL,
    "ssl_verify_client": SnippetCheck.CERTIFICATE,
}


def summarise_nginx(text: str) -> Summary:
    """Summarise how a snippet of nginx checks visitors."""
    return _Nginx().read(text)


def _split_statements(text: str) -> Iterator[tuple[list[str], str]]:
    """Yield each nginx statement's tokens, and its closing `;`, `{` or `}` ("" at a fault)."""
    tokens: list[str] = []
    for token in _TOKEN.finditer(text):
        if token["stray"]:
            yield tokens, ""
            return
        if token["end"]:
            yield tokens, token["end"]
            tokens = []
        elif token["quoted"]:
            tokens.append(token["quoted"][1:-1])
        elif token["word"]:
            tokens.append(token["word"])
    if tokens:
        yield tokens, ""


class _Nginx:
    """Reads one snippet, and follows the client's address through the variables that it sets."""

    def __init__(self) -> None:
        self._check_by_variable: dict[str, SnippetCheck] = {}
        self._allowed_ranges: list[str] = []
        self._block_depth = 0
        self._open_blocks: list[str] = []

    def read(self, text: str) -> Summary:
        """Return the strictest check among the directives of a snippet, and the allowed ranges.

        `escapes` says that a surplus `}` closes the block around the snippet. That and any other
        syntax error count as `UNKNOWN`. Ranges are returned only for a plain allow list: `allow`
        lines, a refusal such as `deny all` (the check `REQUEST`), and nothing unknown.
        """
        checks = []
        escapes = False
        directive_names = set[str]()
        outermost = set[SnippetCheck]()
        for tokens, terminator in _split_statements(text):
            if tokens and terminator in (";", "{"):
                directive_names.add(tokens[0])
                checks.append(self._classify_directive(tokens[0], tokens[1:]))
                if not self._block_depth and (tokens[0] in _LOGINS or tokens == ["deny", "all"]):
                    outermost.add(checks[-1])
            elif tokens or terminator != "}":
                checks.append(SnippetCheck.UNKNOWN)
            self._block_depth += {"{": 1, "}": -1}.get(terminator, 0)
            escapes = escapes or self._block_depth < 0
            self._open_blocks = [*self._open_blocks, " ".join(tokens)][: max(self._block_depth, 0)]
        if self._block_depth or escapes:
            checks.append(SnippetCheck.UNKNOWN)
        # A snippet that tests the address only to set a variable or a header refuses nobody itself.
        # But other configuration may act on that value, so its effect is unknown.
        if SnippetCheck.ADDRESS in checks and all(
            map(_HARMLESS_DIRECTIVES.fullmatch, directive_names - {"if", "set"})
        ):
            return Summary(SnippetCheck.UNKNOWN, escapes=escapes)
        only_allows = checks.count(SnippetCheck.ADDRESS) == len(self._allowed_ranges)
        is_allow_list = (
            only_allows and SnippetCheck.REQUEST in checks and SnippetCheck.UNKNOWN not in checks
        )
        ranges = tuple(self._allowed_ranges) if is_allow_list else ()
        has_check = not outermost.isdisjoint(_LOGINS.values()) or (
            bool(ranges) and SnippetCheck.REQUEST in outermost
        )
        # A block may switch the check off again, or answer before it.
        is_total = has_check and directive_names.isdisjoint({"satisfy", "location", "if"})
        return Summary(_choose_strictest(checks), ranges, escapes, is_total)

    def _hides_paths(self, name: str, arguments: Sequence[str]) -> bool:
        """Say whether a directive answers requests that a backend would get without it."""
        if name == "rewrite":
            is_redirect = arguments[-1] in ("permanent", "redirect")
            if not (is_redirect and _EVERY_PATH.fullmatch(arguments[0])):
                return False
        if name == "return" and self._redirects_below(arguments[-1]):
            return False
        return not any(map(_HIDES_NOTHING.search, self._open_blocks))

    def _redirects_below(self, url: str) -> bool:
        """Say whether a redirect is in the block of a single path, and leads to one below that."""
        for block in filter(None, map(_EXACT_BLOCK.fullmatch, self._open_blocks)):
            path = block[1] or block[2]
            destination = _OWN_ORIGIN.sub("", url).replace("$uri", path)
            if is_harmless_redirect(path, destination, is_exact=True):
                return True
        return False

    def _classify_directive(self, name: str, arguments: Sequence[str]) -> SnippetCheck:
        """Return the kind of check that one directive applies to visitors.

        `REQUEST` means that it refuses requests whoever sends them, as `return 403` does. A
        directive that is not known to be harmless is `UNKNOWN`.
        """
        if name in ("allow", "deny"):
            return self._classify_allow_or_deny(name, " ".join(arguments))
        if name == "if":
            return self._classify_variables(arguments)
        if name in ("internal", "return"):
            refuses = not arguments or arguments[0].startswith(("4", "5"))
            refuses = refuses or self._hides_paths(name, arguments)
            return SnippetCheck.REQUEST if refuses else SnippetCheck.NOTHING
        if arguments and (name == "set" or name in _INTERNAL_REDIRECTS or name in _LOGINS):
            return self._classify_variable_directive(name, arguments)
        is_harmless = _HARMLESS_DIRECTIVES.fullmatch(name) and "_by_lua" not in name
        return SnippetCheck.NOTHING if is_harmless else SnippetCheck.UNKNOWN

    def _classify_allow_or_deny(self, name: str, whom: str) -> SnippetCheck:
        """Return the check of an `allow` or `deny` directive, and record an allowed range.

        `whom` is the directive's argument. `deny all` refuses whoever sends the request
        (`REQUEST`), `allow all` checks nothing, and any other argument checks the address.
        """
        if name == "deny":
            return SnippetCheck.REQUEST if whom == "all" else SnippetCheck.ADDRESS
        if whom in ("all", "0.0.0.0/0"):
            return SnippetCheck.NOTHING
        self._allowed_ranges.append(whom)
        return SnippetCheck.ADDRESS

    def _classify_variable_directive(self, name: str, arguments: Sequence[str]) -> SnippetCheck:
        """Return how a `set`, an internal redirect or a login directive restricts visitors.

        The result is `UNKNOWN` if an argument uses the client's address or an unknown variable.
        Otherwise it is the check of a login that is switched on, and mostly `NOTHING` for the rest.
        For a `set`, this also records what the variable depends on, since later directives may use
        it.
        """
        first_argument = arguments[0]
        dependency = self._classify_variables(arguments[1:] if name == "set" else arguments)
        if name == "set":
            variable = first_argument.removeprefix("$").lower()
            self._check_by_variable[variable] = _choose_strictest(
                [dependency, self._check_by_variable.get(variable, dependency)]
            )
            # ingress-nginx chooses the backend by such variables.
            if variable.startswith("proxy_"):
                return SnippetCheck.UNKNOWN
        if dependency is not SnippetCheck.NOTHING:
            return SnippetCheck.UNKNOWN
        if name in _LOGINS:
            if first_argument not in ("off", "optional", "optional_no_ca"):
                return _LOGINS[name]
            # At the snippet's top level, "off" may also disable the login that an annotation sets.
            return SnippetCheck.NOTHING if self._block_depth else SnippetCheck.UNKNOWN
        if name == "rewrite" and self._hides_paths(name, arguments):
            return SnippetCheck.REQUEST
        return SnippetCheck.NOTHING

    def _classify_variables(self, arguments: Sequence[str]) -> SnippetCheck:
        """Return the check that the nginx variables in a directive's arguments imply.

        That is `ADDRESS` if one holds the client's address, else `UNKNOWN` if one is not known,
        else `NOTHING`. A variable that the snippet has set counts like its value.
        """
        checks = []
        for name in _VARIABLE.findall(" ".join(arguments).lower()):
            if _ADDRESS_VARIABLES.fullmatch(name):
                checks.append(SnippetCheck.ADDRESS)
            elif name in self._check_by_variable:
                checks.append(self._check_by_variable[name])
            elif not _REQUEST_VARIABLES.fullmatch(name):
                checks.append(SnippetCheck.UNKNOWN)
        return _choose_strictest(checks)


_HAPROXY_HARMLESS = _compile_alternatives(r"""
    timeout retries retry-on balance hash-type compression cookie dynamic-cookie-key fullconn
    http-reuse http-check tcp-check log capture stick-table stick\s(on|match|store-request)
    (no\s)?option\s(forwardfor|httpchk|httplog|httpclose|redispatch|abortonclose|dontlog-normal)
    (no\s)?option\shttp-(server-close|keep-alive|buffer-request|no-delay|pretend-keepalive)
    http-(request|response|after-response)\s((set|add|del|replace)-header|replace-value|capture)
    (http-request\s)?redirect http-request\s(set|replace)-(path|uri|query)(?!.*%\[)
""")
_HAPROXY_REFUSING = _compile_alternatives(r"""
    http-request\s(deny|reject|tarpit|silent-drop|return) tcp-request\s\w+\sreject
""")
_ADDRESS_FETCHES = _compile_alternatives(r"""
    (fc_)?src(,.*)? src_is_local (req\.)?hdr_ip\(.*
    (req\.)?f?hdr\w*\((x-forwarded-for|x-real-ip|forwarded|cf-connecting-ip)\b.*
""")
_REQUEST_FETCHES = _compile_alternatives(r"""
    (path|url|base)(_(beg|end|dir|reg|sub|len))? method query ssl_fc status http_auth\([\w-]+\)
    (req\.)?hdr(_(beg|end|dom|reg|sub))?\((host|user-agent|origin|referer|upgrade|connection)\)
""")
_NEUTRAL_TERMS = _compile_alternatives(r"!* or \|\| TRUE FALSE HTTP METH_[A-Z]+")


def summarise_haproxy(text: str) -> Summary:
    """Summarise how a snippet of HAProxy checks visitors.

    Each line has an action and perhaps a condition, and the strictest check of all counts. An `acl`
    line defines a named condition. A line that cannot be parsed is `UNKNOWN`.
    """
    checks = []
    acls: dict[str, SnippetCheck] = {}
    for line in text.split("\n"):
        try:
            tokens = shlex.split(line, comments=True)
        except ValueError:
            checks.append(SnippetCheck.UNKNOWN)
            continue
        if tokens[:1] == ["acl"] and tokens[2:]:
            name, fetch = tokens[1:3]
            acls[name] = _choose_strictest(
                [_classify_fetch(fetch), acls.get(name, SnippetCheck.NOTHING)]
            )
            # Lines with one name add up, so it may extend an ACL that is used elsewhere.
            if acls[name] is not SnippetCheck.NOTHING:
                checks.append(SnippetCheck.UNKNOWN)
        elif tokens:
            action = _classify_action(" ".join(tokens))
            condition = _choose_strictest(list(_classify_conditions(tokens, acls)))
            refuses_nobody = action is SnippetCheck.NOTHING and "redirect" not in tokens
            # Such a line may set a header by address, on which something else may act.
            if refuses_nobody and condition is SnippetCheck.ADDRESS:
                condition = SnippetCheck.UNKNOWN
            checks += [action, condition]
    return Summary(_choose_strictest(checks))


def _classify_action(line: str) -> SnippetCheck:
    """Return whether a HAProxy action is harmless, refuses, asks for a login, or is unknown."""
    if re.match(r"(http-request )?redirect (location|prefix) (?!.* (if|unless) )", line):
        return SnippetCheck.REQUEST
    for pattern, check in (
        (_HAPROXY_HARMLESS.pattern, SnippetCheck.NOTHING),
        (_HAPROXY_REFUSING.pattern, SnippetCheck.REQUEST),
        ("http-request auth", SnippetCheck.LOGIN),
    ):
        if re.match(f"({pattern})( |$)", line):
            return check
    return SnippetCheck.UNKNOWN


def _classify_conditions(
    tokens: Sequence[str], acls: dict[str, SnippetCheck]
) -> Iterator[SnippetCheck]:
    """Yield the check of each term after the `if` or `unless` of a line of HAProxy.

    A term is an inline test such as `{ src 10.0.0.0/8 }`, or the name of one of `acls`. Operators
    and harmless built-in names are skipped, and any other name is `UNKNOWN`.
    """
    rest = iter(tokens)
    for token in rest:
        if token in ("if", "unless"):
            break
    for token in rest:
        term = token.lstrip("!")
        if term == "{":
            yield _classify_fetch(next(rest, ""))
            # This skips the patterns, up to the closing brace.
            if not any(pattern == "}" for pattern in rest):
                yield SnippetCheck.UNKNOWN
        elif term in acls or not _NEUTRAL_TERMS.fullmatch(term):
            yield acls.get(term, SnippetCheck.UNKNOWN)


def _classify_fetch(fetch: str) -> SnippetCheck:
    """Return the check that a sample fetch of HAProxy, such as `src` or `path`, implies.

    That is `ADDRESS` for the client's address, `NOTHING` for a known part of the request, and else
    `UNKNOWN`.
    """
    name = fetch.lower()
    if _ADDRESS_FETCHES.fullmatch(name):
        return SnippetCheck.ADDRESS
    return SnippetCheck.NOTHING if _REQUEST_FETCHES.fullmatch(name) else SnippetCheck.UNKNOWN
