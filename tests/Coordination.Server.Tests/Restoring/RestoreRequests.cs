using Coordination.Server.Identity;
using Coordination.Snapshots;

namespace Coordination.Server.Tests.Restoring;

internal static class RestoreRequests
{
    /// <summary>Returns the request for the only member of a cluster with the default settings.</summary>
    public static RestoreRequest ForSingleNode(string snapshot, string dataDirectory) =>
        new(snapshot, dataDirectory, DataDirectory.InitialIdentityOf(NodeOptions.Default));
}
