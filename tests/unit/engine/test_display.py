"""Tests how pic starts a targeted pass, and reads what the CLI displays."""

from pic.engine.engine import NO_RESOURCE
from pic.engine.outcome import Outcome
from tests.support.deployed import TYPE, URN, A, B, C, urn
from tests.support.fake_cli import CliAnswer, FakeCli, empty_program, make_engine

BUCKET = f"{URN}kubernetes:core/v1:ConfigMap::register-0"
DISPLAYED = f"""Updating (prod):

    pulumi:pulumi:Stack pic-prod running
 ~  kubernetes:core/v1:ConfigMap register-0 updating (0s) [diff: ~data]
 ~  kubernetes:core/v1:ConfigMap register-0 updated (0.01s) [diff: ~data]
 ~  {TYPE} {A} updating (0s) [diff: ~spec]
 ~  {TYPE} {A} updating (1s) [diff: ~spec]
 ~  {TYPE} {A} updated (1s) [diff: ~spec]
 +  {TYPE} {B} creating (0s)
 +  {TYPE} {B} **creating failed** error: it is invalid:
 ++ {TYPE} {C} creating replacement (0s)
Diagnostics:
  {TYPE} ({B}):
    error: it is invalid:
    {TYPE} {A} deleting

  pulumi:pulumi:Stack (pic-prod):
    warning: take care
    a remark

Outputs:
    error: "an output"
"""


def test_steps_failures_and_warnings_are_read() -> None:
    engine = make_engine(FakeCli(CliAnswer(DISPLAYED, code=1)))

    assert engine.up_targeted(empty_program, [BUCKET, *map(urn, (A, B, C))]) == Outcome(
        {"update": [BUCKET, urn(A)], "create": [urn(B)], "create-replacement": [urn(C)]},
        done=frozenset({A}),
        warnings=["take care"],
        failed_urns=[urn(B)],
        errors={urn(B): [f"it is invalid:\n{TYPE} {A} deleting"]},
    )
    assert engine.version.result() == "3.274.1"


def test_a_pass_without_targets_still_names_one() -> None:
    cli = FakeCli(CliAnswer())

    make_engine(cli).up_targeted(empty_program, [])

    assert f"--target {NO_RESOURCE} " in cli.command_lines[0]
