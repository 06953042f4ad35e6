"""Which objects may make or change an Ingress: by their strings, or by what they mutate."""

import base64
import io

import pytest

from pic.snapshot.files import manifests, unrendered
from tests.support.reviews import SSO

AWX = "apiVersion: awx.ansible.com/v1beta1\nkind: AWX\nspec: "
GATEKEEPER = "apiVersion: mutations.gatekeeper.sh/v1\nkind: AssignMetadata\nspec: "
KYVERNO = "apiVersion: kyverno.io/v1\nkind: Policy\nspec:\n rules:\n - mutate: {}\n   match: "
ADMISSION = "apiVersion: admissionregistration.k8s.io/v1\nmetadata: {name: a}\nkind: Mutating"
POLICY = ADMISSION + "AdmissionPolicy\nspec:\n matchConstraints:\n  resourceRules: "
WEBHOOK = ADMISSION + "WebhookConfiguration\nwebhooks:\n- rules: "
ENCODED = "apiVersion: v1\nkind: Secret\ndata:\n a: "


def changes(new, old="a: 1"):
    sides = (manifests.read(["-"], io.StringIO(it)).files.producers for it in (new, old))
    return [it.change for it in unrendered.compared(*sides)]


@pytest.mark.parametrize(
    "text",
    [
        AWX + f"{{ingress_annotations: '{SSO}: true'}}",
        AWX + "{lists: [['pihole.io/register=true']]}",
        AWX + "{path: /metadata/annotations/pangolin.ingress.k8s.io~1sso}",
        AWX + r"{set: {'annotations.pihole\.io/register': true}}",
        AWX + "{ingress_class_name: pangolin}",
        AWX + "{extra: 'kind: Ingress'}",
        f"apiVersion: addons.cluster.x-k8s.io/v1\nkind: HelmChartProxy\nspec: {{a: '{SSO}: x'}}",
        "apiVersion: template.openshift.io/v1\nkind: Template\nobjects: [{kind: Ingress, spec: 1}]",
        "apiVersion: v1\nkind: ConfigMap\ndata: {a: 'pihole.io/register: true'}",
        ENCODED + base64.b64encode(SSO.encode()).decode(),
        GATEKEEPER + "{}",
        GATEKEEPER + "{match: {namespaces: [apps], kinds: []}}",
        GATEKEEPER + "{match: {kinds: [{kinds: [Pod]}, {apiGroups: [networking.k8s.io]}]}}",
        GATEKEEPER + f"{{match: {{kinds: [{{kinds: [AWX]}}]}}, location: 'a.\"{SSO}\"'}}",
        KYVERNO + "{resources: {namespaces: [apps]}}",
        KYVERNO + "{any: [{resources: {kinds: [Pod]}}, {resources: {names: [a]}}]}",
        KYVERNO + "{resources: {kinds: ['networking.k8s.io/*/Ingr*']}}",
        POLICY + "[]",
        POLICY + "[{apiGroups: ['*'], resources: ['*/*']}]",
        WEBHOOK + "[{apiGroups: [networking.k8s.io], resources: [ingresses]}]",
    ],
)
def test_what_may_change_a_host_is_noticed(text):
    assert changes(text) == ["added"]


@pytest.mark.parametrize(
    "text",
    [
        AWX + "{link: 'https://docs.pihole.io/admin', image: my-pihole.io/app}",
        AWX + f"{{}}\nstatus: {{message: {SSO}}}",
        f"apiVersion: constraints.gatekeeper.sh/v1\nkind: Required\nspec: {{key: {SSO}}}",
        f"apiVersion: monitoring.coreos.com/v1\nkind: PrometheusRule\nspec: {{text: Set {SSO}}}",
        ENCODED + "x",
        GATEKEEPER + "{match: {kinds: [{apiGroups: ['*'], kinds: [Pod]}]}}",
        GATEKEEPER + "{applyTo: [{groups: [''], kinds: [Pod]}]}",
        KYVERNO + "{all: [{resources: {kinds: [Pod]}}, {resources: {names: [a]}}]}",
        KYVERNO + "{resources: {kinds: ['Pod/*', 'apps/v1/*']}}",
        POLICY + "[{apiGroups: [apps], resources: ['*']}]",
        WEBHOOK + "[{apiGroups: [''], resources: ['pods/*']}]",
        WEBHOOK + "[]",
    ],
)
def test_what_cannot_change_a_host_is_not(text):
    assert changes(text) == []


def test_a_policy_changes_with_its_binding():
    binding = ADMISSION + "AdmissionPolicyBinding\nspec: {policyName: a}"
    assert changes(POLICY, f"{POLICY}\n---\n{binding}") == ["changed"]
