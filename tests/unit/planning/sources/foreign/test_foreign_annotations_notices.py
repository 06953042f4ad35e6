"""Tests what is said about the annotations of other controllers."""

import pytest

from pic.model.notices import Problem, Reason
from pic.planning.sources.annotations import MOST_KEYS
from pic.planning.sources.foreign.foreign_annotations import read
from pic.planning.sources.foreign.lost_annotations import (
    make_no_effect_remark,
)
from tests.support.routes import World, ingress, with_metadata
from tests.support.wording import says

NGINX = "nginx.ingress.kubernetes.io/"
SSO = "pangolin.ingress.k8s.io/sso"


def warn_of(annotations):
    world = World()
    world.see(with_metadata(ingress(), annotations=annotations))
    return next(it.message for it in world.plan.notices if it.reason is Reason.FOREIGN_PROTECTION)


def test_a_warning_names_the_annotations_and_the_ways_out() -> None:
    keys = {f"{NGINX}auth-url": "x", f"{NGINX}auth-type": "basic"}

    message = warn_of(keys | {f"{NGINX}app-root": "/a"})

    assert says(message, *keys, SSO, "pangolin.ingress.k8s.io/basic-auth-secret-ref")
    assert "app-root" not in message


def test_a_warning_names_a_bounded_number_of_annotations() -> None:
    message = warn_of({f"a/auth-{number:02}": "x" for number in range(MOST_KEYS + 3)})

    assert says(message, "a/auth-09", 3)
    assert "a/auth-10" not in message


def test_one_remark_says_what_happens_here_in_place_of_each_annotation() -> None:
    values = {
        f"{NGINX}rewrite-target": "/",
        f"{NGINX}auth-url": "x",
        f"{NGINX}ssl-redirect": "true",
        f"{NGINX}use-regex": "true",
    }

    problem = make_no_effect_remark(read(values), [], values)

    assert problem == Problem(Reason.FOREIGN_ANNOTATION, problem.message)
    assert says(
        problem.message,
        *(f"{NGINX}{name}" for name in ("auth-url", "rewrite-target", "use-regex")),
        *(f"pangolin.ingress.k8s.io/{name}" for name in ("rewrite-path", "path-regex")),
    )


def test_what_has_a_warning_or_no_consequence_needs_no_remark() -> None:
    values = {f"{NGINX}auth-url": "x", f"{NGINX}ssl-redirect": "true"}

    assert make_no_effect_remark(read(values), [f"{NGINX}auth-url"], values) is None


def test_a_remark_names_a_bounded_number_of_annotations() -> None:
    values: dict[str, str | None] = {
        f"{NGINX}new-{number:02}": "x" for number in range(MOST_KEYS + 2)
    }
    problem = make_no_effect_remark(read(values), [], values)

    assert problem is not None
    assert says(problem.message, "new-09", 2)
    assert "new-10" not in problem.message


@pytest.mark.parametrize(
    ("foreign", "own"),
    [
        ({"backend-protocol": "HTTPS"}, "backend-scheme"),
        ({"rewrite-target": "/"}, "rewrite-path"),
        ({"upstream-vhost": "app.internal"}, "host-header"),
        ({"affinity": "cookie"}, "sticky-session"),
    ],
)
def test_no_remark_advises_an_annotation_that_is_set(foreign, own):
    found = read({NGINX + key: value for key, value in foreign.items()})

    assert f"pangolin.ingress.k8s.io/{own}" in make_no_effect_remark(found, [], ()).message
    assert make_no_effect_remark(found, [], [f"pangolin.ingress.k8s.io/{own}"]) is None
