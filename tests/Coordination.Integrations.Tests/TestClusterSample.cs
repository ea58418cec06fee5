using Coordination.Testing;

namespace Coordination.Integrations.Tests;

/// <summary>The sample of <c>docs/guides/testing-applications.md</c>, between the marks.</summary>
internal static class TestClusterSample
{
    public static async Task LoseLock()
    {
        // sample
        await using var cluster = await TestCluster.StartAsync();
        var mutex = new DistributedMutex(cluster.Client.Root, "locks/report");
        await using var handle = await mutex.AcquireAsync();

        await cluster.ExpireHolderAsync("locks/report");          // as if the process had been paused for too long

        await Assert.ThrowsAsync<LockLostException>(() => handle.PutAsync("report/state", "done"));

        // end
    }
}
