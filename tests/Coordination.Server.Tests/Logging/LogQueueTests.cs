using System.Collections.Concurrent;
using System.Text;
using Coordination.Server.Logging;

namespace Coordination.Server.Tests.Logging;

public sealed class LogQueueTests
{
    private readonly ConcurrentQueue<string> _written = new();

    [Fact]
    public void Lines_beyond_the_limit_are_dropped_and_counted_while_the_output_hangs()
    {
        const int Kept = 8;
        var stop = TestContext.Current.CancellationToken;
        using var reading = new ManualResetEventSlim();
        string[] lines = [.. Enumerable.Range(0, Kept + 3).Select(static i => $"{i}".PadRight(LogQueue.BytesMax / Kept))];
        using (var queue = Open(_ => reading.Wait(stop)))
        {
            Array.ForEach(lines, line => queue.Write(Encoding.UTF8.GetBytes(line)));
            reading.Set();
        }

        Assert.Equal([.. lines[..Kept], "dropped 3"], _written);
    }

    [Fact]
    public void A_write_that_throws_loses_only_its_line()
    {
        using (var queue = Open(static line => ArgumentOutOfRangeException.ThrowIfEqual(line, "first")))
        {
            queue.Write("first"u8.ToArray());
            queue.Write("second"u8.ToArray());
        }

        Assert.Equal(["second"], _written);
    }

    private LogQueue Open(Action<string> before) => new(
        bytes =>
        {
            var line = Encoding.UTF8.GetString(bytes);
            before(line);
            _written.Enqueue(line);
        },
        static dropped => Encoding.UTF8.GetBytes($"dropped {dropped}"));
}
