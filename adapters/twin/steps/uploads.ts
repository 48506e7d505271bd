/** The folders of uploads on a host. Their names hold the boot id, because a power cut gives a script no time to remove them. */

const PREFIX = "orrery.upload.";

/** Begins the name of each folder of the running boot. */
export const UPLOAD = `${PREFIX}"$(cat "$R/proc/sys/kernel/random/boot_id")".`;

/** Where the payloads of extensions wait for the installation. */
export const EXTENSIONS = `"$R"/var/tmp/${UPLOAD}extensions`;

/** Runs `command` on each folder of an earlier boot. Anyone can write to /var/tmp, so links and other users' folders are skipped. */
const onOldUploads = (command: string) => `for old in "$R"/var/tmp/${PREFIX}*.*; do
  [ -d "$old" ] && [ ! -L "$old" ] && [ -O "$old" ] || continue
  case \${old##*/} in ${UPLOAD}*) ;; *) ${command} "$old";; esac
done 2>/dev/null`;

/** Needs no lock, because no script outlives its boot. */
export const REMOVE_OLD_UPLOADS = onOldUploads("rm -rf");

/** Prints the kibibytes that their removal will free. */
export const MEASURE_OLD_UPLOADS = `${onOldUploads("du -sk")} | awk '{ sum += $1 } END { print sum + 0 }'`;
