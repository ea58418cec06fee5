using System.Buffers.Binary;
using Google.Protobuf;

namespace Coordination.Api.Tests.Admission;

/// <summary>Requests that a greedy client sends at the same time.</summary>
/// <param name="Path">The gRPC method, or the HTTP verb and path.</param>
/// <param name="Count">The number of requests.</param>
/// <param name="Body">Returns the body of the request with a number.</param>
internal sealed record Load(string Path, int Count, Func<int, byte[]> Body)
{
    public Manner Manner { get; init; }

    public Port Port { get; init; }

    /// <summary>Gets a value that indicates whether the client opens another connection when one has no more streams.</summary>
    public bool OpensConnections { get; init; }

    public bool IsOfRoot { get; init; }

    /// <summary>Gets a text that at least one outcome must contain, which shows that the load has reached what it is meant for.</summary>
    public string Expected { get; init; } = "";

    public bool IsGrpc => Path.StartsWith('/');

    public static byte[] Frame(IMessage message) => Frame(message.ToByteArray());

    public static byte[] Frame(byte[] message)
    {
        byte[] frame = [0, 0, 0, 0, 0, .. message];
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(1), message.Length);
        return frame;
    }
}

/// <summary>How the client treats its calls.</summary>
internal enum Manner
{
    /// <summary>It reads each response to its end.</summary>
    Reads,

    /// <summary>It reads only the headers, and keeps the calls open.</summary>
    Stalls,

    /// <summary>It leaves calls waiting until the member refuses one.</summary>
    Leaks,

    /// <summary>It leaks calls whose requests never end.</summary>
    NeverEnds,
}

internal enum Port
{
    Clients,
    Consul,
    Lists,
}
