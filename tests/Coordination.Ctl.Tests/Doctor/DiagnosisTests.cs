using System.Text;
using System.Text.RegularExpressions;
using Coordination.Ctl.Connections;
using Coordination.Ctl.Doctor;
using Coordination.Ctl.Printing;
using Coordination.Protocol.Etcd;

namespace Coordination.Ctl.Tests.Doctor;

/// <summary>Gives the doctor the metrics of three members and a proxy. Each case changes those of one server.</summary>
public sealed partial class DiagnosisTests
{
    private const string Syncs = "etcd_disk_wal_fsync_duration_seconds";
    private const string Calls = """grpc_server_handled_total{grpc_service="etcdserverpb.KV",grpc_method="Put",""";
    private static readonly DateTimeOffset Now = DateTimeOffset.FromUnixTimeSeconds(1_000_000);

    /// <summary>For each alert: the metrics that cause it, and a part of the summary.</summary>
    private static readonly Dictionary<string, (string Metrics, string Summary)> Alerts = new()
    {
        ["CoordinatorHasNoLeader"] = ("etcd_server_has_leader 0", "a has no leader"),
        ["CoordinatorMemberDisconnected"] = ("""etcd_network_active_peers{Local="1",Remote="2"} 0""", "a cannot connect to b"),
        ["CoordinatorChangesLeaderOften"] = ("etcd_server_leader_changes_seen_total 4\nprocess_start_time_seconds 999400", "often"),
        ["CoordinatorPartitionHasNoLeader"] = ("""coordination_partition_has_leader{partition="2"} 0""", "Partition 2 has no leader"),
        ["CoordinatorRefusesWrites"] = ("""coordination_partition_alarm{partition="0",alarm="CORRUPT"} 1""", "differ from the others"),
        ["CoordinatorDiskIsFull"] = ("coordination_disk_full 1", "The disk of a is full"),
        ["CoordinatorStoreIsNearlyFull"] = (
            "etcd_server_quota_backend_bytes 100\ncoordination_partition_size_bytes{partition=\"0\"} 81", "The store uses 81%"),
        ["CoordinatorPartitionIsNearlyFull"] = (
            "etcd_server_quota_backend_bytes 100\ncoordination_partition_size_bytes{partition=\"1\"} 90", "Partition 1 uses 90%"),
        ["CoordinatorMemoryIsNearlyFull"] = ("coordination_state_memory_bytes 85\ncoordination_state_memory_limit_bytes 100", "85%"),
        ["CoordinatorWillBeFull"] = ("""coordination_full_in_seconds{resource="disk"} 180000""", "the disk of a is full in 2d2h"),
        ["CoordinatorDiskIsSlow"] = ($$"""{{Syncs}}_bucket{le="0.512"} 98""", "log writes of a"),
        ["CoordinatorMemberIsSlow"] = ($"{Syncs}_sum 5", "50 ms on a, and 2 ms on the other"),
        ["CoordinatorRequestsFail"] = ($"{Calls}grpc_code=\"OK\"}} 9\n{Calls}grpc_code=\"Unavailable\"}} 1", "1 of 10 Put calls"),
        ["CoordinatorClockDiffers"] = ("coordination_clock_seconds 999910", "The clock of a is 1m29s behind"),
        ["CoordinatorCertificateExpires"] = ("""coordination_certificate_expiry_seconds{file="a,\"b\""} 996400""", "a,\"b\" of a expired"),
        ["CoordinatorAuthorityExpires"] = (
            """coordination_authority_expiry_seconds{file="ca.pem",subject="CN=ca"} 5320000""", "CN=ca in ca.pem of a expires in 50d"),
        ["CoordinatorBackupIsOld"] = ("coordination_backup_age_seconds 7200\ncoordination_backup_interval_seconds 3600", "is 2h0m old"),
        ["CoordinatorBackupsFail"] = ("coordination_backup_failing 1", "last attempt to save"),
        ["CoordinatorSignInsFail"] = ("coordination_failed_sign_ins_total 4", "4 sign-ins in 3s"),
        ["CoordinatorAuditLogIsIncomplete"] = ("coordination_audit_lost_total 1", "audit log"),
        ["ProxyRequestsFail"] = ("""coordination_proxy_requests_total{service="web",code="503"} 2""", "2 of 2 requests for web"),
        ["ProxyRegistryLostInstances"] = ("""coordination_proxy_kept_instances{registry="main"} 3""", "3 instances"),
        ["ProxyCertificateExpires"] = ("""coordination_proxy_certificate_expiry_seconds{certificate="shop"} 1086400""", "expires in 1d"),
        ["ProxyCertificateIsNotRenewed"] = ("""coordination_proxy_acme_lifetime_left_ratio{host="shop"} 0.1""", "only 10 % of its"),
        ["ProxyCertificateOrderFails"] = ("""coordination_proxy_acme_failures{host="shop",reason="dns"} 2""", "for shop: dns"),
        ["ProxyRejectsDeclaration"] = ("coordination_proxy_rejected_declarations 2", "rejected 2 declarations"),
        ["ProxyIssuerFails"] = ("""coordination_proxy_issuer_failing{issuer="login"} 1""", "the issuer login"),
        ["ProxySiteIsStale"] = ("""coordination_proxy_site_stale{site="west"} 1""", "The site west is stale"),
    };

