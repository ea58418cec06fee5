namespace Coordination.Api.Admission;

/// <summary>How a call has reached the member.</summary>
internal enum Entrance
{
    /// <summary>The fast path for unary gRPC calls.</summary>
    Unary,

    /// <summary>A unary call of a grain.</summary>
    Grain,

    /// <summary>A unary call within the process.</summary>
    Local,

    /// <summary>A stream of a grain, or gRPC in ASP.NET's pipeline.</summary>
    Stream,

    /// <summary>Plain HTTP, or a WebSocket.</summary>
    Http,
}
