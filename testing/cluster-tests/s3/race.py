"""Sixteen writers race for each lock and each next value, until the file "end" exists. Exactly one must win each time."""

from concurrent.futures import ThreadPoolExecutor
from itertools import repeat
from pathlib import Path

import boto3
from botocore.config import Config
from botocore.exceptions import ClientError

WRITERS = 16
s3 = boto3.client("s3", config=Config(max_pool_connections=WRITERS))


def write(key, body, condition):
    try:
        return body, s3.put_object(Bucket="clients", Key=key, Body=body, **condition)["ETag"]
    except ClientError as error:
        if error.response["Error"]["Code"] != "PreconditionFailed":
            raise
        return None


def race(pool, key, turn, **condition):
    # Every fourth race is with content in chunks.
    bodies = [f"{turn} {writer};".encode() * (20_000 if turn % 4 == 3 else 1) for writer in range(WRITERS)]
    winners = list(filter(None, pool.map(write, repeat(key), bodies, repeat(condition))))
    assert len(winners) == 1, f"{key} has {len(winners)} winners in turn {turn}"
    stored = s3.get_object(Bucket="clients", Key=key)
    assert (stored["Body"].read(), stored["ETag"]) == winners[0], key
    return stored["ETag"]


with ThreadPoolExecutor(WRITERS) as threads:
    tag = race(threads, "race/value", 0, IfNoneMatch="*")
    turns = 0
    while not Path("end").exists():
        turns += 1
        race(threads, f"race/lock-{turns}", turns, IfNoneMatch="*")
        tag = race(threads, "race/value", turns, IfMatch=tag)
        Path("raced").touch()
print(turns, "turns")
