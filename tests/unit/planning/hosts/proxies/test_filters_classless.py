"""Traefik serves an Ingress without a class by its own annotations, also beside nginx's class."""

import pytest

from tests.support.controllers import MIDDLEWARES, TRAEFIK


@pytest.mark.parametrize("classes", [["nginx"], ["nginx", "traefik"]])
def test_its_list_counts_whichever_class_the_settings_name_first(stack, classes):
    stack.settings["controllers"] = [TRAEFIK | {"class": it} for it in classes]
    stack.middleware("lan", ipAllowList={"sourceRange": ["10.0.0.0/8"]})
    stack.exposed(spec={"ingressClassName": "nginx"})
    stack.ingress(
        "red/web2", theirs={MIDDLEWARES: "red-lan@kubernetescrd"}, spec={"ingressClassName": None}
    )

    assert "AllowListBypassed" in stack.notices()
