"""Without a backend, Pulumi asks for a token of its cloud, which few users of pic want."""

from pic.backend.obstacles import diagnose_complaint
from tests.support.wording import says


def test_a_missing_backend_is_named_with_its_cure():
    complaint = "PULUMI_ACCESS_TOKEN must be set for login during non-interactive CLI sessions"

    assert says(diagnose_complaint("prod", complaint), "PULUMI_BACKEND_URL", "pulumi login")
