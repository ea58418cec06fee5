using Coordination.Client;
using Coordination.Protocol.V1;

namespace Coordination.Api.Locking;

/// <summary>Checks the requests of a lock stream.</summary>
internal static class LockStreamRules
{
    /// <summary>Fits every name and value of the HTTP API. An acquisition contains its name three times.</summary>
    public const int OperationBytesMax = 8 << 10;

    public const int ValueBytesMax = 4096;

    /// <summary>Returns the first rule that a request breaks; null if it is valid.</summary>
    /// <param name="request">The request.</param>
    /// <param name="lastNumber">The number of the stream's last operation; 0 for none.</param>
    public static string? FindViolation(LockStreamRequest request, long lastNumber)
    {
        if (request.Hello is not null)
        {
            return "a hello must be the first request, and have no operations";
        }

        if (request.Operations.Count > LockStreamClient.OperationsMax)
        {
            return $"a request can have up to {LockStreamClient.OperationsMax} operations";
        }

        foreach (var operation in request.Operations)
        {
            if (operation.Number <= lastNumber)
            {
                return $"operation {operation.Number} follows {lastNumber}; the numbers must increase";
            }

            lastNumber = operation.Number;
            if (FindViolation(operation) is { } violation)
            {
                return $"operation {operation.Number} {violation}";
            }
        }

        return null;
    }

    private static string? FindViolation(LockOperation operation) => operation switch
    {
        _ when operation.CalculateSize() > OperationBytesMax => $"is too large; it can have up to {OperationBytesMax} bytes",
        { Acquire.Value.Length: > ValueBytesMax } or { Register.Value.Length: > ValueBytesMax } =>
            $"has a value of more than {ValueBytesMax} bytes",
        { KindCase: LockOperation.KindOneofCase.None } => "is empty, or of a kind that this member does not know",
        { Acquire: { Key.IsEmpty: true } or { LeaseId: 0 } or { Permits: < 1 } } => "needs a key, a lease and at least one permit",
        { Acquire: { } acquire } when !acquire.Queue.Span.EndsWith("/"u8) => "needs a queue that ends with a slash",
        { Acquire: { IsTry: true, Fence.IsEmpty: false } } => "is a try, and cannot have a fence",
        { Acquire: { FencingToken: < 0 } or { FencingToken: 0, IsGranted: true } } or { Release.FencingToken: < 0 } =>
            "has an invalid fencing token",
        { Release: { FencingToken: not 0, Key.IsEmpty: true } } or { Register.Key.IsEmpty: true } or { Observe.Key.IsEmpty: true } =>
            "needs a key",
        { Renew.LeaseId: 0 } or { Revoke.LeaseId: 0 } or { Register: { HasValue: true, LeaseId: 0 } } => "needs a lease",
        _ => null,
    };
}
