"""Weaves outages and a rebuild of the cluster into the steps that `choosing` has made."""

from tests.histories import steps
from tests.histories.steps import NAMESPACES, RECORDS, Up


def woven(random, history):
    """Return the history as it is, or with one or both of these troubles."""
    has_records = any(isinstance(it, steps.Dns) for it in history)
    if random.random() < (0.7 if has_records else 0.1):
        history = _with_outages(random, history)
    has_operator = isinstance(history[0], steps.UseOperator)
    if random.random() < 0.4 and not has_operator:
        history = _with_rebuild(random, history)
    return history


def _with_outages(random, history):
    done = []
    for step in history:
        is_free = done and not isinstance(done[-1], (steps.Kill, steps.Fail))
        if isinstance(step, Up) and is_free and random.random() < 0.3:
            has_records = any(isinstance(it, steps.Dns) for it in done)
            target = "pihole" if has_records and random.random() < 0.75 else "pangolin"
            if target == "pihole" and random.random() < 0.5:
                done += _changed_records(random, done)
            done.append(steps.Outage(target, random.choice((500, 503, 429))))
            # The watcher, or whoever has approved something, tries again.
            done += [step] * (random.random() < 0.5)
        done.append(step)
    return done


def _changed_records(random, history):
    """Give all records another address, or let a namespace ask for one."""
    if random.random() < 0.5:
        return [steps.Dns(random.choice(NAMESPACES), random.choice(RECORDS), 3)]
    records = [it for it in _sources(history) if isinstance(it, steps.Dns)]
    return [steps.Dns(it.namespace, it.record, it.address + 1) for it in records]


def _with_rebuild(random, history):
    runs = [at for at, it in enumerate(history) if isinstance(it, Up)]
    cut = random.choice(runs[: len(runs) // 2 + 1]) + 1
    before, after = history[:cut], history[cut:]
    restored = random.choice(("", "", "", "register", "state", "refreshed state", "both"))
    rebuild = steps.Rebuild(new_id=bool(restored) or random.random() < 0.3, restored=restored)
    news = [it for it in _sources(before) if random.random() < 0.85]
    news += [Up(), Up(), steps.Pause(random.choice((1, 25, 31 * 24)))]
    # With that setting, each of two stacks would also take the records of the other.
    if rebuild.new_id and not any(isinstance(it, steps.Divide) for it in history):
        news.append(steps.Set({"piholeTakeOver": "pic"}))
    random.shuffle(news)
    for step in news:
        # Most come before the history goes on.
        after.insert(0 if random.random() < 0.7 else random.randrange(len(after) + 1), step)
    return [*before, rebuild, *after]


def _sources(history):
    """Return the last step of each source that exists after some steps."""
    last = {}
    for step in history:
        match step:
            case steps.Apply(ingress):
                last[ingress] = step
            case steps.Delete(ingress):
                last[ingress] = None
            case steps.Dns(namespace, record, address):
                last[namespace, record] = step if address else None
            case steps.Ports(namespace, annotations) | steps.Share(namespace, annotations):
                last[namespace, type(step)] = None if annotations is None else step
    return [it for it in last.values() if it]
