using Coordination.Client;

namespace Coordination.Ctl.Doctor;

/// <summary>Finds members and endpoints that belong to different clusters. Each cluster can look healthy on its own.</summary>
internal static class SplitChecks
{
    public static IEnumerable<Finding> Run(Examination cluster)
    {
        // A balancer can pass the two readings to different clusters.
        string[] groups =
        [
            .. from server in cluster.Members.Concat(cluster.OtherEndpoints)
               from id in new[] { server.Before.Cluster, server.Now.Cluster }.OfType<string>().Distinct()
               group server.Name by id into names
               select $"{names.Key} ({string.Join(", ", names)})",
        ];
        if (groups.Length > 1)
        {
            yield return Finding.Critical(
                Problem.SeveralClusters, "",
                $"The servers belong to {groups.Length} clusters: {string.Join("; ", groups)}. Each has its own data, locks and leaders.",
                "List the endpoints of one cluster only, also in applications and balancers. After a restore or the loss of a data "
                + "directory, stop the members that do not have the current data.");
        }
        else if (IsRestored(cluster) && cluster.Responding.FirstOrDefault(RejectsPeers) is { } called)
        {
            yield return Finding.Critical(
                Problem.SeveralClusters, "",
                $"This cluster was restored, and {called.Name} rejects peers without a certificate of its CA. If they are members from "
                + "before the restore, they can still serve applications as a second cluster.",
                "Find their addresses in its log, after 'rejected connection on peer endpoint'. Stop them, and let them join with empty "
                + "data directories.");
        }
    }

    /// <summary>A restore can create a new built-in CA. Old members then fail the TLS handshake, and never learn of it.</summary>
    private static bool IsRestored(Examination cluster) => cluster.HasBuiltInCa
        && cluster.Partitions.SelectMany(static partition => partition.Replicas).Any(static one => RevisionLeap.IsTermOfRestore(one.Term));

    private static bool RejectsPeers(ObservedServer member) =>
        member.IncreaseOf("coordination_tls_rejected_connections_total", static sample => sample["endpoint"] == "peer") > 0;
}
