"""Says which findings a person has accepted, and makes the digests that accept the others. No I/O.

The register keeps a hash of each accepted fact, such as one rule from the dashboard. A cause is
accepted while all its facts are. So a further fact fails again, and one fact less does not.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace

from pic.model import formats
from pic.model.notices import combine_digests, make_digest
from pic.model.register import NO_ACCEPTANCE, AcceptedFacts
from pic.model.troubles import Effect, Trouble, group_troubles, merge_causes

type Acceptances = Mapping[str, AcceptedFacts]


def judge_troubles(
    troubles: Iterable[Trouble], known: Acceptances, stack: Sequence[str] | None
) -> list[Trouble]:
    """Return one trouble for each host, and a further one for what is accepted there.

    Args:
        troubles: What planning and the check have found, perhaps several for a host.
        known: What the register has.
        stack: The cluster's id and the stack's name; None if no register could keep an acceptance.
    """
    parts: dict[tuple[str, bool, bool], list[Trouble]] = defaultdict(list)
    of_findings = set()
    for part in sorted(
        _split_by_cause(troubles), key=lambda it: (not it.is_finding, it.effect.rank)
    ):
        if part.is_finding:
            of_findings.add((part.host, part.causes))
        elif (part.host, part.causes) in of_findings:
            continue
        facts = part.facts
        is_accepted = bool(facts) and facts <= known.get(part.host, NO_ACCEPTANCE).facts
        parts[part.host, part.is_finding, is_accepted].append(part)
    judged = []
    for (host, _, is_accepted), of_host in parts.items():
        causes = merge_causes(cause for part in of_host for cause in part.causes)
        _, *further = dict.fromkeys(part.effect for part in of_host)
        trouble = replace(
            of_host[0], causes=causes, is_accepted=is_accepted, further_effects=tuple(further)
        )
        # A digest promises that runs stop failing. A loss does so by itself.
        can_end = all(part.facts or part.effect is Effect.LOSS for part in of_host)
        if stack and trouble.fails_run and trouble.facts and can_end:
            serial = known.get(host, NO_ACCEPTANCE).serial
            digest = make_digest(formats.FINDING, *stack, host, sorted(trouble.facts), serial)
            trouble = replace(trouble, digest=digest)
        judged.append(trouble)
    return [trouble for group in group_troubles(judged) for trouble in _with_joint_digest(group)]


def _split_by_cause(troubles: Iterable[Trouble]) -> Iterator[Trouble]:
    """Yield a trouble for each cause, with the hashes of its facts in their place.

    A hash covers the owner and the effect too. So to accept a block for a mistake does not accept
    an open host for the same mistake.
    """
    for trouble in troubles:
        subject = trouble.host, trouble.owners, trouble.effect
        for cause in trouble.causes:
            hashes = tuple(make_digest(*subject, fact) for fact in cause.facts)
            yield replace(trouble, causes=(replace(cause, facts=hashes),))


def _with_joint_digest(group: Sequence[Trouble]) -> Sequence[Trouble]:
    if len(group) == 1 or not group[0].digest:
        return group
    joint_digest = combine_digests(trouble.digest for trouble in group)
    return [replace(trouble, joint_digest=joint_digest) for trouble in group]


def end_vanished_facts(
    known: Acceptances, troubles: Iterable[Trouble], unread: Collection[str]
) -> dict[str, AcceptedFacts]:
    """Return the acceptances without the facts that no trouble has, but for the `unread` hosts."""
    seen = {fact for part in _split_by_cause(troubles) for fact in part.facts}
    return {
        host: acceptance if host in unread else replace(acceptance, facts=acceptance.facts & seen)
        for host, acceptance in known.items()
    }


def accept_findings(known: Acceptances, findings: Iterable[Trouble]) -> dict[str, AcceptedFacts]:
    """Return the acceptances with the facts of some judged findings."""
    accepted = dict(known)
    for finding in findings:
        before = known.get(finding.host, NO_ACCEPTANCE)
        accepted[finding.host] = AcceptedFacts(before.facts | finding.facts, before.serial + 1)
    return accepted


def select_given(findings: Iterable[Trouble], given: Collection[str]) -> list[Trouble]:
    """Return the findings that one of the given digests accepts."""
    return [it for it in findings if it.digest and (it.digest in given or it.joint_digest in given)]
