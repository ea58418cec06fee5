using System.Net;
using System.Net.Sockets;
using Coordination.Transport.Links;

namespace Coordination.Transport.Tests;

/// <summary>A connection between two members that a test can cut, stall and redirect. Its own address never changes.</summary>
internal sealed class Relay : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _gate = new();
    private readonly List<Socket> _sockets = [];
    private readonly List<Stream> _streams = [];
    private readonly List<Task> _work = [];
    private TaskCompletionSource _flows = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _bytesUntilCut = long.MaxValue;
    private volatile Uri? _target;

    public Relay(Uri? target = null)
    {
        _target = target;
        _flows.SetResult();
        _listener.Start();
        _work.Add(AcceptAsync());
    }

    public Uri Url => new($"http://127.0.0.1:{((IPEndPoint)_listener.LocalEndpoint).Port}");

    /// <summary>Redirects new connections. They are closed if the target is null.</summary>
    public void PlugInto(Uri? target) => _target = target;

    /// <summary>Closes all connections.</summary>
    public void Cut()
    {
        lock (_gate)
        {
            foreach (var socket in _sockets)
            {
                socket.Close();
            }

            _sockets.Clear();
        }
    }

    /// <summary>Closes all connections after a number of further bytes.</summary>
    public void CutAfter(long bytes) => Interlocked.Exchange(ref _bytesUntilCut, bytes);

    /// <summary>
    /// Loses the next bytes of the latest direct connection for a purpose, without closing it, as a faulty proxy or tunnel does.
    /// </summary>
    public void Lose(DirectPurpose purpose, bool fromCaller, long bytes)
    {
        lock (_gate)
        {
            _streams.Last(stream => stream.Purpose == purpose && stream.IsFromCaller == fromCaller).BytesToLose = bytes;
        }
    }

    /// <summary>Stalls what the caller sends on the direct connections for a purpose, until the task completes.</summary>
    public void Hold(DirectPurpose purpose, Task until)
    {
        lock (_gate)
        {
            _streams.FindAll(stream => stream.Purpose == purpose && stream.IsFromCaller).ForEach(stream => stream.Held = until);
        }
    }

    /// <summary>Stalls all connections without closing them.</summary>
    public void Freeze() => _flows = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Thaw() => _flows.TrySetResult();

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        _listener.Dispose();
        Thaw();
        Cut();
        Task[] work;
        lock (_gate)
        {
            work = [.. _work];
        }

        await Task.WhenAll(work).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    private async Task AcceptAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            var near = await _listener.AcceptSocketAsync(_stop.Token);
            if (_target is not { } target)
            {
                near.Close();
                continue;
            }

            lock (_gate)
            {
                _work.Add(ConnectAsync(near, target));
            }
        }
    }

    private async Task ConnectAsync(Socket near, Uri target)
    {
        await Task.Yield();
        var far = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        near.NoDelay = true;
        lock (_gate)
        {
            _sockets.Add(near);
            _sockets.Add(far);
        }

        try
        {
            await far.ConnectAsync(target.Host, target.Port, _stop.Token);
            var purpose = await PeekPurposeAsync(near);
            Stream sent = new(near, far, purpose, IsFromCaller: true);
            Stream answered = new(far, near, purpose, IsFromCaller: false);
            lock (_gate)
            {
                _streams.AddRange([sent, answered]);
            }

            await await Task.WhenAny(PumpAsync(sent), PumpAsync(answered));
        }
        catch (Exception cut) when (cut is SocketException or ObjectDisposedException or OperationCanceledException)
        {
            // Either end or the test closed the connection.
        }
        finally
        {
            near.Close();
            far.Close();
        }
    }

    /// <summary>Returns what a direct connection carries, or null for other connections.</summary>
    private async Task<DirectPurpose?> PeekPurposeAsync(Socket near)
    {
        var first = new byte[DirectGreeting.Bytes];
        var count = await near.ReceiveAsync(first, SocketFlags.Peek, _stop.Token);
        return count == first.Length && first[0] == 0xC0 ? (DirectPurpose)first[3] : null;
    }

    private async Task PumpAsync(Stream stream)
    {
        var buffer = new byte[16 * 1024];
        while (await stream.From.ReceiveAsync(buffer, SocketFlags.None, _stop.Token) is var count and > 0)
        {
            await _flows.Task;
            await stream.Held.WaitAsync(_stop.Token);
            if (Interlocked.Add(ref _bytesUntilCut, -count) < 0)
            {
                CutAfter(long.MaxValue);
                Cut();
                return;
            }

            var lost = (int)Math.Min(count, stream.BytesToLose);
            stream.BytesToLose -= lost;
            await stream.To.SendAsync(buffer.AsMemory(lost, count - lost), SocketFlags.None, _stop.Token);
        }
    }

    /// <summary>One direction of a connection.</summary>
    private sealed record Stream(Socket From, Socket To, DirectPurpose? Purpose, bool IsFromCaller)
    {
        public long BytesToLose { get; set; }

        public Task Held { get; set; } = Task.CompletedTask;
    }
}
