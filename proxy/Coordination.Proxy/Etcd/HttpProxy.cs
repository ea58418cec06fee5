using System.Text.Json;

namespace Coordination.Proxy;

/// <summary>Forwards requests of HTTP to the first member that answers, with etcd's errors. Any thread.</summary>
internal sealed class HttpProxy(V2Members members, bool isReadOnly)
{
    /// <summary>The largest body of a request, far above etcd's limit for a value.</summary>
    public const long BodyMax = 16 * 1024 * 1024;

    private const string ConfigurationPath = "/v2/config/local/proxy";

    /// <summary>Headers of a single connection, which a proxy must not pass on.</summary>
    private static readonly string[] OfConnection = ["Connection", "Keep-Alive", "Transfer-Encoding", "Upgrade", "TE", "Trailer", "Host"];

    /// <summary>Serves a request.</summary>
    public async Task ServeAsync(HttpContext http)
    {
        if (http.Request.Path == ConfigurationPath)
        {
            await http.Response.WriteAsJsonAsync(new() { ["endpoints"] = members.Available }, EtcdProxyJson.Default.Lists);
            return;
        }

        if (isReadOnly && !HttpMethods.IsGet(http.Request.Method))
        {
            http.Response.StatusCode = StatusCodes.Status501NotImplemented;
            return;
        }

        var urls = members.Available;
        if (urls.Count == 0)
        {
            await RefuseAsync(http, StatusCodes.Status503ServiceUnavailable, "httpproxy: zero endpoints currently available");
            return;
        }

        // Kept, so that the next member gets it if the first one does not answer.
        using var body = new MemoryStream();
        await http.Request.Body.CopyToAsync(body, http.RequestAborted);
        foreach (var url in urls)
        {
            if (await TryForwardAsync(http, url, body.ToArray()))
            {
                return;
            }
        }

        await RefuseAsync(
            http, StatusCodes.Status502BadGateway, $"httpproxy: unable to get response from {urls.Count} endpoint(s)");
    }

    private static Task RefuseAsync(HttpContext http, int status, string message)
    {
        http.Response.StatusCode = status;
        http.Response.ContentType = "application/json";
        var json = JsonSerializer.Serialize(new() { ["message"] = message }, EtcdProxyJson.Default.Texts);
        return http.Response.WriteAsync(json, http.RequestAborted);
    }

    /// <summary>Returns false if the member has failed, and the next one may get the request.</summary>
    private async Task<bool> TryForwardAsync(HttpContext http, string url, byte[] body)
    {
        using var request = new HttpRequestMessage(
            new HttpMethod(http.Request.Method), new Uri(new Uri(url), http.Request.Path + http.Request.QueryString));
        request.Content = body.Length > 0 ? new ByteArrayContent(body) : null;
        foreach (var (name, values) in http.Request.Headers.Where(static header => !OfConnection.Contains(header.Key)))
        {
            if (!request.Headers.TryAddWithoutValidation(name, (IEnumerable<string?>)values))
            {
                request.Content?.Headers.TryAddWithoutValidation(name, (IEnumerable<string?>)values);
            }
        }

        HttpRepeats.Prevent(request);
        HttpResponseMessage response;
        try
        {
            response = await members.Client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, http.RequestAborted);
        }
        catch (HttpRequestException failure)
        {
            members.Report(url);
            if (HttpRepeats.IsIdempotent(http.Request.Method) || HttpRepeats.IsUnsent(failure))
            {
                return false;
            }

            await RefuseAsync(http, StatusCodes.Status502BadGateway, "httpproxy: no response; the request may have been applied");
            return true;
        }

        using (response)
        {
            http.Response.StatusCode = (int)response.StatusCode;
            foreach (var (name, values) in response.Headers.Concat(response.Content.Headers))
            {
                if (!OfConnection.Contains(name))
                {
                    http.Response.Headers[name] = values.ToArray();
                }
            }

            // Waits send their headers long before their content.
            await http.Response.StartAsync(http.RequestAborted);
            await http.Response.Body.FlushAsync(http.RequestAborted);
            await response.Content.CopyToAsync(http.Response.Body, http.RequestAborted);
            return true;
        }
    }
}
