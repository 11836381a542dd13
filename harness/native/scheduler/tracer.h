/* The files in ../tracing find the threads and processes of this program here. */
#include "scheduler.h"
