using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Coordination.WebConsole.Hosting;

/// <summary>
/// Serves the web console below <c>/ui</c>. The console runs in the browser and calls the public HTTP API of the same server. Thread-safe.
/// </summary>
public sealed class ConsoleEndpoint
{
    /// <summary>The path of the console.</summary>
    public const string Path = "/ui";

    private const string Page = "index.html";
    private const string ImportMapStart = "<script type=\"importmap\">";

    private readonly ConcurrentDictionary<string, ConsoleFile?> _files = new(StringComparer.Ordinal);
    private readonly Lazy<string> _policy;

    private ConsoleEndpoint()
    {
        _policy = new Lazy<string>(DescribePolicy);
    }

    /// <summary>Maps the console.</summary>
    /// <param name="endpoints">The routes of the server.</param>
    /// <param name="isServed">Returns whether a request came through a port that has the console.</param>
    public static void Map(IEndpointRouteBuilder endpoints, Func<HttpContext, bool> isServed)
    {
        var console = new ConsoleEndpoint();
        endpoints.MapMethods(Path + "/{**file}", [HttpMethods.Get, HttpMethods.Head], http =>
        {
            if (isServed(http))
            {
                return console.AnswerAsync(http, http.Request.RouteValues["file"] as string ?? string.Empty);
            }

            http.Response.StatusCode = StatusCodes.Status404NotFound;
            return Task.CompletedTask;
        });
    }

    /// <summary>Starts to build the console, if this is a Debug build that lacks it.</summary>
    /// <returns>Whether the console is ready.</returns>
    public static bool Prepare()
    {
        DeferredBuild.Current?.Start();
        return DeferredBuild.Current?.IsComplete ?? true;
    }

    private static Task ReportBuildAsync(HttpResponse response, string? failure)
    {
        response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        response.ContentType = "text/plain; charset=utf-8";
        if (failure is null)
        {
            response.Headers["Refresh"] = "2";
        }

        return response.WriteAsync($"{failure ?? "The console is being built, which takes up to a minute. This page reloads itself."}\n");
    }

    private static bool IsAsset(string path) =>
        path.StartsWith('_') || path.StartsWith("css/", StringComparison.Ordinal) || path.StartsWith("js/", StringComparison.Ordinal);

    /// <summary>Returns whether the name of a file contains its hash, so that its content never changes.</summary>
    private static bool IsImmutable(string path) =>
        path.StartsWith("_framework/", StringComparison.Ordinal) && path.Split('/')[^1].Split('.').Length > 2;

    private Task AnswerAsync(HttpContext http, string path)
    {
        if (http.Request.Path == Path)
        {
            // Relative addresses of the page need the slash.
            http.Response.Redirect(Path + "/");
            return Task.CompletedTask;
        }

        if (!Prepare())
        {
            return ReportBuildAsync(http.Response, DeferredBuild.Current?.Failure);
        }

        // Paths that are no files are pages, which the program in the browser shows.
        var isAsset = IsAsset(path) || path == "favicon.svg";
        if (FindFile(isAsset ? path : Page) is not { } file)
        {
            http.Response.StatusCode = StatusCodes.Status404NotFound;
            return Task.CompletedTask;
        }

        var headers = http.Response.Headers;
        headers.XContentTypeOptions = "nosniff";
        headers.CacheControl = isAsset && IsImmutable(path) ? "public, max-age=31536000, immutable" : "no-cache";
        if (!isAsset)
        {
            headers.ContentSecurityPolicy = _policy.Value;
            headers.XFrameOptions = "DENY";
            headers["Referrer-Policy"] = "no-referrer";
        }

        return file.SendAsync(http);
    }

    /// <summary>Keeps only files that exist, so that requests for other paths take no memory.</summary>
    private ConsoleFile? FindFile(string path)
    {
        if (_files.TryGetValue(path, out var known))
        {
            return known;
        }

        return ConsoleFile.Find(path) is { } file ? _files.GetOrAdd(path, file) : null;
    }

    /// <summary>
    /// Allows scripts of the console only. The map of its modules is written into the page by the build, so it is allowed by its hash.
    /// </summary>
    private string DescribePolicy()
    {
        var page = FindFile(Page)?.ReadText() ?? string.Empty;
        var start = page.IndexOf(ImportMapStart, StringComparison.Ordinal) + ImportMapStart.Length;
        var map = page[start..page.IndexOf("</script>", start, StringComparison.Ordinal)];
        var hash = Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(map)));
        return $"default-src 'none'; script-src 'self' 'wasm-unsafe-eval' 'sha256-{hash}'; style-src 'self' 'unsafe-inline'; "
            + "img-src 'self' data:; font-src 'self'; connect-src 'self'; base-uri 'self'; form-action 'none'; frame-ancestors 'none'";
    }
}
