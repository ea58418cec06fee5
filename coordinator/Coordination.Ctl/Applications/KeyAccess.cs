using Coordination.Ctl.Keys;
using Coordination.Protocol.Etcd;
using Google.Protobuf;

namespace Coordination.Ctl.Applications;

/// <summary>A permission of a role, as a value.</summary>
/// <param name="Key">The first key.</param>
/// <param name="End">The end of the range; empty for a single key.</param>
/// <param name="Type">What it allows.</param>
internal sealed record KeyAccess(ByteString Key, ByteString End, Permission.Types.Type Type)
{
    public bool CanWrite => Type != Permission.Types.Type.Read;

    /// <summary>Gets the key, or the prefix with an asterisk.</summary>
    public string Pattern => End.IsEmpty ? Key.ToStringUtf8() : $"{Key.ToStringUtf8().TrimEnd('\0')}*";

    public Client.KeyRange Range => End.IsEmpty ? Client.KeyRange.Of(Key.Memory)
        : End == KeyArguments.Zero ? Client.KeyRange.From(Key.Memory)
        : Client.KeyRange.Between(Key.Memory, End.Memory);

    public static KeyAccess Of(Permission permission) => new(permission.Key, permission.RangeEnd, permission.PermType);

    /// <param name="pattern">A key, or a prefix that ends in an asterisk.</param>
    public static KeyAccess Read(string pattern)
    {
        var (key, end) = KeyArguments.Range([pattern.EndsWith('*') ? pattern[..^1] : pattern], isPrefix: pattern.EndsWith('*'));
        return new KeyAccess(key, end, Permission.Types.Type.Read);
    }

    /// <inheritdoc cref="Read"/>
    public static KeyAccess Write(string pattern) => Read(pattern) with { Type = Permission.Types.Type.Readwrite };

    public bool Overlaps(KeyAccess other) => Range.Contains(other.Key.Memory) || other.Range.Contains(Key.Memory);
}
