using System.Net.Sockets;
using Coordination.Tokens;
using Microsoft.IdentityModel.Tokens;

namespace Coordination.Server.Kubernetes;

/// <summary>
/// Downloads the keys that sign service account tokens from the API server. It keeps a copy in the data directory, because the API server
/// can be down when this member starts, or can depend on it. One call at a time.
/// </summary>
internal sealed class ClusterKeys(NodeOptions options)
{
    /// <summary>Shorter than a sign-in's wait, so the first sign-in can fall back to the saved keys.</summary>
    private static readonly TimeSpan FirstDownloadMax = IssuerKeys.WaitMax * 0.75;

    private readonly ApiServer _api = new(options);
    private readonly string _copy = Path.Combine(options.DataDirectory, "kubernetes-keys.json");
    private bool _hasStarted;

    /// <summary>Returns the keys. Throws if they cannot be loaded.</summary>
    public async Task<IReadOnlyList<SecurityKey>> LoadAsync(CancellationToken cancellationToken)
    {
        var mayUseCopy = !_hasStarted && options.TimeProvider.GetUtcNow() - File.GetLastWriteTimeUtc(_copy) < IssuerKeys.AgeMax;
        _hasStarted = true;
        var url = _api.UrlOf("/openid/v1/jwks");
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(mayUseCopy ? FirstDownloadMax : Timeout.InfiniteTimeSpan);
        try
        {
            var json = await _api.SendAsync(HttpMethod.Get, url, content: null, limit.Token);
            var keys = IssuerKeys.Parse(json, url);
            Save(json);
            return keys;
        }
        catch (Exception failure) when (
            mayUseCopy && failure is HttpRequestException or IOException or SocketException or OperationCanceledException)
        {
            return IssuerKeys.Parse(await File.ReadAllTextAsync(_copy, cancellationToken), url);
        }
    }

    private void Save(string json)
    {
        try
        {
            File.WriteAllText($"{_copy}.tmp", json);
            File.Move($"{_copy}.tmp", _copy, overwrite: true);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // A full disk must not stop sign-ins. The next download tries again.
        }
    }
}
