"""Plans for a component in a unit test, from nothing but the objects that it is given.

Under `pulumi.runtime.set_mocks` there is no cluster, no state and no Pangolin. So every host is
new, and the plan is that of `pic plan --offline`.
"""

from collections.abc import Callable, Iterator, Mapping

from pic.backend.components import ComponentRecord
from pic.component import given, planning
from pic.component.given import Given
from pic.core.errors import EngineError, SettingsError
from pic.core.json_values import Raw, as_map
from pic.model.notices import Level
from pic.report import hosts_output
from pic.report.plans import text as text_report
from pic.run import run_context, stack_config
from pic.run.readers import Reading
from pic.snapshot.assemble import RawSnapshot
from pic.snapshot.files import branch


async def fetch_resource(urn: str) -> Raw:
    """Return a resource as the mocks have it, with the defaults that a cluster would add.

    Raises:
        EngineError: The mocks do not have it.
        SettingsError: They have returned no outputs for it.
    """
    name = urn.split("::", 3)[3]
    try:
        found = await given.fetch_resource(urn)
    except Exception as error:  # Pulumi's mocks raise no narrower class
        raise EngineError(f"the mocks do not know {name}") from error
    state = as_map(found.get("state"), "state")
    if not state:
        raise SettingsError(
            [f"the mocks have returned no outputs for {name}: let new_resource return args.inputs"]
        )
    metadata = {"name": name, "namespace": "default", **as_map(state.get("metadata"), "metadata")}
    return {**found, "state": {**state, "metadata": metadata}}


def plan_hosts_output(
    name: str, values: Raw, listed: Given | None, awaited: Given, warn: Callable[[str], None]
) -> Mapping[str, object]:
    """Return the output `hosts` as a first deployment would have it, and warn as that would.

    Args:
        name: The name of the component.
        values: The unparsed settings.
        listed: The objects in `ingresses`; None without that argument.
        awaited: The objects in `depends_on`.
        warn: Takes each warning.

    Raises:
        SettingsError: A setting is wrong.
    """
    objects = listed.objects if listed else []
    sources = (
        listed.select_sources(every_service=bool(values.get("portPolicy"))) if listed else None
    )
    config = stack_config.build_for_component(ComponentRecord("", name, values, sources))
    if problems := [*planning.check_route_settings(objects, config.settings)]:
        raise SettingsError(problems)
    bodies: dict[str, list[Raw]] = {}
    for given_object in {
        candidate.urn: candidate for candidate in (*objects, *awaited.objects) if candidate.body
    }.values():
        bodies.setdefault(given_object.ref.kind, []).append(given_object.body)
    raw = RawSnapshot(bodies, schema=branch.choose_offline_schema(config.settings))
    context = run_context.gather_context(
        config, Reading(branch.build_offline_snapshot(raw, config.settings))
    )
    notices = (notice for notice in context.plan.notices if notice.level is Level.WARNING)
    for message in (
        *_describe_unseen_hosts(listed, awaited),
        *map(text_report.format_notice_text, notices),
        *planning.describe_unused_sources(objects, context),
    ):
        warn(message)
    return hosts_output.serialise_hosts(context.plan.resources)


def _describe_unseen_hosts(listed: Given | None, awaited: Given) -> Iterator[str]:
    """Yield why the test may see fewer hosts than a deployment would expose."""
    if listed is None:
        yield (
            "a unit test has no cluster, so pic sees only the Ingresses in depends_on. To test"
            " the others, pass them in ingresses"
        )
    seen = listed or awaited
    for name in sorted({*seen.unknown, *seen.memberless}):
        yield f"the mocks do not say what is in {name}, so this test does not see its hosts"
