import re

import pytest

from pic.cluster import pinned
from pic.core import wording
from pic.core.component_wording import ComponentRenderer, Package
from pic.core.errors import RefusedError
from pic.core.remedies import Adopt, Approve, Deploy, Init
from pic.engine.declare.stack_resources import describe_stopped_preview
from pic.engine.drive import migration
from pic.model.reasons import Reason
from pic.planning.guard import refusals
from pic.run.stack_config import find_target_problems
from pic.settings.fields import FIELDS, Settings
from pic.settings.parse import parse
from tests.support.wording import says

NOT_FOR_A_COMPONENT = re.compile(r"pic:|pic (?:init|up|destroy)|PIHOLE_URL|TARGET_IP|KUBECONFIG")


@pytest.fixture(params=[ComponentRenderer, Package], ids=["Component", "Package"], autouse=True)
def renderer(request):
    with wording.use_renderer(request.param(stack_flags="--stack dev")):
        yield wording.get_renderer()


def test_each_setting_has_the_name_of_its_argument():
    arguments = [it for it in FIELDS if not it.not_in_component]

    assert [ComponentRenderer().name_setting(it.key) for it in arguments] == [
        it.attribute for it in arguments
    ]
    assert [Package().name_setting(it.key) for it in arguments] == [it.key for it in arguments]


def test_remedies_name_arguments_and_pulumi(renderer):
    remedies = Approve("ab,cd"), Deploy("--full"), Init("stackId"), Adopt("old")
    text = "\n".join([*map(wording.advise, remedies), renderer.advise_plain_value()])

    assert says(text, '"ab,cd"', "pulumi up", renderer.format_argument("stackId"))
    assert "--full" not in text


def test_no_remedy_of_a_notice_needs_a_stack_of_pic():
    assert not [it for it in Reason if NOT_FOR_A_COMPONENT.search(it.advice.remedy)]


def test_what_the_targets_lack_names_no_variable_for_a_setting_and_no_verb(renderer):
    lacking = "\n".join(find_target_problems(parse({"targets": "pangolin-api,pihole"}, {})[0], {}))

    assert says(lacking, renderer.format_argument("piholeUrl"), renderer.format_argument("stackId"))
    assert not NOT_FOR_A_COMPONENT.search(lacking)


def test_a_wrong_cluster_points_to_the_provider(renderer):
    with pytest.raises(RefusedError) as raised:
        refusals.check_cluster("other", Settings(cluster_id="own"))

    assert says(raised.value, "Kubernetes provider", renderer.format_argument("clusterId"))
    assert "Kubernetes provider" in str(pinned.make_no_access_error("no such file"))


def test_a_component_is_not_told_to_migrate():
    with pytest.raises(RefusedError) as raised:
        migration.refuse(parse({"targets": "pangolin,pangolin-api"}, {})[0])

    assert says(raised.value, "component")


def test_the_way_around_a_failed_preview_is_one_command():
    assert says(describe_stopped_preview(), "run pulumi up --skip-preview")
