using Coordination.Replication.Directories;
using Coordination.Server.Configuration;
using Coordination.Server.Listening;
using Coordination.Storage.Files;

namespace Coordination.Server.Tests.Configuration;

/// <summary>The forms and limits of single settings, and the rules between several.</summary>
public sealed class SettingValueTests
{
    [Theory]
    [InlineData("0", "2147483648")]
    [InlineData("-1", "")]
    [InlineData("8589934592", "8589934592")]
    public void A_quota_of_zero_is_the_default_and_a_negative_one_is_none(string text, string bytes) =>
        Assert.Equal(bytes, $"{Configurations.Run($"--quota-backend-bytes={text}").QuotaBytes}");

    [Theory]
    [InlineData("periodic", "0", null, null)]
    [InlineData("periodic", "0h", null, null)]
    [InlineData("periodic", "2", 120, null)]
    [InlineData("periodic", "30m", 30, null)]
    [InlineData("revision", "1000", null, 1000L)]
    [InlineData("revision", "0", null, null)]
    public void Auto_compaction_means_time_or_revisions(string mode, string retention, int? minutes, long? revisions)
    {
        var options =
            Configurations.Run($"--auto-compaction-mode={mode}", $"--auto-compaction-retention={retention}").AutoCompaction;

        Assert.Equal(minutes, (int?)options.Period?.TotalMinutes);
        Assert.Equal(revisions, options.Revisions);
        Assert.Equal(minutes is not null || revisions is not null, options.IsOn);
        Assert.False(options.CompactsWhenFull);

        // Without this time, no alarm is ever disarmed.
        Assert.Equal(options.IsOn, options.KeptWhenFull is not null);
    }

    [Fact]
    public void Without_a_retention_the_last_five_minutes_are_kept_when_the_member_is_full()
    {
        var options = Configurations.Run().AutoCompaction;

        Assert.True(options.CompactsWhenFull);
        Assert.Equal(TimeSpan.FromMinutes(5), options.KeptWhenFull);
    }

    [Theory]
    [InlineData("revision", "5m")]
    [InlineData("periodic", "-5m")]
    [InlineData("periodic", "-5")]
    [InlineData("periodic", "x")]
    [InlineData("periodic", "99999999999")]
    public void A_retention_that_does_not_fit_the_mode_is_refused(string mode, string retention) => Assert.StartsWith(
        $"--auto-compaction-retention={retention} must be",
        Configurations.Refuse($"--auto-compaction-mode={mode}", $"--auto-compaction-retention={retention}"),
        StringComparison.Ordinal);

