/* The unit tests print nothing unless a check fails. */
#ifndef CHECK_H
#define CHECK_H

#include "../../scheduler/base/base.h"

#define CHECK(condition) ((condition) ? (void)0 : fail("%s:%d: %s: expected %s", __FILE__, __LINE__, __func__, #condition))

#endif
