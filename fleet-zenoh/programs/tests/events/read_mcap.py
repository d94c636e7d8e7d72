"""Reads an MCAP file by its index, checks checksums and schemas, and prints each message as a line of JSON."""

import json
import sys
from pathlib import Path

from jsonschema import Draft202012Validator
from mcap.reader import make_reader

with Path(sys.argv[1]).open("rb") as file:
    for schema, channel, message in make_reader(file, validate_crcs=True).iter_messages():
        if schema is None:
            sys.exit(f"{channel.topic} has no schema")
        body = json.loads(message.data)
        Draft202012Validator(json.loads(schema.data)).validate(body)
        print(json.dumps({"topic": channel.topic, "schema": schema.name, "time": message.log_time, "body": body}))
