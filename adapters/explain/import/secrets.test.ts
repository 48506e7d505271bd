import { expect, test } from "vitest";
import { redacted } from "./redact.js";
import { withoutSecrets } from "./secrets.js";
import { greeted, greetings } from "./testing/forms.js";

/** The secret stands between « and ». */
const LINES = String.raw`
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

test.each(LINES)("only the secrets are masked in %s", (line) => {
  const masked = line.replace(/«.*?»/g, "[secret]");
  expect(withoutSecrets(line.replace(/[«»]/g, ""))).toBe(masked);
  expect(withoutSecrets(masked)).toBe(masked);
});

test.each([
  [
    "INSERT INTO t VALUES ('Ann O''Neil', '', 'a!', 'Ann O''Neil')",
    "INSERT INTO t VALUES ('literal-1', '', 'literal-2', 'literal-1')",
  ],
  [
    "INSERT INTO t VALUES (' a', ', b', $$c$$, 'cut",
    "INSERT INTO t VALUES ('literal-1', 'literal-2', $$literal-3$$, 'literal-4",
  ],
  ['UPDATE t SET card = "4111" WHERE id = 7', 'UPDATE t SET card = "literal-1" WHERE id = 7'],
  ["Key (card)=(4111) already exists.", "Key (card)=(literal-1) already exists."],
  ...[
    `can't start, and won't: role "shop" exists`,
    "'a.service' failed with result 'exit-code'",
  ].map((text) => [text, text]),
])("redaction replaces the literals of %s", (text, expected) => {
  const imported = redacted(greeted({ "a.log": `Mar 04 05:06:07 db app: hello ${text}` }));
  expect(greetings(imported)).toMatchObject([{ message: `hello ${expected}` }]);
});
