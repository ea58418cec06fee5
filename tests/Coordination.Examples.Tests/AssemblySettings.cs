// Examples mostly wait for leases to expire.
[assembly: Xunit.v3.Parallelization(MaxThreads = 4)]
