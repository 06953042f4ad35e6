from dev.manual import sizes


def test_a_file_counts_once_for_the_feature_with_the_longest_path(tmp_path):
    (tmp_path / "planning/dns").mkdir(parents=True)
    (tmp_path / "planning/plan.py").write_text("first\n\n# third\n")
    (tmp_path / "planning/dns/records.py").write_text("first\n")

    counted = {feature.name: lines for feature, lines in sizes.count_lines(tmp_path).items()}

    assert counted == {"from Ingresses to hosts": 3, "DNS records in Pi-hole": 1}


def test_each_path_exists_and_has_one_feature():
    paths = [path for feature in sizes.FEATURES for path in feature.paths.split()]

    assert [path for path in paths if not (sizes.PACKAGE / path).exists()] == []
    assert len(set(paths)) == len(paths)
