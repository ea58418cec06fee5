using Coordination.Certificates;

namespace Coordination.Server.Tests.Tls;

public sealed class ReloadedFilesTests : IDisposable
{
    private readonly string _path = Path.GetTempFileName();

    public void Dispose() => File.Delete(_path);

    [Fact]
    public async Task A_handshake_gets_the_changed_file_while_another_one_is_still_reading_it()
    {
        var cancelled = TestContext.Current.CancellationToken;
        using SemaphoreSlim began = new(0), mayEnd = new(0);
        var files = new ReloadedFiles<string>("the CA", [_path], Read);
        await File.WriteAllTextAsync(_path, "new", cancelled);
        var first = Task.Run(files.Reload, cancelled);
        await began.WaitAsync(cancelled);
        string? used = null;
        var second = new Thread(() =>
        {
            files.Reload();
            used = files.Current;
        });

        second.Start();
        await Eventually.Holds(() => !second.IsAlive || second.ThreadState.HasFlag(ThreadState.WaitSleepJoin));
        mayEnd.Release();
        second.Join();

        Assert.Equal(("new", true, 1), (used, await first, files.Version));

        string Read()
        {
            var text = File.ReadAllText(_path);
            if (text.Length > 0)
            {
                began.Release();
                mayEnd.Wait(cancelled);
            }

            return text;
        }
    }
}
