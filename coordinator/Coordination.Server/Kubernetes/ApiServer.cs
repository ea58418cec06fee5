using System.Net.Http.Headers;

namespace Coordination.Server.Kubernetes;

/// <summary>Calls Kubernetes' API server as the service account of this member. Thread-safe.</summary>
internal sealed class ApiServer(NodeOptions options)
{
    private const int BytesMax = 2 * 1024 * 1024;

    public Uri UrlOf(string path) => new($"{options.KubernetesApi.TrimEnd('/')}{path}");

    /// <summary>Returns the body of a successful response, and throws for any other.</summary>
    public async Task<string> SendAsync(HttpMethod method, Uri url, HttpContent? content, CancellationToken cancellationToken)
    {
        // The kubelet replaces both files, so each call reads them.
        var folder = options.KubernetesAccountDirectory;
        var token = await File.ReadAllTextAsync(Path.Combine(folder, "token"), cancellationToken);
        using var handler = new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = false };
        if (url.Scheme == Uri.UriSchemeHttps)
        {
            handler.SslOptions = ClientHandshake.CreateOptions(PemFiles.ReadAuthorities(Path.Combine(folder, "ca.crt")), own: null);
        }

        using var client = new HttpClient(handler) { MaxResponseContentBufferSize = BytesMax };
        using var request = new HttpRequestMessage(method, url) { Content = content };
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token.Trim());
        using var response = await client.SendAsync(request, cancellationToken);
        return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync(cancellationToken);
    }
}
