namespace Coordination.Examples.Tests;

[Trait("Tier", "Long")]
public sealed class WorkQueueTests
{
    private const string Noon = "  worker 2: noon, delivery 1: done";
    private const string Sunset = "  worker 2: sunset, delivery 1: done";
    private const string Sunrise = "  worker 2: sunrise, delivery 2: done";

    [Theory]
    [InlineData(ServerKind.Etcd)]
    [InlineData(ServerKind.Coordinator)]
    public async Task The_message_of_a_worker_that_crashed_is_delivered_again(ServerKind kind)
    {
        // The lease of worker 1 can expire before any delivery to worker 2.
        string[] outputs = [Output(Noon, Sunset, Sunrise), Output(Noon, Sunrise, Sunset), Output(Sunrise, Noon, Sunset)];

        Assert.All(await ExampleProgram.RunThroughRestart("WorkQueue", kind), printed => Assert.True(outputs.Contains(printed), printed));
    }

    private static string Output(params string[] deliveries) => $"""
        Message 1 is sunrise.
        Message 2 is noon.
        Message 3 is sunset.
          worker 1: sunrise, delivery 1: crashes
        Worker 1 has crashed. Its message is delivered again when its lease expires.
        {string.Join('\n', deliveries)}
        The queue is empty.
        """;
}
