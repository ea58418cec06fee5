using System.Net;
using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;
using Yarp.ReverseProxy.Transforms;

namespace Coordination.Proxy;

/// <summary>
/// Writes the <c>X-Forwarded-</c> headers. Values that the client sent are only kept if it is a trusted proxy, since any client can write
/// them. Any thread.
/// </summary>
internal sealed class ForwardedTransform(IReadOnlyList<IPNetwork> trusted, string? removedPrefix, bool isProtected) : RequestTransform
{
    public const string For = "X-Forwarded-For";
    public const string Proto = "X-Forwarded-Proto";
    public const string Host = "X-Forwarded-Host";
    public const string Prefix = "X-Forwarded-Prefix";

    /// <summary>The prefix, URL-encoded.</summary>
    private readonly string _removedPrefix = new PathString(removedPrefix).ToUriComponent();

    /// <inheritdoc/>
    public override ValueTask ApplyAsync(RequestTransformContext context)
    {
        var request = context.HttpContext.Request;
        var client = context.HttpContext.Connection.RemoteIpAddress;
        client = client is { IsIPv4MappedToIPv6: true } ? client.MapToIPv4() : client;
        var isTrusted = client is not null && ClientAddress.IsTrusted(client, trusted);

        // For protected services, IdentityHeaders has done this. The access rules may then have set a header such as X-Forwarded-User.
        if (!isProtected)
        {
            RemoveForged(context, isTrusted);
        }

        EndAtConnection(context, request.Headers.Connection);

        var before = Take(context, For, isTrusted);
        if (client is not null)
        {
            AddHeader(context, For, StringValues.Concat(before, client.ToString()));
        }

        Write(context, Proto, Take(context, Proto, isTrusted), request.Scheme);
        Write(context, Host, Take(context, Host, isTrusted), request.Host.Value);

        // The prefix of the outermost proxy comes first.
        var outer = Take(context, Prefix, isTrusted);
        var prefix = outer.Count == 0 && !request.PathBase.HasValue
            ? _removedPrefix
            : $"{outer}{request.PathBase.ToUriComponent()}{_removedPrefix}";
        Write(context, Prefix, StringValues.Empty, prefix);
        return ValueTask.CompletedTask;
    }

    private static void RemoveForged(RequestTransformContext context, bool isTrusted)
    {
        List<string>? forged = null;
        foreach (var (name, _) in context.ProxyRequest.Headers.NonValidated)
        {
            if (ForwardingHeaders.IsForged(name, isTrusted))
            {
                (forged ??= []).Add(name);
            }
        }

        for (var i = 0; i < forged?.Count; i++)
        {
            RemoveHeader(context, forged[i]);
        }
    }

    /// <summary>
    /// Removes the headers that the client named in <c>Connection</c> (RFC 9110, section 7.6.1). This must happen before the proxy adds its
    /// own headers: otherwise the client could make the next proxy remove them.
    /// </summary>
    private static void EndAtConnection(RequestTransformContext context, StringValues connection)
    {
        if (connection.Count == 0 || (connection is [{ } only] && IsUsual(only)))
        {
            return;
        }

        foreach (var name in context.HttpContext.Request.Headers.GetCommaSeparatedValues(HeaderNames.Connection))
        {
            if (!IsUsual(name) && DeclarationCheck.IsToken(name))
            {
                RemoveHeader(context, name);
            }
        }
    }

    /// <summary>Returns whether a connection option names no header, or one that YARP handles.</summary>
    private static bool IsUsual(string option) => option.Equals("keep-alive", StringComparison.OrdinalIgnoreCase)
        || option.Equals("close", StringComparison.OrdinalIgnoreCase) || option.Equals("upgrade", StringComparison.OrdinalIgnoreCase);

    private StringValues Take(RequestTransformContext context, string name, bool isTrusted)
    {
        if (!isTrusted && !isProtected)
        {
            // RemoveForged has removed it.
            return StringValues.Empty;
        }

        var values = TakeHeader(context, name);
        return isTrusted ? values : StringValues.Empty;
    }

    private static void Write(RequestTransformContext context, string name, StringValues given, string? own)
    {
        if (!StringValues.IsNullOrEmpty(given))
        {
            AddHeader(context, name, given);
        }
        else if (!string.IsNullOrEmpty(own))
        {
            AddHeader(context, name, own);
        }
    }
}
