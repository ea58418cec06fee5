using System.Globalization;
using System.Net.Sockets;
using System.Security.Authentication;

namespace Coordination.Recipes;

/// <summary>The result of one probe.</summary>
/// <param name="Health">The health of the instance; null if it was not checked.</param>
/// <param name="Text">The reason in a few words, such as <c>HTTP 503</c>. Has no semicolon, and of a response only the status.</param>
/// <param name="IsSilent">Whether the machine of the instance did not reply at all, so that the network can be the cause.</param>
internal readonly record struct ProbeResult(InstanceHealth? Health, string Text, bool IsSilent = false)
{
    public const string NotCheckedPrefix = "not checked: ";

    public static ProbeResult NotChecked(string reason) => new(null, NotCheckedPrefix + reason);

    public static ProbeResult TimedOut(TimeSpan timeout) => new(
        InstanceHealth.Critical, string.Create(CultureInfo.InvariantCulture, $"no response in {timeout.TotalSeconds} s"), IsSilent: true);

    /// <summary>Describes an exception of a probe. Messages of the HTTP client are left out, since they quote the response.</summary>
    public static ProbeResult Failed(Exception failure) => failure switch
    {
        SocketException { SocketErrorCode: var code } => new(
            InstanceHealth.Critical, failure.Message, IsSilent: code is not (SocketError.ConnectionRefused or SocketError.ConnectionReset)),
        AuthenticationException { InnerException: not AuthenticationException } =>
            new(InstanceHealth.Critical, $"TLS: {failure.Message.Replace(';', ',')}"),
        { InnerException: { } cause } => Failed(cause),
        _ => new(InstanceHealth.Critical, "no HTTP response"),
    };
}
