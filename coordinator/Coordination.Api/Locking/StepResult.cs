using Coordination.Protocol.Etcd;

namespace Coordination.Api.Locking;

/// <summary>The result of a <see cref="LockStep"/>.</summary>
/// <param name="Revision">The revision of the store after it.</param>
/// <param name="Succeeded">Whether its conditions were true.</param>
/// <param name="Found">The key that it has read; null for none.</param>
internal readonly record struct StepResult(long Revision, bool Succeeded, KeyValue? Found = null)
{
    public static StepResult Of(TxnResponse response) =>
        new(response.Header.Revision, response.Succeeded, response.Responses is [{ ResponseRange.Kvs: [var first] }, ..] ? first : null);
}
