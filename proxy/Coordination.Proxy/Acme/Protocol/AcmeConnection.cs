using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Coordination.Formats;

namespace Coordination.Proxy;

/// <summary>Sends HTTP requests to an authority, and converts every failure to an <see cref="AcmeException"/>. Not thread-safe.</summary>
internal sealed class AcmeConnection : IDisposable
{
    private const int ResponseBytesMax = 256 * 1024;

    private readonly HttpClient _http;
    private readonly TimeProvider _time;
    private string? _nonce;

    /// <param name="authorities">The trusted authorities for the server's own certificate; null for those of the system.</param>
    /// <param name="timeout">The timeout of each request.</param>
    /// <param name="time">The clock.</param>
    public AcmeConnection(X509Certificate2Collection? authorities, TimeSpan timeout, TimeProvider time)
    {
        var handler = new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseCookies = false,
            SslOptions = ClientHandshake.CreateOptions(authorities, own: null),
        };
        _http = new HttpClient(handler) { Timeout = timeout, MaxResponseContentBufferSize = ResponseBytesMax };
        _http.DefaultRequestHeaders.TryAddWithoutValidation("User-Agent", $"coordination-proxy/{ProductVersion.Release}");
        _time = time;
    }

    /// <summary>Returns the nonce of the last response, once; null if there is none.</summary>
    public string? TakeNonce() => Interlocked.Exchange(ref _nonce, null);

    /// <exception cref="AcmeException">The request failed.</exception>
    public async Task<AcmeResponse> SendAsync(HttpMethod method, string url, JsonObject? body, CancellationToken cancellationToken)
    {
        if (!Uri.TryCreate(url, UriKind.Absolute, out var target) || target.Scheme != Uri.UriSchemeHttps)
        {
            throw new AcmeException("invalidResponse", $"The authority sent '{url}', which is not an https URL.");
        }

        using var request = new HttpRequestMessage(method, target);
        if (body is not null)
        {
            // StringContent would add a charset, which authorities reject.
            request.Content = new ByteArrayContent(Encoding.UTF8.GetBytes(body.ToJsonString()));
            request.Content.Headers.ContentType = new MediaTypeHeaderValue("application/jose+json");
        }

        try
        {
            using var response = await _http.SendAsync(request, cancellationToken);
            var headers = response.Headers;
            _nonce = headers.TryGetValues("Replay-Nonce", out var nonces) ? nonces.First() : _nonce;
            var result = new AcmeResponse(
                url, await response.Content.ReadAsByteArrayAsync(cancellationToken), headers.Location?.OriginalString,
                headers.RetryAfter?.Delta ?? (headers.RetryAfter?.Date - _time.GetUtcNow()));
            return response.IsSuccessStatusCode ? result : throw Describe(response.StatusCode, result);
        }
        catch (HttpRequestException failure)
        {
            var advice = failure.HttpRequestError == HttpRequestError.SecureConnectionError ? " A private authority needs --acme-ca." : "";
            throw new AcmeException(
                "unreachable", $"The request to {url} failed: {failure.GetBaseException().Message.TrimEnd('.')}.{advice}")
            {
                IsTransient = true,
            };
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new AcmeException("timeout", $"{url} did not respond within {_http.Timeout.TotalSeconds} s.") { IsTransient = true };
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _http.Dispose();

    private static AcmeException Describe(HttpStatusCode status, AcmeResponse response)
    {
        var problem = StoredJson.Find(response.Body, AcmeJson.Default.AcmeProblem);
        return new AcmeException(problem?.Reason ?? string.Empty, $"{response.Url} responded with {(int)status}. {problem?.Detail}".Trim())
        {
            IsTransient = status is HttpStatusCode.TooManyRequests or >= HttpStatusCode.InternalServerError
                || problem?.Reason == "badNonce",
            IsNotFound = status == HttpStatusCode.NotFound,
            RetryAfter = response.RetryAfter,
        };
    }
}
