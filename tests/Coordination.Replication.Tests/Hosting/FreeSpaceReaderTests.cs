using Coordination.Replication.Hosting;

namespace Coordination.Replication.Tests.Hosting;

public sealed class FreeSpaceReaderTests
{
    [Fact]
    public void Each_call_gets_a_new_reading()
    {
        var free = 0L;
        using var reader = new FreeSpaceReader(() => ++free == 3 ? throw new IOException() : free, TimeSpan.FromMinutes(2));

        Assert.Equal((2, 2, 4), (reader.Read(), reader.Read(), reader.Read()));
    }

    [Fact]
    public async Task Callers_get_the_last_value_while_the_disk_hangs()
    {
        var timeout = TimeSpan.FromMilliseconds(10);
        var responds = new ManualResetEventSlim(initialState: true);
        var free = 1L;
        using var reader = new FreeSpaceReader(ReadFree, timeout);
        responds.Reset();
        free = 2;

        Assert.Equal((1, 1), (reader.Read(), reader.Read()));
        Assert.True(reader.Waited >= timeout);

        responds.Set();
        await Eventually.Holds(() => reader.Read() == 2 && reader.Waited == TimeSpan.Zero);

        long ReadFree()
        {
            responds.Wait(CancellationToken.None);
            return free;
        }
    }
}
