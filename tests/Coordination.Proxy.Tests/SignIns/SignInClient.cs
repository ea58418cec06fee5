using System.Net;

namespace Coordination.Proxy.Tests.SignIns;

/// <summary>A client of a <see cref="SignInInstance"/> with one connection to the proxy.</summary>
internal sealed class SignInClient(Uri proxy, int version = 1) : IDisposable
{
    public const string Refused = "401";

    private readonly HttpClient _client = new(new SocketsHttpHandler { MaxConnectionsPerServer = 1 }) { BaseAddress = proxy };
    private string? _challenge;

    /// <summary>Signs in with two requests, and returns the result of the second.</summary>
    public async Task<string> SignIn(string path, string user, string scheme = "NTLM")
    {
        Assert.Equal(Refused, await Get(path, $"{scheme} hello"));
        return await Get(path, $"{scheme} {user}:{_challenge}");
    }

    /// <summary>Returns the user as whom the request was served, or else the status.</summary>
    public async Task<string> Get(string path, string? token = null, string header = "Authorization")
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(path, UriKind.Relative))
        {
            Version = version == 1 ? HttpVersion.Version11 : HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        if (token is not null)
        {
            request.Headers.TryAddWithoutValidation(header, token);
        }

        using var response = await _client.SendAsync(request, TestContext.Current.CancellationToken);
        _challenge = response.Headers.WwwAuthenticate.FirstOrDefault()?.Parameter;
        return response.IsSuccessStatusCode
            ? await response.Content.ReadAsStringAsync(TestContext.Current.CancellationToken)
            : $"{(int)response.StatusCode}";
    }

    public void Dispose() => _client.Dispose();
}
