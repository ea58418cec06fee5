using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;

namespace Coordination.Programs;

/// <summary>
/// Looks up SRV and PTR records with the rules of the system's resolver: names are completed by the search list, and the next
/// server is asked if one fails. Thread-safe.
/// </summary>
internal sealed class DnsLookup(DnsConfiguration configuration)
{
    private const int Attempts = 2;
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    /// <summary>Returns the records of a name.</summary>
    /// <exception cref="FormatException">There are none, or no server answered; the message is the end of a sentence.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task<IReadOnlyList<DnsRecord>> FindAsync(string name, DnsRecordType type, CancellationToken cancellationToken)
    {
        var problem = "no such host";
        foreach (var candidate in configuration.FindCandidates(name))
        {
            var response = await AskAllAsync(candidate, type, cancellationToken)
                ?? throw new FormatException($"no DNS server answers: {string.Join(", ", configuration.Servers)}");
            if (response.Records.Count > 0)
            {
                return response.Records;
            }

            problem = response.IsFinal ? problem : $"the DNS server reports error {response.Error}";
        }

        throw new FormatException(problem);
    }

    /// <summary>Returns the first usable response, or else an error of a server; null if no server answers.</summary>
    private async Task<DnsResponse?> AskAllAsync(string name, DnsRecordType type, CancellationToken cancellationToken)
    {
        DnsResponse? failed = null;
        var id = (ushort)RandomNumberGenerator.GetInt32(ushort.MaxValue + 1);
        var query = DnsQuery.Write(id, name, type);
        for (var i = 0; i < Attempts * configuration.Servers.Count; i++)
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            limit.CancelAfter(Timeout);
            try
            {
                var response = await AskAsync(configuration.Servers[i % configuration.Servers.Count], query, type, limit.Token);
                if (response.IsFinal)
                {
                    return response;
                }

                failed = response;
            }
            catch (Exception failure) when (
                failure is SocketException or IOException or FormatException
                || (failure is OperationCanceledException && !cancellationToken.IsCancellationRequested))
            {
                // The server does not answer, or not with a valid message. Ask the next one.
            }
        }

        return failed;
    }

    /// <summary>Sends the query over UDP, and retries over TCP if the response is truncated.</summary>
    private static async Task<DnsResponse> AskAsync(
        IPEndPoint server, byte[] query, DnsRecordType type, CancellationToken cancellationToken)
    {
        var response = DnsResponseReader.Read(await DnsExchange.ByUdpAsync(server, query, cancellationToken), type);
        return response.IsTruncated
            ? DnsResponseReader.Read(await DnsExchange.ByTcpAsync(server, query, cancellationToken), type)
            : response;
    }
}
