"""Checks that a schema takes the good lines, and refuses the bad ones. Exits with 4 if `jsonschema` is missing."""

import json
import sys

try:
    import jsonschema
except ImportError:
    sys.exit(4)

given = json.load(sys.stdin)
jsonschema.Draft202012Validator.check_schema(given["schema"])
validator = jsonschema.Draft202012Validator(given["schema"])
for line in given["good"]:
    validator.validate(line)
for line in given["bad"]:
    assert not validator.is_valid(line), line
