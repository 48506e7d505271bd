/** Tells a database from an application. Most owners of a service do not own the code of its database. */

const EXECUTABLE =
  /(?:^|[/\s])(?:postgres|mysqld|mariadbd|mongod|(?:redis|valkey|nats|rabbitmq)-server|memcached|etcd|cockroach|minio)(?:\s|$)/;
const IMAGE =
  /^(?:[\w.:-]+\/)*(?:postgres(?:ql)?|postgis|pgvector|timescaledb|mysql|mariadb|mongo(?:db)?|redis|valkey|nats|rabbitmq|memcached|etcd|cockroach|minio)(?:[:@]\S*)?$/;
const NAME = /^(?:db|database|postgres|mysql|mongo|redis|cache)-?\d*$/;

/**
 * @param name - of a line of a Procfile, or of a service
 * @param command - the line's program with the script that it runs, or the service's image
 */
export const isDatabase = (name: string, command: string): boolean =>
  NAME.test(name) || EXECUTABLE.test(command) || IMAGE.test(command);
