using System.Net.Http.Headers;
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
    private const int BytesMax = 1024 * 1024;

    /// <summary>Shorter than a sign-in's wait, so the first sign-in can fall back to the saved keys.</summary>
    private static readonly TimeSpan FirstDownloadMax = IssuerKeys.WaitMax * 0.75;

    private readonly Uri _url = new($"{options.KubernetesApi.TrimEnd('/')}/openid/v1/jwks");
    private readonly string _copy = Path.Combine(options.DataDirectory, "kubernetes-keys.json");
    private bool _hasStarted;

    /// <summary>Returns the keys. Throws if they cannot be loaded.</summary>
    public async Task<IReadOnlyList<SecurityKey>> LoadAsync(CancellationToken cancellationToken)
    {
        var mayUseCopy = !_hasStarted && options.TimeProvider.GetUtcNow() - File.GetLastWriteTimeUtc(_copy) < IssuerKeys.AgeMax;
        _hasStarted = true;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(mayUseCopy ? FirstDownloadMax : Timeout.InfiniteTimeSpan);
        try
        {
            var json = await DownloadAsync(limit.Token);
            var keys = IssuerKeys.Parse(json, _url);
            Save(json);
            return keys;
        }
        catch (Exception failure) when (
            mayUseCopy && failure is HttpRequestException or IOException or SocketException or OperationCanceledException)
        {
            return IssuerKeys.Parse(await File.ReadAllTextAsync(_copy, cancellationToken), _url);
        }
    }

    private async Task<string> DownloadAsync(CancellationToken cancellationToken)
    {
        // The kubelet replaces both files, so each download reads them.
        var folder = options.KubernetesAccountDirectory;
        var token = await File.ReadAllTextAsync(Path.Combine(folder, "token"), cancellationToken);
        using var handler = new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = false };
        if (_url.Scheme == Uri.UriSchemeHttps)
        {
            handler.SslOptions = ClientHandshake.CreateOptions(PemFiles.ReadAuthorities(Path.Combine(folder, "ca.crt")), own: null);
        }

        using var client = new HttpClient(handler) { MaxResponseContentBufferSize = BytesMax };
        client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token.Trim());
        return await client.GetStringAsync(_url, cancellationToken);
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
