"""The review of files shows what `pic:autoApprove` would deploy, for each target."""

import pytest

from tests.support.commits import ingress


@pytest.mark.parametrize("target", ["pangolin-api", "pangolin"])
@pytest.mark.parametrize(("annotations", "is_approved"), [({"sso": "false"}, True), ({}, False)])
def test_only_an_explicit_edit_is_shown_as_approved(repo, target, annotations, is_approved):
    repo.write("deploy/admin.yaml", ingress("admin", **annotations))

    report = repo.report("--config=autoApprove=explicit", f"--config=targets={target}")

    reasons = [notice["reason"] for notice in report["notices"]]
    assert ("AutoApproved" in reasons) is is_approved
    assert (bool(report["weakened"]), bool(report["held"])) == (is_approved, not is_approved)
