"""Writes the databases of this folder, whose contents are made up. Needs `pip install mmdb_writer==0.2.7`."""
from pathlib import Path

from mmdb_writer import MMDBWriter
from netaddr import IPSet


def write(name, version, records):
    writer = MMDBWriter(ip_version=version, ipv4_compatible=version == 6, database_type=name)
    for network, record in records.items():
        writer.insert_network(IPSet([network]), record)
    writer.to_db_file(str(Path(__file__).with_name(f"{name}.mmdb")))


def city(country, name):
    return {"country": {"iso_code": country}, "city": {"names": {"en": name}}, "subdivisions": [{"iso_code": "R1"}]}


write("city", 6, {"192.0.2.0/25": city("DE", "Köln"), "192.0.2.128/25": city("FR", "Lyon"), "2001:db8::/32": city("DE", "Bonn")})
write("asn", 6, {"192.0.2.0/26": {"autonomous_system_number": 64500}, "198.51.100.0/24": {"autonomous_system_number": 64501}})
# 32.1.13.184 has the same first bits as 2001:db8::.
write("flat-ipv4", 4, {"192.0.2.0/24": {"country_code": "FR", "asn": "AS64501"}, "32.1.13.184/32": {"country_code": "DE"}})
write("combined", 6, {"192.0.2.0/24": {**city("NL", "Delft"), "traits": {"autonomous_system_number": 64502}}})
write("loopback", 4, {
    "127.0.0.2/32": {"country": {"iso_code": "DE"}, "autonomous_system_number": 64500},
    "127.0.0.4/32": {"country": {"iso_code": "FR"}, "autonomous_system_number": 64501},
})
