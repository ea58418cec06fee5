using System.Security.Authentication;
using Coordination.Client;
using Coordination.Protocol.V1;
using Coordination.Tokens;
using Google.Protobuf;
using Grpc.Core;
using TrustClient = Coordination.Protocol.V1.Trust.TrustClient;

namespace Coordination.Server.Trust;

/// <summary>Presents a join token to the members that it names, until one of them adds this machine.</summary>
internal sealed partial class JoinClient(NodeOptions options, JoinToken token, ILogger<JoinClient> logger)
{
    /// <summary>Longer than <see cref="JoinPlan.AbandonedAfter"/>, so that a join outlasts an abandoned one.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan CallMax = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    private readonly TimeProvider _time = options.TimeProvider;

    private string Source => options.Trust?.Pod is { } pod ? $" (The token is the key join-token of the secret {pod.Secret}.)" : "";

    /// <summary>Returns the response of the member that has added this machine.</summary>
    /// <param name="proof">The bytes with which this machine answers on its peer URLs.</param>
    /// <param name="cancellationToken">Cancels the attempts.</param>
    /// <exception cref="NodeStartException">The cluster refuses this machine, or does not add it in time.</exception>
    public async Task<JoinResponse> JoinAsync(byte[] proof, CancellationToken cancellationToken)
    {
        string[] urls = [.. token.ClientUrls.Except(options.AdvertiseClientUrls.Select(static url => url.OriginalString))];
        if (urls.Length == 0)
        {
            throw new NodeStartException(
                "The token names only this machine's address. Check --address, or get a new token from the other members: "
                + "coordctl token create");
        }

        var began = _time.GetTimestamp();
        HashSet<string> logged = [];
        while (true)
        {
            List<RpcException> failures = [];
            foreach (var url in urls)
            {
                try
                {
                    return await CallAsync(url, proof, cancellationToken);
                }
                catch (RpcException failure)
                {
                    cancellationToken.ThrowIfCancellationRequested();
                    failures.Add(IsFinal(failure.StatusCode)
                        ? throw new NodeStartException(
                            $"The cluster at {url} refuses this member: {failure.Status.Detail}{Source}", failure)
                        : failure);
                }
            }

            var reasons = string.Join("; ", urls.Zip(failures, static (url, failure) => $"{url}: {CallFailure.ReasonOf(failure)}"));
            CheckPatience(failures, reasons, began);
            if (logged.Add(reasons))
            {
                LogWaiting(reasons);
            }

            await Task.Delay(Backoff.Spread(Pause), _time, cancellationToken);
        }
    }

    /// <summary>DNS learns the address of a new pod late, so the members can reach it at a later attempt.</summary>
    private bool IsFinal(StatusCode code) => code is StatusCode.Unauthenticated or StatusCode.AlreadyExists
        || (code == StatusCode.InvalidArgument && options.Trust?.Pod is null);

    private async Task<JoinResponse> CallAsync(string url, byte[] proof, CancellationToken cancellationToken)
    {
        using var member = new Client.Endpoint(
            new Uri(url), new CoordinationClientOptions { Tls = EndpointAuthority.CreateTls(token.Root) });
        var request = new JoinRequest
        {
            Id = token.Id,
            Secret = ByteString.CopyFrom(token.Secret),
            Name = options.Name,
            PeerUrls = { options.InitialAdvertisePeerUrls.Select(static peer => peer.OriginalString) },
            Proof = ByteString.CopyFrom(proof),
            Time = _time.GetUtcNow().ToUnixTimeSeconds(),
        };
        return await new TrustClient(member.Calls).JoinAsync(request, headers: null, DateTime.UtcNow + CallMax, cancellationToken);
    }

    private void CheckPatience(List<RpcException> failures, string reasons, long began)
    {
        if (failures.TrueForAll(static failure => failure.Status.DebugException?.GetBaseException() is AuthenticationException))
        {
            throw new NodeStartException(
                $"No member has a certificate that fits the token ({reasons}). This machine's clock shows {_time.GetUtcNow():u}. Correct "
                + "the clock if it is wrong. Otherwise the token is for another cluster.");
        }

        if (_time.GetElapsedTime(began) > Patience)
        {
            throw new NodeStartException(
                $"The cluster has not added this member ({reasons}). Check with 'coordctl doctor' that all members run, remove those that "
                + "are lost, and start this one again. "
                + (options.Trust?.Pod is { } pod
                    ? $"If all volumes are lost, delete the secret {pod.Secret}, and install again."
                    : "If the token names only lost members, create a new one with 'coordctl token create'."));
        }
    }

    [LoggerMessage(8701, LogLevel.Information, "waiting to join the cluster: {Reasons}")]
    private partial void LogWaiting(string reasons);
}
