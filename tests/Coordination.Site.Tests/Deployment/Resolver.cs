using System.Net;
using System.Net.Sockets;

namespace Coordination.Site.Tests.Deployment;

/// <summary>The DNS server of the site's machines. It resolves every name to 127.0.0.1, and can fall silent.</summary>
internal sealed class Resolver : IAsyncDisposable
{
    private const int HeaderBytes = 12;

    /// <summary>An A record for the name in the question, with a time to live of 0.</summary>
    private static readonly byte[] Record = [0xc0, HeaderBytes, 0, 1, 0, 1, 0, 0, 0, 0, 0, 4, 127, 0, 0, 1];

    private readonly UdpClient _socket;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _serving;
    private volatile bool _isSilent;
    private int _unanswered;

    public Resolver(DirectoryInfo folder)
    {
        // resolv.conf cannot name a port, so a reserved port number makes the address unique instead.
        var number = ReservedPorts.Next();
        var address = new IPAddress([127, 53, (byte)(number >> 8), (byte)number]);
        _socket = new UdpClient(new IPEndPoint(address, 53));
        var settings = Path.Combine(folder.FullName, "resolv.conf");
        File.WriteAllText(settings, $"nameserver {address}\n");
        Runner = ["unshare", "--mount", "--propagation=slave", "sh", "-c", "mount --bind \"$0\" /etc/resolv.conf && exec \"$@\"", settings];
        _serving = Serve();
    }

    /// <summary>Gets a command that runs a program with this resolver.</summary>
    public IReadOnlyList<string> Runner { get; }

    public bool IsSilent { get => _isSilent; set => _isSilent = value; }

    /// <summary>Gets the number of queries that were dropped.</summary>
    public int Unanswered => Volatile.Read(ref _unanswered);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _socket.Dispose();
        _stop.Dispose();
    }

    private async Task Serve()
    {
        while (true)
        {
            var query = await _socket.ReceiveAsync(_stop.Token);
            if (_isSilent)
            {
                Interlocked.Increment(ref _unanswered);
            }
            else
            {
                await _socket.SendAsync(Answer(query.Buffer), query.RemoteEndPoint, _stop.Token);
            }
        }
    }

    private static byte[] Answer(byte[] query)
    {
        // The name ends with a zero. Its type and class follow, with two bytes each.
        var end = Array.IndexOf(query, (byte)0, HeaderBytes) + 5;
        var wantsAddress = query[end - 3] == 1;
        return
        [
            query[0], query[1], 0x81, 0x80, 0, 1, 0, (byte)(wantsAddress ? 1 : 0), 0, 0, 0, 0, .. query[HeaderBytes..end],
            .. wantsAddress ? Record : [],
        ];
    }
}
