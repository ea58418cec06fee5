namespace Coordination.Api.V2;

/// <summary>Ends a request of the v2 API with an error.</summary>
/// <param name="error">The error.</param>
/// <param name="index">The revision of the store that the request read; 0 if it read nothing.</param>
internal sealed class V2Exception(V2Error error, long index = 0) : Exception(error.Message)
{
    public V2Error Error => error;

    public long Index => index;
}
