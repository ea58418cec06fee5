using System.Globalization;
using System.Security.Cryptography;
using Coordination.Partitioning.Members;
using Coordination.Partitioning.Requests;
using Coordination.Replication.Metadata;
using Coordination.StateMachine.Metadata;

namespace Coordination.Api.Access;

/// <summary>
/// The keys with which members sign tokens. The private key never leaves the process that created it. The public keys are in the cluster's
/// metadata, so every member recognizes the tokens of all, and a backup does not help to forge one. Thread-safe.
/// </summary>
internal sealed class MemberKeys(ClusterMetadata metadata, ulong member) : IDisposable
{
    /// <summary>The length of the name of a key in bytes.</summary>
    public const int NameBytes = 8;

    /// <summary>The number of public keys that are kept for a member. Tokens that were created before a restart stay valid.</summary>
    private const int KeysMax = 3;

    private const string RowsBegin = "access-keys/";

    /// <summary>Created for the first token: a node without users needs no key, and some systems cannot create one.</summary>
    private readonly Lazy<ECDsa> _own = new(static () => ECDsa.Create(ECCurve.NamedCurves.nistP256));

    private readonly SemaphoreSlim _publishing = new(1);
    private volatile bool _isPublished;

    /// <summary>Signs data with the key of this process. The first call publishes the key.</summary>
    /// <exception cref="Grpc.Core.RpcException">The key could not be published.</exception>
    public async ValueTask<byte[]> SignAsync(byte[] data)
    {
        if (!_isPublished)
        {
            await PublishAsync().ConfigureAwait(false);
        }

        return _own.Value.SignData(data, HashAlgorithmName.SHA256);
    }

    /// <summary>Gets the name of the key of this process.</summary>
    public byte[] Name { get => field ??= NameOf(_own.Value.ExportSubjectPublicKeyInfo()); }

    /// <summary>Verifies a signature of any member.</summary>
    /// <param name="name">The name of the key.</param>
    /// <param name="data">The signed data.</param>
    /// <param name="signature">The signature.</param>
    public async ValueTask<bool> VerifyAsync(byte[] name, byte[] data, byte[] signature)
    {
        var key = Find(metadata.Current, name);
        if (key is null && await metadata.ReadAsync().ConfigureAwait(false) is { Snapshot: { } latest })
        {
            // The member that signed may be ahead of this one.
            key = Find(latest, name);
        }

        if (key is null)
        {
            return false;
        }

        using var signer = ECDsa.Create();
        signer.ImportSubjectPublicKeyInfo(key, out _);
        return signer.VerifyData(data, signature, HashAlgorithmName.SHA256);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_own.IsValueCreated)
        {
            _own.Value.Dispose();
        }

        _publishing.Dispose();
    }

    private static byte[] NameOf(byte[] key) => SHA256.HashData(key)[..NameBytes];

    /// <summary>The value of a row is the keys of a member, the newest first. They all have the same length.</summary>
    private static byte[]? Find(MetadataSnapshot metadata, byte[] name) => metadata.Rows
        .Where(row => row.Key.StartsWith(RowsBegin, StringComparison.Ordinal) && !IsRevoked(metadata, row.Key))
        .SelectMany(static row => Split(row.Value.Value))
        .FirstOrDefault(key => NameOf(key).AsSpan().SequenceEqual(name));

    /// <summary>
    /// With a built-in CA, a removed member could otherwise sign a token for root, and get the next CA's key. Other clusters keep its
    /// tokens valid, as etcd does.
    /// </summary>
    private static bool IsRevoked(MetadataSnapshot metadata, string row) => metadata.Rows.ContainsKey(UserDirectory.AuthorityRow)
        && MemberRows.IsRemoved(metadata, ulong.Parse(row.AsSpan(RowsBegin.Length), NumberStyles.HexNumber, CultureInfo.InvariantCulture));

    private static IEnumerable<byte[]> Split(ReadOnlyMemory<byte> keys) => keys.ToArray().Chunk(PublicKeyBytes);

    /// <summary>The length of a public key of the curve P-256 as a SubjectPublicKeyInfo.</summary>
    private const int PublicKeyBytes = 91;

    private async Task PublishAsync()
    {
        await _publishing.WaitAsync().ConfigureAwait(false);
        try
        {
            var row = RowsBegin + member.ToString("x16", CultureInfo.InvariantCulture);
            while (!_isPublished)
            {
                metadata.Current.Rows.TryGetValue(row, out var known);
                var earlier = Split(known?.Value ?? default).Take(KeysMax - 1);
                byte[] keys = [.. _own.Value.ExportSubjectPublicKeyInfo(), .. earlier.SelectMany(static key => key)];
                var condition = known is null ? MetadataCondition.Absent : MetadataCondition.AtVersion(known.Version);
                _isPublished = await metadata.WriteAsync([new MetadataWrite(row, condition, keys)]).ConfigureAwait(false);
            }
        }
        finally
        {
            _publishing.Release();
        }
    }
}
