using Coordination.Client;
using Coordination.Ctl.Overview;

namespace Coordination.Ctl.Doctor;

/// <summary>Finds open clusters, certificates that expire, failed sign-ins, and gaps in audit logs.</summary>
internal static class SecurityChecks
{
    public static IEnumerable<Finding> Run(Examination cluster) =>
    [
        .. FindOpen(cluster),
        .. cluster.Responding.SelectMany(FindExpiring),
        .. cluster.Responding.SelectMany(FindExpiringAuthorities),
        .. from member in cluster.Responding
           where member.Now.Find("coordination_unusable_certificate_files") > 0
           select Finding.Warning(
               Problem.CertificateFilesAreUnusable, member.Name,
               $"The changed certificate files of {member.Name} cannot be used. It still serves with the previous ones.",
               "Correct the files before you restart the member. Its log has the reason."),
        .. from member in cluster.Responding
           let failed = member.IncreaseOf("coordination_failed_sign_ins_total")
           where failed > AttentionLimits.FailedSignInsPerSecond * member.Interval.TotalSeconds
           select Finding.Warning(
               Problem.CoordinatorSignInsFail, member.Name,
               $"{member.Name} rejected {(long)failed} sign-ins in {Ages.Format(member.Interval)}.",
               "A program has an old password, or someone is guessing passwords. The audit log shows names and addresses."),
        .. from member in cluster.Responding
           where member.Now.Find("coordination_audit_lost_total") > 0
           select new Finding(
               IsCritical: member.IncreaseOf("coordination_audit_lost_total") > 0, Problem.CoordinatorAuditLogIsIncomplete, member.Name,
               $"{member.Name} could not write all entries of its audit log since its start. It served these requests all the same.",
               "Check the free space and the permissions of the log's directory."),
    ];

    private static IEnumerable<Finding> FindOpen(Examination cluster) => cluster.Members
        .SelectMany(static member => member.Member?.ClientURLs ?? [])
        .Where(url => cluster.HasUsers == false && EndpointAddress.Read(url, hasTls: false, errors: [])
            .Any(static address => EndpointAddress.FindSocketFile(address) is null && !address.IsLoopback))
        .Take(1)
        .Select(static url => Finding.Warning(
            Problem.ClusterHasNoUsers, "",
            $"Other machines can reach the cluster at {url}, and users are disabled. Every client that can connect may do everything.",
            "Give each client a user with 'coordctl app add NAME', including proxies and backup workers. Then enable users:") with
        {
            Commands = ["coordctl user add root", "coordctl auth enable"],
            Page = "operations/applications.md",
        });

    private static IEnumerable<Finding> FindExpiring(ObservedServer member) => member.Now["coordination_certificate_expiry_seconds"]
        .Select(expiry => ClusterRules.FindExpiring(
            Problem.CoordinatorCertificateExpires, member.Name, expiry["file"], member.TimeUntil(expiry)))
        .OfType<Finding>();

    private static IEnumerable<Finding> FindExpiringAuthorities(ObservedServer member) =>
        from authority in member.Now["coordination_authority_expiry_seconds"]
        let left = member.TimeUntil(authority)
        where left < AttentionLimits.UntilAuthorityExpires
        select Finding.Warning(
            Problem.CoordinatorAuthorityExpires, member.Name,
            $"The authority {authority["subject"]} in {authority["file"]} of {member.Name} {ClusterRules.DescribeExpiry(left)}. "
            + "All its certificates end with it.",
            "Change to a new authority. If that is done, remove the old one from the file.") with
        {
            Page = "runbooks/new-authority.md",
        };
}
