import pytest

from dev import demo


def test_the_demo_refuses_to_run_with_a_kubeconfig(
    capsys: pytest.CaptureFixture[str],
) -> None:
    code = demo.main({"KUBECONFIG": "/home/me/.kube/production"})

    assert (code, capsys.readouterr()) == (
        2,
        (
            "",
            "demo: KUBECONFIG is set, but the demo only uses a cluster that it starts itself;"
            " unset KUBECONFIG and run it again\n",
        ),
    )
