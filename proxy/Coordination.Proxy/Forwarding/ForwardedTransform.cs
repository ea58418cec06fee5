using System.Net;
using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;
using Yarp.ReverseProxy.Transforms;

namespace Coordination.Proxy;

/// <summary>
/// Writes the <c>X-Forwarded-</c> headers. Values that the client sent are only kept if it is a trusted proxy, since any client can write
/// them. Any thread.
/// </summary>
internal sealed class ForwardedTransform(IPNetwork[] trusted, string? removedPrefix) : RequestTransform
{
    public const string For = "X-Forwarded-For";
    public const string Proto = "X-Forwarded-Proto";
    public const string Host = "X-Forwarded-Host";
    public const string Prefix = "X-Forwarded-Prefix";

    /// <summary>
    /// The standard header with the same information (RFC 7239). The proxy does not write it, so an untrusted value must be removed.
    /// </summary>
    public const string Forwarded = "Forwarded";

    /// <summary>The prefix, URL-encoded.</summary>
    private readonly string _removedPrefix = new PathString(removedPrefix).ToUriComponent();

    /// <summary>Returns the address of the client; null if the connection has none.</summary>
    public static IPAddress? ClientOf(HttpContext context) =>
        context.Connection.RemoteIpAddress is { IsIPv4MappedToIPv6: true } mapped ? mapped.MapToIPv4() : context.Connection.RemoteIpAddress;

    /// <summary>Returns whether a <c>Connection</c> header is missing, or is one option that names no other header.</summary>
    public static bool IsUsual(StringValues connection) => connection.Count == 0 || (connection is [{ } only] && IsUsualOption(only));

    /// <inheritdoc/>
    public override ValueTask ApplyAsync(RequestTransformContext context)
    {
        var client = ClientOf(context.HttpContext);
        var isTrusted = IsTrusted(client);
        if (!isTrusted)
        {
            RemoveHeader(context, Forwarded);
        }

        EndAtConnection(context, context.HttpContext.Request.Headers.Connection);
        var given = new ForwardedValues(
            TakeHeader(context, For), TakeHeader(context, Proto), TakeHeader(context, Host), TakeHeader(context, Prefix));
        var own = Extend(isTrusted ? given : default, context.HttpContext.Request, client);
        Write(context, For, own.For);
        Write(context, Proto, own.Proto);
        Write(context, Host, own.Host);
        Write(context, Prefix, own.Prefix);
        return ValueTask.CompletedTask;
    }

    /// <summary>Returns the values for the instance.</summary>
    /// <param name="given">The values from a trusted proxy.</param>
    /// <param name="request">The request.</param>
    /// <param name="client">Its sender.</param>
    public ForwardedValues Extend(ForwardedValues given, HttpRequest request, IPAddress? client)
    {
        // The prefix of the outermost proxy comes first.
        var prefix = given.Prefix.Count == 0 && !request.PathBase.HasValue
            ? _removedPrefix
            : $"{given.Prefix}{request.PathBase.ToUriComponent()}{_removedPrefix}";
        return new ForwardedValues(
            client is null ? StringValues.Empty : StringValues.Concat(given.For, client.ToString()), FirstOf(given.Proto, request.Scheme),
            FirstOf(given.Host, request.Host.Value), FirstOf(StringValues.Empty, prefix));
    }

    public bool IsTrusted(IPAddress? client)
    {
        foreach (var network in trusted)
        {
            if (client is not null && network.Contains(client))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// Removes the headers that the client named in <c>Connection</c> (RFC 9110, section 7.6.1). This must happen before the proxy adds its
    /// own headers: otherwise the client could make the next proxy remove them.
    /// </summary>
    private static void EndAtConnection(RequestTransformContext context, StringValues connection)
    {
        if (IsUsual(connection))
        {
            return;
        }

        foreach (var name in context.HttpContext.Request.Headers.GetCommaSeparatedValues(HeaderNames.Connection))
        {
            if (!IsUsualOption(name) && DeclarationCheck.IsToken(name))
            {
                RemoveHeader(context, name);
            }
        }
    }

    /// <summary>Returns whether a connection option names no header, or one that YARP handles.</summary>
    private static bool IsUsualOption(string option) => option.Equals("keep-alive", StringComparison.OrdinalIgnoreCase)
        || option.Equals("close", StringComparison.OrdinalIgnoreCase) || option.Equals("upgrade", StringComparison.OrdinalIgnoreCase);

    private static StringValues FirstOf(StringValues given, string? own) =>
        !StringValues.IsNullOrEmpty(given) ? given : string.IsNullOrEmpty(own) ? StringValues.Empty : own;

    private static void Write(RequestTransformContext context, string name, StringValues values)
    {
        if (values.Count > 0)
        {
            AddHeader(context, name, values);
        }
    }
}
