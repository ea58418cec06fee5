using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using System.Web;

namespace Coordination.Ctl.Tests.Backups.Places;

/// <summary>
/// STS and a bucket with Object Lock, on a loopback port. The bucket accepts only the key of an assumed role, and only uploads with the
/// right Content-MD5.
/// </summary>
internal sealed class AwsServer : IAsyncDisposable
{
    public const string Role = "arn:aws:iam::123456789012:role/backups";
    public const string WebIdentity = "token-of-the-pod";
    public const string SourceKey = "SOURCEKEY";

    private const string RoleKey = "ROLEKEY";

    private readonly HttpListener _listener = new();
    private readonly ConcurrentDictionary<string, byte[]> _objects = new();
    private readonly List<byte> _parts = [];
    private readonly Task _serving;

    public AwsServer()
    {
        _listener.Prefixes.Add($"{Url}/");
        _listener.Start();
        _serving = Task.Run(ServeAsync);
    }

    public string Url { get; } = $"http://127.0.0.1:{ReservedPorts.Next()}";

    /// <summary>Gets the number of accepted parts of large files.</summary>
    public int PartCount { get; private set; }

    /// <summary>Returns the variables with which the SDK contacts nothing but this server, and reads only the given settings.</summary>
    public string[] VariablesFor(string configuration) =>
    [
        "AWS_EC2_METADATA_DISABLED=true", $"AWS_ENDPOINT_URL_STS={Url}", $"https_proxy={Url}", $"HTTPS_PROXY={Url}", "AWS_REGION=us-east-1",
        "AWS_ACCESS_KEY_ID=", "AWS_SECRET_ACCESS_KEY=", "AWS_PROFILE=", "AWS_CONTAINER_CREDENTIALS_FULL_URI=",
        "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI=", "AWS_ROLE_ARN=", "AWS_WEB_IDENTITY_TOKEN_FILE=", $"AWS_CONFIG_FILE={configuration}",
        $"AWS_SHARED_CREDENTIALS_FILE={configuration}.none",
    ];

    public async ValueTask DisposeAsync()
    {
        _listener.Close();
        await _serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static (int, byte[]) Xml(string text, int status = 200) => (status, Encoding.UTF8.GetBytes(text));

    private static (int, byte[]) Refuse(string reason) =>
        Xml($"<Error><Code>InvalidRequest</Code><Message>{reason}</Message></Error>", 400);

    private static (int, byte[]) AssumeRole(string signer, byte[] body)
    {
        var form = HttpUtility.ParseQueryString(Encoding.UTF8.GetString(body));
        var action = form["Action"];
        return form["RoleArn"] == Role && (action == "AssumeRole" ? signer == SourceKey : form["WebIdentityToken"] == WebIdentity)
            ? Xml($"<{action}Response><{action}Result><Credentials><AccessKeyId>{RoleKey}</AccessKeyId>"
                + "<SecretAccessKey>secret</SecretAccessKey><SessionToken>session</SessionToken>"
                + $"<Expiration>{DateTime.UtcNow.AddHours(1):O}</Expiration></Credentials></{action}Result></{action}Response>")
            : Refuse("The role cannot be assumed");
    }

    private async Task ServeAsync()
    {
        while (true)
        {
            var context = await _listener.GetContextAsync();
            using var body = new MemoryStream();
            await context.Request.InputStream.CopyToAsync(body);
            (context.Response.StatusCode, var content) = Respond(context.Request, body.ToArray());
            if (context.Request.QueryString["partNumber"] is { } part)
            {
                context.Response.Headers["ETag"] = $"\"part-{part}\"";
            }

            context.Response.ContentLength64 = content.Length;
            await context.Response.OutputStream.WriteAsync(content);
            context.Response.Close();
        }
    }

    private (int, byte[]) Respond(HttpListenerRequest request, byte[] body)
    {
        var signer = Regex.Match(request.Headers["Authorization"] ?? "", "Credential=([^/]*)").Groups[1].Value;
        if (request.Url!.AbsolutePath == "/")
        {
            return AssumeRole(signer, body);
        }

        if (signer != RoleKey)
        {
            return Refuse("Access Denied");
        }

        var name = request.Url.Segments.Length > 2 ? request.Url.Segments[^1] : "";
        var isPart = request.QueryString["uploadId"] is not null;
        switch (request.HttpMethod)
        {
            case "GET" when name.Length == 0:
                var keys = _objects.Keys.Select(static key => $"<Contents><Key>{key}</Key></Contents>");
                return Xml($"<ListBucketResult>{string.Concat(keys)}</ListBucketResult>");
            case "GET":
                return (200, _objects[name]);
            case "PUT" when request.Headers["Content-MD5"]
                != Convert.ToBase64String(CryptographicOperations.HashData(HashAlgorithmName.MD5, body)):
                return Refuse("Object Lock needs the right Content-MD5");
            case "PUT" when isPart:
                _parts.AddRange(body);
                PartCount++;
                return (200, []);
            case "PUT":
                _objects[name] = body;
                return (200, []);
            case "POST" when isPart:
                _objects[name] = [.. _parts];
                return Xml("<CompleteMultipartUploadResult><Key>done</Key></CompleteMultipartUploadResult>");
            case "POST":
                _parts.Clear();
                return Xml("<InitiateMultipartUploadResult><UploadId>1</UploadId></InitiateMultipartUploadResult>");
            default:
                return Refuse("The object is locked");
        }
    }
}
