using System.Net.Security;
using System.Text.Json.Nodes;
using Coordination.Client;
using Coordination.Recipes;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;

namespace Coordination.Ctl.Ui;

/// <summary>
/// Forwards the requests of the web console to a server, and returns the responses as they arrive. The connection to the server can have
/// the certificate of a user, so pages of other sites must not use it: they cannot send the console's header, and requests for other host
/// names are refused. Thread-safe.
/// </summary>
internal sealed class ServerRelay(IReadOnlyList<Uri> servers, SslClientAuthenticationOptions? tls, SignInLink? link) : IDisposable
{
    private const int BufferBytes = 16 * 1024;

    private static readonly string[] Forwarded = [HeaderNames.Authorization, HeaderNames.Accept, HeaderNames.XRequestedWith];
    private static readonly string[] OwnNames = ["127.0.0.1", "localhost"];

    private readonly List<HttpClient> _clients = CreateClients(servers, tls);
    private int _current;

    public void Dispose() => _clients.ForEach(static client => client.Dispose());

    public async Task SendAsync(HttpContext http)
    {
        if (!http.Request.Headers.ContainsKey(HeaderNames.XRequestedWith) || !OwnNames.Contains(http.Request.Host.Host))
        {
            http.Response.StatusCode = StatusCodes.Status403Forbidden;
            return;
        }

        using var body = new MemoryStream();
        await http.Request.Body.CopyToAsync(body, http.RequestAborted);
        var content = link?.Translate(http.Request.Path, body.ToArray()) ?? body.ToArray();
        var reason = string.Empty;
        for (var attempt = 0; attempt < servers.Count; attempt++)
        {
            var server = _current;
            try
            {
                using var request = Create(http.Request, servers[server], content);
                using var response = await _clients[server].SendAsync(
                    request, HttpCompletionOption.ResponseHeadersRead, http.RequestAborted);
                await ReturnAsync(response, http);
                return;
            }
            catch (Exception failure) when (HasNoConnection(failure))
            {
                // The server did not receive the request, so another server can execute it.
                reason = failure.Message;
                _current = (server + 1) % servers.Count;
            }
            catch (Exception ended) when (ended is OperationCanceledException or IOException or HttpRequestException)
            {
                // The user has left the page, or the server has closed the connection. The console connects again.
                http.Abort();
                return;
            }
        }

        http.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        http.Response.ContentType = "application/json; charset=utf-8";
        await http.Response.WriteAsync(new JsonObject { ["code"] = 14, ["message"] = reason }.ToJsonString());
    }

    private static bool HasNoConnection(Exception failure) =>
        HttpRepeats.IsUnsent(failure) || failure is OperationCanceledException { InnerException: TimeoutException };

    private static List<HttpClient> CreateClients(IReadOnlyList<Uri> servers, SslClientAuthenticationOptions? tls)
    {
        var pin = new ClusterPin(servers.Distinct().Count());
        return
        [
            .. from server in servers
               select new HttpClient(new ClusterGuard(pin, server, null, CreateHandler(tls))) { Timeout = Timeout.InfiniteTimeSpan },
        ];
    }

    private static SocketsHttpHandler CreateHandler(SslClientAuthenticationOptions? tls)
    {
        var handler = new SocketsHttpHandler { ConnectTimeout = TimeSpan.FromSeconds(2), AllowAutoRedirect = false, UseCookies = false };
        handler.SslOptions = tls ?? handler.SslOptions;
        return handler;
    }

    private static HttpRequestMessage Create(HttpRequest original, Uri server, byte[] body)
    {
        var request = new HttpRequestMessage(
            new HttpMethod(original.Method), new Uri(server, $"{original.Path.ToUriComponent()}{original.QueryString.ToUriComponent()}"));
        foreach (var name in Forwarded)
        {
            request.Headers.TryAddWithoutValidation(name, original.Headers[name].ToArray());
        }

        if (body.Length > 0)
        {
            request.Content = new ByteArrayContent(body);
            request.Content.Headers.TryAddWithoutValidation(HeaderNames.ContentType, original.ContentType);
        }

        HttpRepeats.Prevent(request);
        return request;
    }

    private static async Task ReturnAsync(HttpResponseMessage response, HttpContext http)
    {
        http.Response.StatusCode = (int)response.StatusCode;
        http.Response.ContentType = response.Content.Headers.ContentType?.ToString();
        await using var content = await response.Content.ReadAsStreamAsync(http.RequestAborted);
        var buffer = new byte[BufferBytes];
        await http.Response.StartAsync(http.RequestAborted);
        while (await content.ReadAsync(buffer, http.RequestAborted) is > 0 and int length)
        {
            await http.Response.Body.WriteAsync(buffer.AsMemory(0, length), http.RequestAborted);
            await http.Response.Body.FlushAsync(http.RequestAborted);
        }
    }
}
