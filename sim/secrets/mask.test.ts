import { inspect } from "node:util";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { withoutSecrets } from "./mask.js";

/** In all tables, a secret stands between « and ». */
function expectMasked(text: string): void {
  const masked = text.replace(/«.*?»/gs, "[secret]");
  expect(withoutSecrets(text.replace(/[«»]/g, ""))).toBe(masked);
  expect(withoutSecrets(masked)).toBe(masked);
}

const PLACES = String.raw`
authorized user, token is «s3cr3t.17»
{"password":"«s3cr3t»"}
--token «s3cr3t»
https://bob:«s3cr3t»@example.com
postgres://bob:«s3@cr3t»@db/shop
https://«0123456789abcdef0123456789»@git.example.com/a.git
bob:«s3cr3t»@tcp(db:3306)/shop
Authorization: Bearer «s3cr3ts3cr3t»
CREATE ROLE shop LOGIN PASSWORD '«it''s a s3cr3t»' VALID UNTIL 'infinity'
alter user shop with encrypted password E'«s3\'cr3t»';
ALTER ROLE shop PASSWORD $x$«s3cr3t»$x$;
EXECUTE 'ALTER ROLE shop PASSWORD ''«s3cr3t»''';
CREATE USER 'a'@'%' IDENTIFIED BY '«s3cr3t»';
ALTER USER a IDENTIFIED WITH caching_sha2_password BY '«s3cr3t»' REPLACE '«old»'
{"query":"CREATE USER a IDENTIFIED BY \"«s3cr3t»\""}
CREATE USER a IDENTIFIED BY «s3cr3t»;
SET PASSWORD FOR 'a'@'%' = PASSWORD('«s3cr3t»')
CREATE LOGIN a WITH PASSWORD = N'«s3cr3t»'
CREATE SUBSCRIPTION s CONNECTION 'host=db password=«s3cr3t»'
curl -u admin:«s3cr3t» https://example.com
/usr/bin/curl https://example.com/?a=1&b=2 -fsSu 'admin:«s3 cr3t»'
curl --user "admin:«s3cr3t»" example.com
mysqldump -u root -p«s3cr3t» shop
mysql -p'«s3 cr3t»' shop
redis-cli -h db -a «s3cr3t» ping
redis-server --requirepass "«s3cr3t»"
sshpass -p «s3cr3t» ssh -p 22 db
mongosh -u a -p «s3cr3t»
docker login -u a -p «s3cr3t» example.com
ldapsearch -D cn=a -w «s3cr3t»
smbclient //a/b -U a%«s3cr3t»
echo 'root:«s3cr3t»' | chpasswd
PGPASSWORD=«s3cr3t» MYSQL_PWD=«s3cr3t» REDISCLI_AUTH=«s3cr3t» DB_PASS='«s3cr3t»' backup
POST https://hooks.slack.com/services/«T0/B0/s3cr3t» failed
Failed password for root from 10.0.0.1 port 22
password authentication failed for user "shop"
null value in column "password" of relation "users"
Unknown column 'password' in 'field list'
ann : TTY=pts/0 ; PWD=/home/ann ; USER=root ; COMMAND=/usr/bin/mysql -u root -p shop
mysql -P3306 shop && mkdir -p/tmp/a
docker run -u 1000:1000 -p 80:80 curl
curl -s http://db:8008/health | sort -u a:b
sshpass -f /etc/key ssh -p 22 db
the disk is identified by its label
docker login --password-stdin example.com`
  .trim()
  .split("\n");

test.each(PLACES)("only the secrets are masked in %s", expectMasked);

