"""A bucket that checks signatures, by moto; prints its port and the keys of a user who may use it, until stdin ends."""
import os
import sys

# So many requests are for free: those that are made here.
os.environ["INITIAL_NO_AUTH_ACTION_COUNT"] = "4"
os.environ["MOTO_S3_DEFAULT_MAX_KEYS"] = "2"

from urllib.parse import parse_qsl, quote, unquote, urlencode  # noqa: E402

import boto3  # noqa: E402
from moto.iam import access_control  # noqa: E402
from moto.server import ThreadedMotoServer  # noqa: E402


class Request(access_control.S3IAMRequest):
    """Moto computes signatures from the decoded path and query, and refuses boto3's own with an umlaut or a plus."""

    def __init__(self, *args, **kwargs):
        super().__init__(*args, **kwargs)
        path, _, query = self._path.partition("?")
        pairs = parse_qsl(query, keep_blank_values=True)
        self._path = quote(unquote(path), safe="/-_.~") + ("?" + urlencode(pairs, quote_via=quote, safe="-_.~") if pairs else "")


access_control.S3IAMRequest = Request
server = ThreadedMotoServer(ip_address="127.0.0.1", port=0, verbose=False)
server.start()
_, port = server.get_host_and_port()
place = dict(endpoint_url=f"http://127.0.0.1:{port}", region_name="us-east-1",
             aws_access_key_id="nobody", aws_secret_access_key="nothing")
users = boto3.client("iam", **place)
users.create_user(UserName="backups")
key = users.create_access_key(UserName="backups")["AccessKey"]
users.put_user_policy(UserName="backups", PolicyName="all", PolicyDocument="""{"Version": "2012-10-17", "Statement":
    [{"Effect": "Allow", "Action": "s3:*", "Resource": "*"}]}""")
boto3.client("s3", **place).create_bucket(Bucket="backups")
print(port, key["AccessKeyId"], key["SecretAccessKey"], flush=True)
sys.stdin.read()
