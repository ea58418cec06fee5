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
    }
}
