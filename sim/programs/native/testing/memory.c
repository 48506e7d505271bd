#include "show.h"
#include <semaphore.h>
#include <sys/shm.h>

static void *map(int fd, int protection) { return mmap(NULL, 8192, protection, MAP_SHARED, fd, 0); }

int main(void) {
  int fd = open("mapped", O_RDWR | O_CREAT, 0600), both = PROT_READ | PROT_WRITE;
  write(fd, "first", 5);
  char *late = map(fd, PROT_READ);
  SHOW(mprotect(late, 4096, both));
  late[0] = 'F';
  pwrite(fd, "T", 1, 4);
  TEXT(pread(fd, text, 99, 0));
  SHOW(late[4]);
  SHOW(msync(late, 5, MS_SYNC));
  SHOW(msync(late + 1, 5, MS_SYNC));
  SHOW(status_of(CHILD(_exit(late[4096]))));
  SHOW(ftruncate(fd, 2) ?: ftruncate(fd, 8192) ?: late[4] + late[4096]);
  SHOW(map(open("mapped", O_RDONLY), both));
  SHOW(mprotect(map(open("mapped", O_RDONLY), PROT_READ), 4096, both));
  *(char *)mmap(NULL, 4096, both, MAP_PRIVATE, fd, 0) = 'x';
  late[1] = 'I';
  SHOW(munmap(late, 8192) ?: msync(late, 5, MS_SYNC));
  TEXT(pread(fd, text, 9, 0));

  // The child has the semaphore at another address.
  int shared = memfd_create("shared", 0);
  ftruncate(shared, 8192);
  sem_t *semaphore = map(shared, both);
  sem_init(semaphore, 1, 0);
  pid_t poster = CHILD(usleep(1000); sem_post(map(shared, both)));
  SHOW(sem_wait(semaphore) ?: status_of(poster));

  int id = shmget(IPC_PRIVATE, 4096, 0600);
  pthread_mutex_t *mutex = shmat(id, NULL, 0);
  struct shmid_ds about;
  SHOW(shmctl(id, IPC_RMID, NULL) ?: shmctl(id, IPC_STAT, &about) ?: about.shm_nattch);
  pthread_mutexattr_t robust;
  pthread_mutexattr_init(&robust);
  pthread_mutexattr_setpshared(&robust, PTHREAD_PROCESS_SHARED);
  pthread_mutexattr_setrobust(&robust, PTHREAD_MUTEX_ROBUST);
  pthread_mutex_init(mutex, &robust);
  status_of(CHILD(pthread_mutex_lock(mutex)));
  SHOW(pthread_mutex_lock(mutex));
  pthread_mutexattr_setprotocol(&robust, PTHREAD_PRIO_INHERIT);
  SHOW(pthread_mutex_init(mutex + 1, &robust) ?: pthread_mutex_lock(mutex + 1));
  pid_t rival = CHILD(_exit(pthread_mutex_lock(mutex + 1)));
  usleep(1000);
  SHOW(pthread_mutex_unlock(mutex + 1) ?: status_of(rival));
  SHOW(pthread_mutex_lock(mutex + 1));
  SHOW(shmdt(mutex));

  // Only the pages in use count, and a mapping from before the growth stays valid.
  int huge = memfd_create("huge", 0);
  write(huge, "small", 5);
  char *early = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, huge, 0);
  *early = 'S';
  SHOW(ftruncate(huge, 2L << 40) ?: fstat(huge, &st) ?: st.st_size);
  early[1] = 'M';
  TEXT(pread(huge, text, 5, 0));
  SHOW(pwrite(huge, "far", 3, 8L << 30));
  TEXT(strlen(strcpy(text, mmap(NULL, 4096, PROT_READ, MAP_SHARED, huge, 8L << 30))));
  SHOW(ftruncate(huge, 2) ?: lseek(huge, 0, SEEK_END));
}
