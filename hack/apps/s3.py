"""The client of s3.ts. Prints one line for each of its cases, in their order."""
import io
import os
import sys

import boto3
from botocore.config import Config
from botocore.exceptions import ClientError

url, ca_file, secret, bucket = sys.argv[1:]
s3 = boto3.client("s3", "us-east-1", endpoint_url=url, verify=ca_file, aws_access_key_id="test",
                  aws_secret_access_key=secret, config=Config(retries={"total_max_attempts": 1}))
large = os.urandom(30 << 20)


def get(key, **options):
    return s3.get_object(Bucket=bucket, Key=key, **options)["Body"].read()


def round_trip(key, body):
    s3.put_object(Bucket=bucket, Key=key, Body=body)
    return get(key) == body


s3.create_bucket(Bucket=bucket)
print(all(round_trip(key, key.encode()) for key in ["a b", "a+b", "a%2Fb", "\u00fc/\u65e5", "a?b#c", "a;b=c&d"]))
print(round_trip("large", large[:15 << 20]) and round_trip("larger", large))
s3.upload_fileobj(io.BytesIO(large), bucket, "parts")
print(get("parts") == large)
print(get("parts", Range="bytes=8388600-8388700") == large[8388600:8388701])
if not url.startswith("https:"):
    sys.exit()  # The last case tests the gateway, and the recorder of the cache check is in its place.
try:
    s3.put_object(Bucket="absent", Key="large", Body=large[:5 << 20])
    print("accepted")
except ClientError as error:
    print(error.response["Error"]["Code"] == "NoSuchBucket" or error)
