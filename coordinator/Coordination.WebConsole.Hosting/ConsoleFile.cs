using System.Collections.Frozen;
using System.IO.Compression;
using System.Reflection;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;

namespace Coordination.WebConsole.Hosting;

/// <summary>
/// A compressed file of the console, in this assembly or from a <see cref="DeferredBuild"/>. The system maps the assembly's file into
/// memory, so the content takes none of the process's own. Thread-safe.
/// </summary>
internal sealed class ConsoleFile
{
    private const string Compression = "gzip";

    private static readonly Assembly Files = typeof(ConsoleFile).Assembly;

    private static readonly FrozenDictionary<string, string> ContentTypes = new Dictionary<string, string>(StringComparer.Ordinal)
    {
        [".html"] = "text/html; charset=utf-8",
        [".css"] = "text/css; charset=utf-8",
        [".js"] = "text/javascript; charset=utf-8",
        [".json"] = "application/json",
        [".wasm"] = "application/wasm",
        [".svg"] = "image/svg+xml",
    }.ToFrozenDictionary(StringComparer.Ordinal);

    private readonly string _name;
    private readonly string _contentType;
    private readonly string _tag;

    private ConsoleFile(string name)
    {
        _name = name;
        _contentType = ContentTypes.GetValueOrDefault(Path.GetExtension(name), "application/octet-stream");
        using var content = Open();
        _tag = $"\"{Convert.ToHexStringLower(SHA256.HashData(content))[..16]}\"";
    }

    /// <summary>Returns the file with this path, or null if the console does not have it.</summary>
    public static ConsoleFile? Find(string path)
    {
        using var content = TryOpen(path);
        return content is null ? null : new ConsoleFile(path);
    }

    /// <summary>Reads the file as text.</summary>
    public string ReadText()
    {
        using var reader = new StreamReader(new GZipStream(Open(), CompressionMode.Decompress));
        return reader.ReadToEnd();
    }

    /// <summary>Sends the file, unless the client has it.</summary>
    public async Task SendAsync(HttpContext http)
    {
        var headers = http.Response.Headers;
        headers.ETag = _tag;
        headers.Vary = "Accept-Encoding";
        if (http.Request.Headers.IfNoneMatch.ToString().Contains(_tag, StringComparison.Ordinal))
        {
            http.Response.StatusCode = StatusCodes.Status304NotModified;
            return;
        }

        http.Response.ContentType = _contentType;
        var isCompressed = http.Request.Headers.AcceptEncoding.ToString().Contains(Compression, StringComparison.OrdinalIgnoreCase);
        var content = Open();
        if (isCompressed)
        {
            headers.ContentEncoding = Compression;
            http.Response.ContentLength = content.Length;
        }
        else
        {
            content = new GZipStream(content, CompressionMode.Decompress);
        }

        await using (content)
        {
            if (!HttpMethods.IsHead(http.Request.Method))
            {
                await content.CopyToAsync(http.Response.Body, http.RequestAborted);
            }
        }
    }

    private static Stream? TryOpen(string name) =>
        DeferredBuild.Current is { } build ? build.Open(name) : Files.GetManifestResourceStream(name);

    private Stream Open() => TryOpen(_name) ?? throw new InvalidOperationException($"There is no file {_name}.");
}
