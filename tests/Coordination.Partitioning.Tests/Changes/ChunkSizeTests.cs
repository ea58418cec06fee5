using Coordination.Partitioning.Changes;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Partitioning.Tests.Changes;

public sealed class ChunkSizeTests
{
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task Chunks_grow_on_a_fast_link_and_shrink_when_it_slows_down()
    {
        var size = new ChunkSize(_time);

        Assert.Equal([16, 32, 64, 64, 64, 64], await SendAsync(size, bytesPerSecond: 50_000));
        Assert.Equal([64, 128, 256, 512, 512, 512], await SendAsync(size, bytesPerSecond: 100_000_000));
        Assert.Equal([512, 256, 128, 64, 32, 16], await SendAsync(size, bytesPerSecond: 5_000));
        Assert.Equal(ChunkSize.BytesMin, size.Bytes);
    }

    [Fact]
    public async Task Chunks_grow_despite_a_slow_disk() =>
        Assert.Equal([16, 32, 64, 128, 256, 512], await SendAsync(new ChunkSize(_time), bytesPerSecond: 100_000_000, latencySeconds: 1));

    /// <summary>Returns the sizes of six chunks in KiB.</summary>
    private async Task<List<int>> SendAsync(ChunkSize size, double bytesPerSecond, double latencySeconds = 0)
    {
        List<int> sizes = [];
        while (sizes.Count < 6)
        {
            sizes.Add(await size.SendAsync(() =>
            {
                _time.Advance(TimeSpan.FromSeconds(latencySeconds + (size.Bytes / bytesPerSecond)));
                return ValueTask.FromResult(size.Bytes / 1024);
            }));
        }

        return sizes;
    }
}