    public static TheoryData<string> AlertNames => [.. Alerts.Keys];

    [Fact]
    public void The_doctor_knows_every_alert() => Assert.Equal(
        AlertName().Matches(RepositoryFile.Read("deploy/monitoring/prometheus/alerts.yml")).Select(static alert => alert.Value).Order(),
        Alerts.Keys.Union(WorkloadTests.Causes.Keys).Append(nameof(Problem.CoordinatorsAreDown)).Order());

    [Theory, MemberData(nameof(AlertNames))]
    public void The_cause_of_an_alert_gives_one_finding(string alert)
    {
        var (metrics, summary) = Alerts[alert];
        var isProxy = alert.StartsWith("Proxy", StringComparison.Ordinal);
        var finding = Assert.Single(Diagnosis.Of(
            new Examination([Member(1, isProxy ? "" : metrics), Member(2), Member(3)]) { Proxies = [Member(4, isProxy ? metrics : "")] })
            .Findings);

        Assert.Equal(alert, finding.Problem.ToString());
        Assert.Contains(summary, finding.Summary, StringComparison.Ordinal);
        Assert.True(finding.Page.Length == 0 || RepositoryFile.Read($"docs/{finding.Page}").Length > 0);
    }

    [Theory]
    [InlineData("coordination_disk_full 1", "The disk of a is full")]
    [InlineData("coordination_disk_free_bytes 20000000", "The disk of a has only")]
    public void The_advice_for_a_full_or_nearly_full_disk_compacts_the_largest_partition(string metric, string cause)
    {
        var metrics = $"{metric}\ncoordination_partition_size_bytes{{partition=\"2\"}} 9000000";

        var finding = Assert.Single(Diagnosis.Of(new Examination([Member(1, metrics), Member(2), Member(3)])).Findings);

        Assert.StartsWith(cause, finding.Summary, StringComparison.Ordinal);
        Assert.Equal(["coordctl partitions compact 2"], finding.Commands);
    }

