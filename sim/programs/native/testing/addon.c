// An addon of Node that writes a file by itself when it is loaded.
#include <stdio.h>

void *napi_register_module_v1(void *env, void *exports) {
  FILE *file = fopen("written-by-addon", "w");
  if (file) fclose(file);
  return exports;
}
