using Coordination.Protocol.V1;
using Grpc.Core;

namespace Coordination.Ctl.Connections;

/// <summary>Reads from the Trust service. etcd and earlier releases lack the service, or some of its methods.</summary>
internal static class TrustCalls
{
    /// <summary>Returns the built-in CA; null if the cluster has none.</summary>
    public static async Task<GetAuthorityResponse?> FindAuthorityAsync(this Connection connection) =>
        await CallAsync(connection, static (trust, call) => trust.GetAuthorityAsync(new(), call)) is { Certificate.IsEmpty: false } found
            ? found
            : null;

    /// <summary>Returns the built-in CA with its key; null if the member has an earlier release.</summary>
    public static Task<ExportAuthorityResponse?> ExportAuthorityAsync(this Connection connection) =>
        CallAsync(connection, static (trust, call) => trust.ExportAuthorityAsync(new(), call));

    /// <summary>Returns the settings of a cluster with the built-in CA; none if the member has an earlier release.</summary>
    public static async Task<IReadOnlyList<SettingInfo>> ListSettingsAsync(this Connection connection) =>
        (await CallAsync(connection, static (trust, call) => trust.ListSettingsAsync(new(), call)))?.Settings ?? [];

    private static async Task<T?> CallAsync<T>(Connection connection, Func<Trust.TrustClient, CallOptions, AsyncUnaryCall<T>> call)
        where T : class
    {
        try
        {
            return await connection.CallAsync((server, options) => call(new Trust.TrustClient(server.Calls), options));
        }
        catch (RpcException error) when (error.StatusCode == StatusCode.Unimplemented)
        {
            return null;
        }
    }
}
