using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;

namespace Coordination.Client;

/// <summary>The response to a <see cref="WebSocketUpgrade"/>, with its header about the cluster.</summary>
internal readonly record struct UpgradeResponse(bool IsAccepted, string? Cluster);

/// <summary>The client's side of the opening handshake of a WebSocket (RFC 6455, section 4.1), with blocking calls.</summary>
internal static class WebSocketUpgrade
{
    public const string Path = "/v1/attach";
    public const string Protocol = "coordination.v1";

    private const int HeadBytesMax = 16 << 10;
    private const int NonceBytes = 16;
    private const string KeySuffix = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

    /// <summary>Sends the request, and reads the head of the response. A member sends nothing more before the hello.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="host">The host and port of the server.</param>
    /// <param name="cluster">The value for <see cref="ClusterGuard.Header"/>; null for none.</param>
    public static UpgradeResponse Run(Stream connection, string host, string? cluster)
    {
        var key = Convert.ToBase64String(RandomNumberGenerator.GetBytes(NonceBytes));
        connection.Write(Encoding.ASCII.GetBytes(
            $"GET {Path} HTTP/1.1\r\nHost: {host}\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nUser-Agent: {ClientTelemetry.Name}\r\n"
            + $"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: {key}\r\nSec-WebSocket-Protocol: {Protocol}\r\n"
            + (cluster is null ? "\r\n" : $"{ClusterGuard.Header}: {cluster}\r\n\r\n")));
        var lines = ReadHead(connection);
        var isAccepted = lines[0].Split(' ') is [_, "101", ..]
            && Find("Sec-WebSocket-Accept") == Sign(key) && Find("Sec-WebSocket-Protocol") == Protocol;
        return new UpgradeResponse(isAccepted, Find(ClusterGuard.Header));

        string? Find(string name) =>
            Array.Find(lines, line => line.StartsWith($"{name}:", StringComparison.OrdinalIgnoreCase))?[(name.Length + 1)..].Trim();
    }

    [SuppressMessage("Security", "CA5350", Justification = "The protocol prescribes SHA-1, and does not rely on its strength.")]
    private static string Sign(string key) => Convert.ToBase64String(SHA1.HashData(Encoding.ASCII.GetBytes(key + KeySuffix)));

    /// <summary>Returns the lines of the head; one empty line if the server sends something else, such as a frame of HTTP/2.</summary>
    private static string[] ReadHead(Stream connection)
    {
        var (head, length) = (new byte[HeadBytesMax], 0);
        while (length < head.Length && (length == 0 || head[0] == 'H') && connection.Read(head.AsSpan(length)) is > 0 and var count)
        {
            length += count;
            if (head.AsSpan(0, length).IndexOf("\r\n\r\n"u8) is >= 0 and var end)
            {
                return Encoding.Latin1.GetString(head, 0, end).Split("\r\n");
            }
        }

        return [string.Empty];
    }
}
