/**
 * Measured failover times of etcd 3.4.23, in milliseconds from killing the leader until the next one is elected.
 *
 * Five servers ran as separate processes over the loopback interface with default settings: a heartbeat interval of 100
 * ms, an election timeout of 1000 ms, and CheckQuorum, which is always on. The leader was killed with SIGKILL and
 * restarted before the next trial. The times of the candidacies and the election come from the servers' logs.
 */

/** Failovers without PreVote (the default in 3.4) in which the first term elected a leader. */
export const inFirstTerm: readonly number[] = [
  863, 870, 872, 887, 890, 897, 917, 917, 922, 925, 929, 931, 931, 932, 934, 937, 938, 941, 941, 944, 950,
  952, 953, 958, 960, 963, 969, 976, 976, 977, 982, 984, 986, 989, 994, 995, 999, 1000, 1001, 1002, 1003,
  1010, 1010, 1010, 1011, 1012, 1013, 1015, 1024, 1028, 1031, 1032, 1033, 1036, 1043, 1048, 1056, 1059, 1063,
  1067, 1069, 1070, 1074, 1074, 1077, 1081, 1082, 1117, 1119, 1121, 1123, 1127, 1132, 1137, 1151, 1154, 1160,
  1162, 1162, 1171, 1176, 1178, 1179, 1184, 1185, 1186, 1188, 1211, 1241, 1246, 1248, 1248, 1262, 1263, 1277,
  1282, 1289, 1314, 1322, 1355, 1379, 1485, 1499, 1519, 1526, 1553,
];

/** Failovers without PreVote in which only the second term elected a leader. */
export const inSecondTerm: readonly number[] = [
  1826, 1869, 1882, 1924, 1973, 2002, 2009, 2040, 2052, 2114, 2139, 2158, 2221, 2299,
];

/** Failovers with `--pre-vote` (the default since 3.5). All elected a leader in the first term. */
export const withPreVote: readonly number[] = [
  855, 882, 910, 910, 912, 918, 924, 927, 931, 933, 936, 946, 950, 956, 964, 965, 969, 975, 983, 988, 1009,
  1012, 1014, 1024, 1024, 1033, 1045, 1051, 1061, 1063, 1081, 1084, 1084, 1095, 1104, 1104, 1112, 1114, 1119,
  1124, 1129, 1132, 1134, 1167, 1169, 1205, 1205, 1211, 1212, 1217, 1227, 1230, 1238, 1251, 1271, 1273, 1296,
  1351, 1396, 1505,
];
