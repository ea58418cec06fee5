namespace Coordination.Examples.Tests;

[Trait("Tier", "Long")]
public sealed class WorkQueueTests
{
    [Theory]
    [InlineData(ServerKind.Etcd)]
    [InlineData(ServerKind.Coordinator)]
    public Task The_message_of_a_worker_that_crashed_is_delivered_again(ServerKind kind) => ExampleProgram.ExpectTwice(
        "WorkQueue",
        kind,
        """
        Message 1 is sunrise.
        Message 2 is noon.
        Message 3 is sunset.
          worker 1: sunrise, delivery 1: crashes
        Worker 1 has crashed. Its message is delivered again when its lease expires.
          worker 2: noon, delivery 1: done
          worker 2: sunset, delivery 1: done
          worker 2: sunrise, delivery 2: done
        The queue is empty.
        """);
}
