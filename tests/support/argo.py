"""The objects of an Argo CD repository."""

from tests.support.reviews import thing

VERSION = "argoproj.io/v1alpha1"
REPOSITORY = "https://git.example.com/home"


def application(name, *sources):
    spec = {"destination": {"namespace": name}}
    spec["sources"] = [{"repoURL": REPOSITORY, **it} for it in sources]
    return thing(VERSION, "Application", f"argocd/{name}", spec)


def application_set(generator, source):
    """Return an ApplicationSet with one generator of git."""
    template = {"metadata": {"name": "{{name}}"}, "spec": {"source": source}}
    spec = {"generators": [{"git": {"repoURL": REPOSITORY, **generator}}], "template": template}
    return thing(VERSION, "ApplicationSet", "argocd/all", spec)