    [Theory]
    [InlineData("snapshot", "a cannot catch up in partition 2. Its disk lacks", "coordctl partitions compact 2")]
    [InlineData("entry", "a has stopped applying the log of partition 2. Its disk lacks", "Make the disk larger")]
    public void A_replica_that_waits_for_disk_space_is_named(string purpose, string cause, string remedy)
    {
        var missing = $$"""coordination_disk_missing_bytes{for="{{purpose}}",member="1",partition="2"} 31457280""";
        var finding = Assert.Single(
            Diagnosis.Of(new Examination([Member(1, $"coordination_disk_full 1\n{missing}"), Member(2, missing), Member(3)])).Findings);

        Assert.StartsWith(cause, finding.Summary, StringComparison.Ordinal);
        Assert.Contains(remedy, string.Join(' ', [finding.Advice, .. finding.Commands]), StringComparison.Ordinal);
        Assert.Contains(cause, Print(Down(1), Member(2, missing), Member(3)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("coordination_unusable_certificate_files 1", nameof(Problem.CertificateFilesAreUnusable))]
    [InlineData("coordination_client_memory_bytes 55\ncoordination_client_memory_limit_bytes 92", nameof(Problem.ClientMemoryIsShort))]
    [InlineData("coordination_replicas_without_room 1", nameof(Problem.ReplicaHasNoRoom))]
    public void A_failure_that_a_member_only_logs_is_named(string metric, string problem) =>
        Assert.Equal([Enum.Parse<Problem>(problem)], ProblemsOf(Member(1, metric), Member(2), Member(3)));

    [Fact]
    public void A_partition_that_only_its_witness_leads_is_named()
    {
        const string Leader = """
            coordination_partition_has_leader{partition="2"} 1
            coordination_partition_is_leader{partition="2"} 1
            """;

        Assert.Contains(
            "Partition 2 has no leader with data", Print(Down(1), Member(2), Member(3, $"{Leader}\ncoordination_is_witness 1")),
            StringComparison.Ordinal);
        Assert.Equal([Problem.MemberIsDown], ProblemsOf(Down(1), Member(2), Member(3, Leader)));
    }

    [Theory]
    [InlineData(10, true)]
    [InlineData(60, false)]
    public void A_replica_that_stays_a_few_entries_behind_is_named(int applied, bool isNamed)
    {
        const string Applied = """coordination_partition_applied_index{partition="2"}""";
        var leader = Member(1, $$"""coordination_partition_lag_entries{partition="2",To="2"} 50{{'\n'}}{{Applied}} 60""");

        Assert.Equal(isNamed ? [Problem.CoordinatorMemberIsSlow] : [], ProblemsOf(leader, Member(2, $"{Applied} {applied}"), Member(3)));
    }

    [Theory]
    [InlineData("""coordination_leadership_yielded{reason="has a full disk"} 1""", "Its reason: it has a full disk.")]
    [InlineData("""coordination_partition_change_waiting{partition="2",member="3",reason="has a full disk"} 1""", "2, because c has a")]
    public void The_reasons_of_the_planner_are_shown(string metric, string text) =>
        Assert.Contains(text, Print(Member(1, metric), Member(2), Member(3)), StringComparison.Ordinal);

    [Fact]
    public void The_full_disk_of_a_member_that_cannot_start_is_named() => Assert.Contains(
        "The disk of a is full", Print(Down(1), Member(2, """coordination_member_disk_full{member="1"} 1"""), Member(3)),
        StringComparison.Ordinal);

    [Fact]
    public void A_stalled_disk_is_named() => Assert.Contains(
        "The disk of a is stalled", Print(Member(1, "coordination_disk_stalled 1"), Member(2), Member(3)), StringComparison.Ordinal);

    [Fact]
    public void A_healthy_cluster_has_no_finding() => Assert.Equal(
        "Members that respond: 3 of 3. The leader is b.\nNo problem was found.\n",
        Print(Member(1), Member(2, "etcd_server_is_leader 1"), Member(3)));

    [Theory]
    [InlineData("off", 0, "0.02", true)]
    [InlineData("off", 7, "0.2", false)]
    [InlineData("off", 7, "0.6", true)]
    [InlineData("periodic", 0, "0.2", false)]
    [InlineData("periodic", 7, "0.6", true)]
    [InlineData("when_full", 0, "0.6", false)]
    public void History_that_can_end_in_refused_writes_is_reported_once(string mode, int compacted, string share, bool isReported)
    {
        var metrics = $$"""
            coordination_auto_compaction{mode="{{mode}}"} 1
            coordination_history_share{resource="memory"} {{share}}
            etcd_debugging_mvcc_compact_revision {{compacted}}
            """;

        Assert.Equal(
            isReported ? [Problem.CoordinatorWillBeFull] : [], ProblemsOf(Member(1, metrics), Member(2, metrics), Member(3, metrics)));
    }

    [Fact]
    public void A_member_that_doubts_its_health_checks_is_reported() => Assert.Equal(
        [Problem.ChecksAreInDoubt],
        ProblemsOf(Member(1, "coordination_checks_in_doubt 1"), Member(2, "coordination_checks_in_doubt 0"), Member(3, "")));

    [Fact]
    public void A_cluster_without_any_backup_is_reported_unless_it_is_new()
    {
        const string Old = "process_start_time_seconds 800000";

        Assert.Equal([Problem.NoBackup], ProblemsOf(Member(1, Old), Member(2, Old), Member(3, Old)));
        Assert.Empty(ProblemsOf(Member(1, Old), Member(2, Old), Member(3, $"{Old}\ncoordination_backup_age_seconds 60")));
        Assert.Empty(ProblemsOf(Member(1, "process_start_time_seconds 990000")));
        Assert.Equal([Problem.MemberIsDown], ProblemsOf(Member(1, Old), Member(2, Old), Down(3)));
    }

    [Fact]
    public void A_single_member_is_reported_if_it_is_left_of_several()
    {
        Assert.Equal([Problem.NoMemberCanFail], ProblemsOf(Member(1, "coordination_removed_members 2")));
        Assert.Empty(ProblemsOf(Member(1, "coordination_removed_members 0")));
        Assert.Empty(ProblemsOf(Member(1, "coordination_removed_members 2"), Member(2), Member(3)));
    }

    [Fact]
    public void Each_zone_is_described_and_the_witness_of_a_partition_counts()
    {
        ObservedServer[] members = [Member(1), Member(2), Member(3)];
        (members[0].Member!.Zone, members[1].Member!.Zone) = ("east", "west");
        static Protocol.V1.Partition Partition(uint id, ulong witness) => new()
        {
            Id = id,
            WitnessId = witness,
            Replicas = { new Protocol.V1.Replica { MemberId = 1 }, new Protocol.V1.Replica { MemberId = 2 } },
        };

        var safe = Diagnosis.Of(new Examination(members) { Partitions = [Partition(0, 3), Partition(1, 3)] });
        var risky = Diagnosis.Of(new Examination(members) { Partitions = [Partition(0, 3), Partition(1, 0)] });

        Assert.Empty(safe.Findings);
        Assert.Contains("The loss of zone west (b) would stop nothing.", safe.Examined);
        Assert.Contains("Members without --zone are assumed to be in other places: c.", safe.Examined);
        Assert.Equal(["east", "west"], risky.Findings.Select(static finding => finding.Subject));
        Assert.Equal("The loss of zone east (a) would stop partition 1.", risky.Findings[0].Summary);
    }

    [Fact]
    public void No_member_is_replaced_without_a_majority()
    {
        Assert.Equal([Problem.MemberIsDown], ProblemsOf(Member(1), Member(2), Down(3)));
        Assert.Equal([Problem.MajorityIsLost], ProblemsOf(Member(1), Down(2), Down(3)));
        Assert.Equal([Problem.CoordinatorsAreDown], ProblemsOf(Down(1), Down(2), Down(3)));
    }

    [Fact]
    public void An_added_member_has_no_vote_until_it_has_started()
    {
        const string Connected = """etcd_network_active_peers{Local="1",Remote="3"} 1""";
        var added = Down(3);
        added.Member!.Name = "";

        Assert.Contains(Problem.MajorityIsLost, ProblemsOf(Member(1, Connected), Down(2), added));
        Assert.Equal([Problem.MemberHasNotStarted], ProblemsOf(Member(1), added));
    }

    [Fact]
    public void A_member_that_only_this_machine_cannot_reach_is_not_down() => Assert.Equal(
        [Problem.NotExamined, Problem.MemberIsDown],
        ProblemsOf(Member(1, """etcd_network_active_peers{Local="1",Remote="2"} 1"""), Down(2), Down(3)));

    [Fact]
    public void A_slow_response_is_no_wrong_clock() => Assert.Empty(
        ProblemsOf(Member(1) with { ReadAt = (Now.AddSeconds(-30), Now.AddSeconds(30)) }, Member(2), Member(3)));

    [Fact]
    public void This_machine_is_named_if_the_members_agree()
    {
        const string Ahead = "coordination_clock_seconds 1003600";
        var finding = Assert.Single(Diagnosis.Of(new Examination([Member(1, Ahead), Member(2, Ahead), Member(3, Ahead)])).Findings);

        Assert.StartsWith("The clock of this machine is 1h0m behind that of a.", finding.Summary, StringComparison.Ordinal);
    }

    [Fact]
    public void The_name_of_a_member_stays_text_in_commands_and_on_the_terminal()
    {
        var down = Down(3);
        down.Member!.Name = "it's $(x)\u001b[2J";

        Assert.Contains(@"-- 'it'\''s $(x)?[2J'" + "\n", Print(Member(1), Member(2), down), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(3, 3, 9000, true)]
    [InlineData(3, 2, 9000, false)]
    [InlineData(3, 10, 300, false)]
    [InlineData(9, 3, 9000, false)]
    [InlineData(9, 10, 9000, true)]
    public void Many_busy_partitions_for_each_set_of_replicas_are_reported(int members, int partitions, int writes, bool isReported)
    {
        var busy = Member(1, Revisions(1 + writes)) with { Before = Member(1, Revisions(1)).Before };

        var problems = ProblemsOf([busy, .. Enumerable.Range(2, members - 1).Select(static id => Member((ulong)id))]);

        Assert.Equal(isReported, problems.Contains(Problem.TooManyBusyPartitions));

        string Revisions(int revision) => string.Join(
            '\n', Enumerable.Range(0, partitions).Select(id => $$"""coordination_partition_revision{partition="{{id}}"} {{revision}}"""));
    }

    [Fact]
    public void A_slow_leader_should_hand_over() => Assert.Contains(
        "Let b lead", Print(Member(1, $"{Syncs}_sum 80\netcd_server_is_leader 1"), Member(2), Member(3)), StringComparison.Ordinal);

    [Fact]
    public void A_disk_without_space_for_deletions_gets_no_advice_to_compact() => Assert.Contains(
        "even to delete keys", Print(Member(1, "coordination_disk_full 1\ncoordination_disk_free_bytes 1000")), StringComparison.Ordinal);

    [Fact]
    public void Equally_slow_disks_are_reported() => Assert.Contains(
        "takes 300 ms or more on most members", Print([.. new ulong[] { 1, 2, 3 }.Select(static id => Member(id, $"{Syncs}_sum 30"))]),
        StringComparison.Ordinal);

    [Fact]
    public void Stalled_disks_stop_writes_only_if_every_majority_needs_one()
    {
        const string Stalled = "coordination_disk_stalled 1", Stopped = "Writes have stopped";

        Assert.DoesNotContain(Stopped, Print(Member(1), Member(2), Member(3, Stalled)), StringComparison.Ordinal);
        Assert.Contains(Stopped, Print(Member(1), Member(2, Stalled), Member(3, Stalled)), StringComparison.Ordinal);
        Assert.Contains(Stopped, Print(Member(1), Down(2), Member(3, Stalled)), StringComparison.Ordinal);
    }

    [Fact]
    public void Endpoints_are_not_counted_as_all_members() =>
        Assert.Equal("Endpoints that respond: 1 of 1.", Diagnosis.Of(new Examination([Member(1)]) { ListFailure = "stalled" }).Examined[0]);

    private static IEnumerable<Problem> ProblemsOf(params ObservedServer[] members) =>
        Diagnosis.Of(new Examination(members)).Findings.Select(static finding => finding.Problem);

    private static string Print(params ObservedServer[] members)
    {
        var output = new OutputBuffer();
        Diagnosis.Of(new Examination(members)).ToReply().Simple(output);
        return Encoding.UTF8.GetString(output.Written);
    }

    private static ObservedServer Down(ulong id) => new(Member(id).Name) { Member = Member(id).Member, Failure = "Connection refused" };

    /// <summary>Returns a healthy member with some other metrics. All its counters were 0 at the first reading.</summary>
    private static ObservedServer Member(ulong id, string changed = "")
    {
        string[] healthy = ["coordination_clock_seconds 1000000", "etcd_server_has_leader 1", $"{Syncs}_count 100", $"{Syncs}_sum 0.2"];
        string[] lines = [.. changed.Split('\n').Concat(healthy).DistinctBy(static line => line.Split(' ')[0])];
        var name = $"{(char)('a' + id - 1)}";
        return new ObservedServer(name)
        {
            Member = new Member { ID = id, Name = name, PeerURLs = { $"http://{name}:2380" } },
            Before = new ServerMetrics(string.Join('\n', lines.Where(static line => !Counter().IsMatch(line)))),
            Now = new ServerMetrics(string.Join('\n', lines)),
            Interval = TimeSpan.FromSeconds(3),
            ReadAt = (Now.AddMilliseconds(-10), Now),
        };
    }

    [GeneratedRegex(@"(?<=- alert: )\w+")]
    private static partial Regex AlertName();

    [GeneratedRegex(@"_(total|count|sum|bucket)\b")]
    private static partial Regex Counter();
}
