using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Coordination.Partitioning.Members;
using Coordination.Replication.Directories;
using Coordination.Server.Elastic;
using Coordination.Server.Incarnations;
using Coordination.Server.Tls;
using Coordination.Transport.Links;

using ClusterMember = Coordination.Partitioning.Members.ClusterMember;

namespace Coordination.Server.Cluster;

/// <summary>Asks members for the list of members, at their peer URLs (<see cref="MemberEndpoints"/>). Thread-safe.</summary>
internal sealed class MemberListReader(OutgoingTls? tls)
{
    private static readonly TimeSpan FirstTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LastTimeout = TimeSpan.FromSeconds(8);

    /// <summary>The time for the cluster to change its group.</summary>
    private static readonly TimeSpan WitnessTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Grows with each timeout, so that members on busy machines find each other, too.</summary>
    private TimeSpan _timeout = FirstTimeout;

    /// <summary>
    /// Returns a reader for checks that ask only once, and take silence as permission. The first call of a new process can take seconds.
    /// </summary>
    public MemberListReader WithLongestTimeout() => new(tls) { _timeout = LastTimeout };

    /// <summary>Tries the URLs of one member until it responds.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task<MemberList> ReadAnyAsync(IReadOnlyList<string> urls, CancellationToken cancellationToken, MemberClaim? claim = null)
    {
        var response = new MemberList(0, [], "it has no peer URL");
        for (var i = 0; i < urls.Count && response is { Problem: not null, Report: null }; i++)
        {
            response = await ReadAsync(urls[i], cancellationToken, claim);
        }

        return response;
    }

    /// <summary>Asks one member. Every problem is part of the answer.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public Task<MemberList> ReadAsync(string url, CancellationToken cancellationToken, MemberClaim? claim = null) =>
        ReadAsync(url, MemberEndpoints.Path, claim, cancellationToken);

    /// <summary>Asks one member for a list that its leader has confirmed. Without a leader, or in 0.3.0, it sends its own list.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public Task<MemberList> ReadConfirmedAsync(string url, CancellationToken cancellationToken) =>
        ReadAsync(url, $"{MemberEndpoints.Path}?{MemberEndpoints.ConfirmParameter}", claim: null, cancellationToken);

    /// <summary>
    /// Asks a member to make a new member a witness. Returns null when that is done, or a problem that can end without a change of the
    /// configuration.
    /// </summary>
    /// <exception cref="NodeStartException">The cluster refuses it.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task<string?> RequestWitnessAsync(string url, StoredIdentity witness, CancellationToken cancellationToken)
    {
        try
        {
            using var handler = new SocketsHttpHandler { UseProxy = false, ConnectTimeout = LastTimeout };
            using var http = new HttpClient(handler) { Timeout = WitnessTimeout };
            var address = UnixSocketUrl.Prepare(handler, new Uri(url), tls is null ? null : tls.SecureAsync);
            var target = new Uri(address, MemberEndpoints.WitnessPathOf(witness.MemberId));
            using var request = new HttpRequestMessage(HttpMethod.Put, target);
            request.Headers.Add(MemberEndpoints.ClusterHeader, MemberEndpoints.DescribeCluster(witness.ClusterId));
            using var answer = await http.SendAsync(request, cancellationToken);
            if (answer.IsSuccessStatusCode)
            {
                return null;
            }

            var reason = await answer.Content.ReadAsStringAsync(cancellationToken);
            return answer.StatusCode switch
            {
                HttpStatusCode.Conflict => throw new NodeStartException($"The cluster refuses this witness: {reason.TrimEnd('.')}."),
                HttpStatusCode.NotFound or HttpStatusCode.MethodNotAllowed => throw new NodeStartException(
                    $"The member at {url} runs a release without witnesses. Upgrade it first."),
                _ => $"{url}: {reason}",
            };
        }
        catch (Exception failure) when (
            failure is HttpRequestException or IOException or SocketException
            || (failure is TaskCanceledException && !cancellationToken.IsCancellationRequested))
        {
            return $"{url} does not answer ({failure.GetBaseException().Message.TrimEnd('.')})";
        }
    }

    private async Task<MemberList> ReadAsync(string url, string path, MemberClaim? claim, CancellationToken cancellationToken)
    {
        var timeout = _timeout;
        try
        {
            using var handler = new SocketsHttpHandler { UseProxy = false, ConnectTimeout = timeout };
            using var http = new HttpClient(handler) { Timeout = timeout };
            if (claim is not null)
            {
                http.DefaultRequestHeaders.Add(MemberClaim.Header, claim.ToString());
            }

            var list = new Uri(UnixSocketUrl.Prepare(handler, new Uri(url), tls is null ? null : tls.SecureAsync), path);
            using var answer = await http.GetAsync(list, cancellationToken);
            var report = answer.Headers.TryGetValues(IncarnationReport.Header, out var texts)
                ? IncarnationReport.Parse(texts.First())
                : null;
            var responder = answer.Headers.TryGetValues(MemberLocation.Header, out var own)
                ? MemberLocation.Parse(Uri.UnescapeDataString(own.First()))
                : null;
            if (!answer.IsSuccessStatusCode
                || !answer.Headers.TryGetValues(MemberEndpoints.ClusterHeader, out var ids)
                || !ulong.TryParse(ids.First(), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var cluster))
            {
                return new MemberList(0, [], $"what answers at {url} is not a member of a cluster, or has not started yet")
                {
                    Report = report,
                    Responder = responder,
                };
            }

            using var json = JsonDocument.Parse(await answer.Content.ReadAsByteArrayAsync(cancellationToken));
            return new MemberList(cluster, [.. json.RootElement.EnumerateArray().Select(Read)])
            {
                Report = report,
                Responder = responder,
                IsConfirmed = answer.Headers.Contains(MemberEndpoints.ConfirmedHeader),
                Vote = answer.Headers.TryGetValues(BootstrapVote.Header, out var votes) ? BootstrapVote.Parse(votes.First()) : null,
                Participants =
                [
                    .. json.RootElement.EnumerateArray().Where(static member => IsSet(member, MemberEndpoints.ParticipationField))
                        .Select(static member => member.GetProperty("id").GetUInt64()),
                ],
            };
        }
        catch (Exception failure) when (
            failure is HttpRequestException or IOException or SocketException or JsonException or InvalidOperationException
                or KeyNotFoundException
            || (failure is TaskCanceledException && !cancellationToken.IsCancellationRequested))
        {
            // The member has not started yet, or another server has its URL.
            if (failure is TaskCanceledException && timeout < LastTimeout)
            {
                _timeout = timeout * 2;
            }

            var reason = failure is HttpRequestException ? failure.GetBaseException().Message : failure.Message;
            return new MemberList(0, [], $"{url} does not answer ({reason.TrimEnd('.')})");
        }
    }

    private static ClusterMember Read(JsonElement member) => new(
        member.GetProperty("id").GetUInt64(), member.GetProperty("name").GetString() ?? string.Empty, Texts(member, "peerURLs"),
        Texts(member, "clientURLs"), IsSet(member, "isLearner"))
    {
        IsWitness = IsSet(member, "isWitness"),
    };

    private static bool IsSet(JsonElement member, string name) => member.TryGetProperty(name, out var flag) && flag.GetBoolean();

    private static string[] Texts(JsonElement member, string name) =>
        [.. member.GetProperty(name).EnumerateArray().Select(static url => url.GetString() ?? string.Empty)];
}
