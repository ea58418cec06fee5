namespace Coordination.Examples.Tests;

public sealed class FencedLockTests
{
    [Theory]
    [InlineData(ServerKind.Etcd)]
    [InlineData(ServerKind.Coordinator)]
    public Task The_file_rejects_a_holder_that_was_paused_too_long(ServerKind kind) => ExampleProgram.ExpectTwice(
        "FencedLock",
        kind,
        """
        Ann acquired the lock with token N; IsLost is False.
        Ann is paused before she writes.
        Ben waits until Ann's lease expires.
        Ben acquired the lock with token N.
          Ben writes with token N: accepted
        Ann continues.
          Ann writes with token N: rejected, because the file has a greater one
          Ben writes with token N: accepted
        The file contains: Ben was here.
        """);
}