/** As Node, Python, Go, Rust, Java, Ruby and PHP print them. ⏎ is a newline. */
const FIELDS = String.raw`
{ host: 'db', password: '«a b»', port: 5 }
Map(2) { 'apiToken' => '«abc»', 'zone' => 'a' }
[⏎  '--client_secret',⏎  '«abc»',⏎  '--zone'⏎]
{ passwords: [ '«a»', '«b»' ], zone: 'a' }
{ password: { value: '«abc»' } }
{"body":"{\"client_secret\":\"«a'b\\\"c»\",\"zone\":\"a\"}"}
{"msg":"{\n  \"password\": \"«a\\\\»\",\n  \"zone\": \"a\"\n}"}
{"password":"«a\", b»","zone":"a"}
{b'dbPassword': b'«a\'b»', b'zone': b'a'}
dict_items([('password', '«abc»'), ('zone', 'a')])
{'password': '«a »'⏎             '«b»',⏎ 'zone': 'a'}
run --client_secret '«a'"'"'b»' --zone a
run '--password=«a b»' --zone a
[db]⏎password = «a b»⏎zone = a
password: |⏎  «a b⏎  c»⏎zone: a
<db password="«abc»" zone="a" /><secret>«a b»</secret>
<entry key="db.password">«abc»</entry>
- name: DB_PASSWORD⏎  value: «abc»
{Host:db Password:«a b$&,;}c» Zone:a}
{Name:x DB:{Host:db Password:«abc»}} failed
map[Accept:[a] X-Api-Key:[«abc»] Zone:[a]]
http.Header{"X-Api-Key":[]string{"«abc»"}, "Zone":[]string{"a"}}
level=ERROR msg="cannot connect" apiToken=«a$&,b» zone=a
O { api_token: Some(W("«abc»")), zone: "a" }
    db_password: Some(⏎        "«abc»",⏎    ),
("db", Password("«abc»"), "a")
D[host=db, clientSecret=Optional[«a b»], zone=a]
[run, --password, «a b», start]
Config{password='«a'b»', zone='a'}
{Authorization=[Basic «abc»], Zone=[a]}
spring.datasource.password=«a b»
jdbc:sqlserver://db;user=shop;password=«a b»;databaseName=a
{:password=>"«abc»", :zone=>"a"}
#<C @password="«abc»", @zone="a">
    [secret] => «a b»⏎    [zone] => a
  ["password":"C":private]=>⏎  string(3) "«a"b»"
a:1:{s:8:"password";s:3:"«abc»";}
GET /a?access_token=«abc»&b HTTP/1.1
GET /a?next=b%3Fpassword%3D«abc»%26c%3D1
Cookie: «a=b; session=c»
Authorization: Token «abc», retrying
{"auth":"«dXNlcjpwYXNzMTIz»"}
DB_PASSWORD_PROD=«Zq7marked» start
cut here: {"password": "«abc»
postgres://a:«b/c#d»@db/shop`
  .trim()
  .split("\n");

test.each(FIELDS)("a secret is found by its name in %s", (text) =>
  expectMasked(text.replaceAll("⏎", "\n")),
);

const HEALTHY = `
token expired
secretName: web-tls
max_tokens=5 token_type=bearer next_page_token=abc123
password_file=/run/secrets/Db1 password_encryption=scram-sha-256 auth=basic
Access denied for user 'a'@'b' (using password: YES)
cannot read password: permission denied
failed to get token: Post "https://10.0.0.1:443/x": dial tcp
cannot refresh token: 401 Unauthorized
open /run/secrets/token: Operation2 failed
"Failed to sync" secret="kube-system/web-tls"
Secret:&SecretVolumeSource{SecretName:a,}
{ credentials: { "user": "a" }, password: null, token: '' }
msg="enter password:" user="ann"
--- PASS: TestLogin2 (0.00s)
pass=3 fail=0, fencing token=33
the option --password is required
pam_unix(passwd:chauthtok): password changed for root
missing variables ['DB_PASSWORD', 'DB_HOST']
INSERT INTO users ("password", "name") VALUES ($1, $2)
GetSecret("db") failed
SET cart:token:items_of_ann a
install python3-jwt:amd64
curl -H "Authorization: Bearer $TOKEN" --token "$(cat /etc/token)" docker://os:2@sha256:0123`
  .trim()
  .split("\n");

test.each(HEALTHY)("nothing is masked in %s", expectMasked);

test.each([
  ["Stripe", `sk_live_${"a1".repeat(12)}`],
  ["npm", `npm_${"a1".repeat(18)}`],
  ["Vault", `hvs.${"a1".repeat(48)}`],
  ["kubeadm", "abc123.0123456789abcdef"],
])("a token of %s is found by its shape", (_, token) => expectMasked(`got «${token}» back`));

test("a password of any signs is gone from what Node prints, at any depth of JSON", async () => {
  const signs = fc.string({ unit: fc.constantFrom(..."ab1 '\"`\\$&:=({"), maxLength: 8 });
  // A quote before a space or a bracket would be the end of a value whose printer escapes nothing.
  const passwords = signs.map((text) => `Zq7${text.replace(/(['"`\\])(?![a-z])/g, "$1a")}Xw9`);
  const printers = fc.constantFrom<(value: object) => string>(inspect, JSON.stringify);
  await fc.assert(
    fc.property(passwords, printers, fc.nat(2), (password, print, depth) => {
      let text = print({ password, zone: "west" });
      for (let i = 0; i < depth; i++) text = JSON.stringify({ message: text });
      expect(withoutSecrets(text)).not.toMatch(/Zq7|Xw9/);
      expect(withoutSecrets(text)).toContain("west");
    }),
  );
});