    [Theory]
    [InlineData("--heartbeat-interval=500", "--heartbeat-interval")]
    [InlineData("--election-timeout=400", "--heartbeat-interval")]
    [InlineData("--election-timeout=60000", "in milliseconds")]
    [InlineData("--heartbeat-interval=0", "in milliseconds")]
    [InlineData("--heartbeat-interval=9223372036854775807", "in milliseconds")]
    [InlineData("--auth-token-ttl=9223372036854775807", "in seconds")]
    [InlineData("--heartbeat-interval=100ms", "in milliseconds")]
    [InlineData("--max-concurrent-streams=5000000000", "4294967295")]
    [InlineData("--max-request-bytes=0", "whole number")]
    [InlineData("--max-request-bytes=104857601", "104857600")]
    [InlineData("--max-txn-ops=-1", "whole number")]
    [InlineData("--snapshot-count=1.5", "whole number")]
    [InlineData("--grpc-keepalive-interval=500ms", "at least 1s")]
    [InlineData("--grpc-keepalive-timeout=-1s", "negative")]
    [InlineData("--grpc-keepalive-min-time=5", "such as 300ms")]
    [InlineData("--watch-progress-notify-interval=1ms", "at least 100ms")]
    [InlineData("--watch-progress-notify-interval=2562048h", "up to 2562047h")]
    [InlineData("--auto-compaction-retention=2562048", "up to 2562047h")]
    [InlineData("--log-level=trace", "debug or info")]
    [InlineData("--log-outputs=stderr,,stdout", "none of them empty")]
    [InlineData("--name=", "must not be empty")]
    [InlineData("--initial-cluster-state=old", "new or existing")]
    [InlineData("--pre-vote=yes", "true or false")]
    [InlineData("--feature-gates=LeaseCheckpoint", "pairs such as")]
    [InlineData("--feature-gates=Bogus=true", "not a feature gate")]
    [InlineData("--enable-lease-checkpoint-persist", "--enable-lease-checkpoint")]
    [InlineData("--distributed-tracing-sampling-rate=1000001", "1000000")]
    public void A_value_out_of_bounds_is_refused_with_what_would_do(string argument, string hint)
    {
        var message = Configurations.Refuse(argument);

        Assert.Contains(hint, message, StringComparison.Ordinal);
        Assert.DoesNotContain("problems", message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("http://127.0.0.1")]
    [InlineData("127.0.0.1:2379")]
    [InlineData("http://127.0.0.1:2379/")]
    [InlineData("http://127.0.0.1:2379/path")]
    [InlineData("http://user@127.0.0.1:2379")]
    [InlineData("http://127.0.0.1:99999")]
    [InlineData("http://:2379")]
    [InlineData("http://example.org:2379")]
    [InlineData("http://127.0.0.1:2379,")]
    [InlineData("ftp://127.0.0.1:2379")]
    [InlineData("unix://")]
    [InlineData("unix:/run/a.sock")]
    [InlineData("unix://a%20b")]
    [InlineData("unix:///run/0123456789012345678901234567890123456789012345678901234567890123456789012345678901234567890123456789.sock")]
    [InlineData("unixs://")]
    [InlineData("")]
    public void A_url_that_cannot_be_listened_on_is_refused(string url) => Assert.StartsWith(
        $"--listen-client-urls={url} ",
        Configurations.Refuse($"--listen-client-urls={url}", "--advertise-client-urls=http://127.0.0.1:2379"),
        StringComparison.Ordinal);

    [Fact]
    public void Several_urls_are_kept_as_they_were_written()
    {
        var options = Configurations.Run(
            "--listen-client-urls=http://127.0.0.1:80, http://[::1]:2379,http://localhost:0",
            "--advertise-client-urls=http://etcd-0.example.org:80,http://10.0.0.1:2379");

        Assert.Equal(
            ["http://127.0.0.1:80", "http://[::1]:2379", "http://localhost:0"], options.ListenClientUrls.Select(url => url.OriginalString));
        Assert.Equal(
            ["http://etcd-0.example.org:80", "http://10.0.0.1:2379"], options.AdvertiseClientUrls.Select(url => url.OriginalString));
    }

    [Fact]
    public void Unix_sockets_are_files_in_the_working_directory_or_paths()
    {
        var options = Configurations.Run(
            "--name=m1", "--listen-client-urls=unix://localhost:2379,unix://localhost:1,http://localhost:1",
            "--advertise-client-urls=unix://localhost:2379", "--listen-peer-urls=unix:///run/Peer.sock",
            "--initial-advertise-peer-urls=unix:///run/Peer.sock", "--initial-cluster=m1=unix:///run/Peer.sock,m2=unix://m2:0");

        Assert.Equal(
            ["localhost:2379", "localhost:1", "127.0.0.1:1"], options.ListenClientUrls.Select(url => ListenUrls.From(url).ToString()));
        Assert.Equal("/run/Peer.sock", ListenUrls.From(options.ListenPeerUrls[0]).ToString());
        Assert.Equal("unix://m2:0", options.InitialCluster["m2"][0].OriginalString);
    }

    [Fact]
    public void Two_lists_cannot_use_one_socket() => Assert.Contains(
        "both use the socket /run/a; give each a file of its own",
        Configurations.Refuse("--listen-peer-urls=unix:///run/a", "--listen-metrics-urls=unix:///run/a"), StringComparison.Ordinal);

    [Fact]
    public void Listening_elsewhere_needs_an_advertised_url() => Assert.Contains(
        "needs --advertise-client-urls", Configurations.Refuse("--listen-client-urls=http://127.0.0.1:2379"), StringComparison.Ordinal);

    [Fact]
    public void Advertising_no_address_is_noted() => Assert.Contains(
        "no address that another machine can reach",
        Assert.Single(Configurations.Notices(
            [], "--listen-client-urls=http://0.0.0.0:2379", "--advertise-client-urls=http://0.0.0.0:2379")),
        StringComparison.Ordinal);

    [Theory]
    [InlineData("--listen-peer-urls=http://localhost:2379")]
    [InlineData("--listen-peer-urls=http://127.0.0.1:2379")]
    [InlineData("--listen-peer-urls=http://0.0.0.0:2379")]
    [InlineData("--listen-metrics-urls=http://127.0.0.1:2379")]
    [InlineData("--listen-metrics-urls=http://127.0.0.1:1,http://[::]:1")]
    public void Two_lists_cannot_use_one_port(string argument) => Assert.Contains(
        "give each a port of its own", Configurations.Refuse(argument), StringComparison.Ordinal);

    [Fact]
    public void The_cluster_follows_the_name_and_the_peer_urls()
    {
        var options = Configurations.Run("--name=n1", "--initial-advertise-peer-urls=http://10.0.0.1:2380");

        Assert.Equal("http://10.0.0.1:2380", Assert.Single(options.InitialCluster["n1"]).OriginalString);
        Assert.Equal(
            Configurations.Text(options),
            Configurations.Text(Configurations.Run(
                "--name=n1", "--initial-advertise-peer-urls=http://10.0.0.1:2380", "--initial-cluster=n1=http://10.0.0.1:2380")));
    }

    [Fact]
    public void A_new_member_accepts_the_list_that_member_add_prints_while_others_have_not_started()
    {
        var options = Configurations.Run(
            "--initial-cluster-state=existing", "--initial-cluster=a=http://a:2380,=http://b:2380,default=http://localhost:2380");

        Assert.Equal([new Uri("http://a:2380")], options.InitialCluster["a"]);
    }

    [Theory]
    [InlineData("--initial-cluster=other=http://localhost:2380", "does not name this member, 'default'")]
    [InlineData("--initial-cluster=default=http://10.0.0.1:2380", "different URLs for this member")]
    [InlineData("--initial-cluster=default=http://localhost:2380,b=http://localhost:2380", "gives http://localhost:2380 to two members")]
    [InlineData("--initial-cluster=default=http://localhost:2380,=http://b:2380", "has no name for http://b:2380")]
    [InlineData("--initial-cluster=http://localhost:2380", "must be a list such as")]
    [InlineData("--initial-cluster=default=localhost:2380", "of the form http://host:port")]
    public void A_cluster_that_contradicts_the_rest_is_refused(string argument, string hint) =>
        Assert.Contains(hint, Configurations.Refuse(argument), StringComparison.Ordinal);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Only_an_added_member_restarts_with_a_list_that_omits_it(bool hasJoined)
    {
        var folder = Directory.CreateTempSubdirectory("coordination-added-");
        try
        {
            var identity = Server.Identity.DataDirectory.InitialIdentityOf(NodeOptions.Default) with { HasJoined = hasJoined };
            IdentityFile.Write(RealFileSystem.Instance, folder.FullName, identity);
            string[] flags = [$"--data-dir={folder}", "--initial-cluster=a=http://10.0.0.1:2380,b=http://10.0.0.2:2380"];

            if (hasJoined)
            {
                Assert.Equal(["default"], Configurations.Run(flags).InitialCluster.Keys);
            }
            else
            {
                Assert.Contains("does not name this member", Configurations.Refuse(flags), StringComparison.Ordinal);
            }
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Fact]
    public void Feature_gates_switch_the_checkpoints_of_leases()
    {
        var options = Configurations.Run("--feature-gates=LeaseCheckpoint=true,LeaseCheckpointPersist=true");

        Assert.True(options.LeaseCheckpoint);
        Assert.True(options.LeaseCheckpointPersist);
        Assert.Contains(
            "contradicts",
            Configurations.Refuse("--feature-gates=LeaseCheckpoint=true", "--enable-lease-checkpoint=false"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--feature-gates=InitialCorruptCheck=true,CompactHashCheck=true", "--compact-hash-check-time=5m")]
    [InlineData(
        "--experimental-initial-corrupt-check", "--experimental-compact-hash-check-enabled", "--experimental-compact-hash-check-time=5m")]
    public void Data_of_members_are_compared_with_the_flags_of_etcd_3_5_and_the_feature_gates_of_3_6(params string[] arguments)
    {
        var options = Configurations.Run(arguments);

        Assert.Equal((true, TimeSpan.FromMinutes(5)), (options.InitialCorruptCheck, options.CompactHashCheckInterval));
        Assert.Equal((false, null), (NodeOptions.Default.InitialCorruptCheck, NodeOptions.Default.CompactHashCheckInterval));
    }

    [Fact]
    public void Tracing_is_there_when_it_is_on()
    {
        var options = Configurations.Run(
            "--enable-distributed-tracing", "--distributed-tracing-address=c:4317", "--experimental-distributed-tracing-sampling-rate=10");

        Assert.Equal(new TracingOptions("c:4317", "etcd", string.Empty, 10), options.Tracing);
    }
}
