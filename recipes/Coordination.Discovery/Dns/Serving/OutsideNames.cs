using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;

namespace Coordination.Discovery;

/// <summary>Resolves the host names of instances, and forwards queries for other domains. It has no cache. Thread-safe.</summary>
/// <param name="options">The settings.</param>
/// <param name="resolve">The blocking lookup of a host name; null for the system's.</param>
internal sealed class OutsideNames(DnsOptions options, Func<string, IPAddress[]>? resolve = null)
{
    /// <summary>The limit of pending queries, which each hold a socket. Queries above it get SERVFAIL.</summary>
    public const int PendingMax = 256;

    private const int FlagsOffset = 2;
    private const int CodeOffset = 3;
    private const byte IsResponse = 0x80;
    private const byte WantsRecursion = 0x01;
    private const byte CodeMask = 0x0F;

    private static readonly TimeSpan AttemptMax = TimeSpan.FromSeconds(2);

    private readonly BlockingLookup<IPAddress[]> _hosts = new(resolve ?? Dns.GetHostAddresses);
    private int _pending;

    public bool IsNeeded(DnsRecordType type, DnsReply reply) =>
        (reply.Alias is not null && type is DnsRecordType.Address or DnsRecordType.AddressV6)
        || (reply.Code == DnsResponseCode.Refused && options.Forward.Count > 0);

    /// <summary>Completes a reply, or returns the message of a resolver that replaces it.</summary>
    public async Task<byte[]?> CompleteAsync(byte[] message, DnsReply reply, IPAddress client, bool isTcp)
    {
        var isAllowed = IPAddress.IsLoopback(client) || options.ForwardClients.Any(network => network.Contains(client));
        if (reply.Alias is null && (!isAllowed || (message[FlagsOffset] & WantsRecursion) == 0))
        {
            return null;
        }

        DnsQueryReader.TryRead(message, out var query);
        var (type, question) = (query.Type, query.Question.ToArray());
        try
        {
            if (Interlocked.Increment(ref _pending) > PendingMax)
            {
                reply.Code = DnsResponseCode.ServerFailure;
                return null;
            }

            if (reply.Alias is { } alias)
            {
                await AddAddressesAsync(reply, type, alias).ConfigureAwait(false);
                return null;
            }

            var response = await ForwardAsync(message, question, isTcp).ConfigureAwait(false);
            reply.Code = response is null ? DnsResponseCode.ServerFailure : DnsResponseCode.NoError;
            reply.IsCut = reply.IsOwn = response?.Length > reply.ClientSizeMax;
            return reply.IsCut ? null : response;
        }
        finally
        {
            Interlocked.Decrement(ref _pending);
        }
    }

    private async Task AddAddressesAsync(DnsReply reply, DnsRecordType type, byte[] alias)
    {
        var host = new DnsLabels(alias, new byte[DnsLabels.CountMax]).ToText();
        var family = type == DnsRecordType.Address ? AddressFamily.InterNetwork : AddressFamily.InterNetworkV6;
        using var limit = new CancellationTokenSource(AttemptMax);
        try
        {
            var addresses = await _hosts.FindAsync(host, limit.Token).ConfigureAwait(false);
            reply.FollowAlias();
            foreach (var address in addresses.Where(address => address.AddressFamily == family).Distinct())
            {
                reply.TryAdd(DnsSection.Answer, reply.Name, type, reply.TimeToLive, address.GetAddressBytes());
            }
        }
        catch (Exception failure) when (failure is SocketException or OperationCanceledException or ArgumentException)
        {
            // Return the CNAME without addresses. The client's resolver may still resolve it.
        }
    }

    /// <summary>Tries the resolvers in order, and returns the first NOERROR or NXDOMAIN response; null if all fail.</summary>
    private async Task<byte[]?> ForwardAsync(byte[] message, byte[] question, bool isTcp)
    {
        // Use a random id, because a predictable one allows spoofed responses.
        byte[] query = [.. RandomNumberGenerator.GetBytes(sizeof(ushort)), .. message.AsSpan(sizeof(ushort))];
        foreach (var resolver in options.Forward)
        {
            using var limit = new CancellationTokenSource(AttemptMax);
            try
            {
                var response = await (isTcp
                    ? DnsExchange.ByTcpAsync(resolver, query, limit.Token)
                    : DnsExchange.ByUdpAsync(resolver, query, limit.Token)).ConfigureAwait(false);
                if (Answers(response, question))
                {
                    message.AsSpan(0, sizeof(ushort)).CopyTo(response);
                    return response;
                }
            }
            catch (Exception failure) when (failure is SocketException or IOException or OperationCanceledException)
            {
                // Try the next resolver.
            }
        }

        return null;
    }

    private static bool Answers(ReadOnlySpan<byte> response, byte[] question) =>
        response.Length >= DnsQuery.HeaderSize + question.Length && (response[FlagsOffset] & IsResponse) != 0
        && (DnsResponseCode)(response[CodeOffset] & CodeMask) is DnsResponseCode.NoError or DnsResponseCode.NxDomain
        && DnsName.AreSame(response.Slice(DnsQuery.HeaderSize, question.Length), question);
}
