using Coordination.Api;
using Coordination.Server.Configuration;
using Microsoft.Extensions.Logging;

namespace Coordination.Server.Tests.Configuration;

public sealed class CommandLineTests
{
    [Fact]
    public void Without_any_setting_the_defaults_of_etcd_hold()
    {
        var options = Configurations.Run();

        Assert.Equal("default", options.Name);
        Assert.Equal("default.etcd", options.DataDirectory);
        Assert.Equal("http://localhost:2379", Assert.Single(options.ListenClientUrls).OriginalString);
        Assert.Equal("http://localhost:2380", Assert.Single(options.InitialCluster["default"]).OriginalString);
        Assert.Equal(TimeSpan.FromMilliseconds(100), options.HeartbeatInterval);
        Assert.Equal(2L * 1024 * 1024 * 1024, options.QuotaBytes);
        Assert.Equal(uint.MaxValue, options.MaxConcurrentStreams);
        Assert.False(options.AutoCompaction.IsOn);
        Assert.Null(options.Tracing);
        Assert.Empty(options.ListenMetricsUrls);
        Assert.Equal(Configurations.Text(NodeOptions.Default), Configurations.Text(options));
    }

    [Theory]
    [InlineData("--name=n1")]
    [InlineData("-name=n1")]
    [InlineData("--name", "n1")]
    [InlineData("-name", "n1")]
    [InlineData("--name=n0", "--name=n1")]
    public void A_value_may_be_given_in_every_way_of_go(params string[] arguments)
    {
        Assert.Equal("n1", Configurations.Run(arguments).Name);
        Assert.Equal("n1.etcd", Configurations.Run(arguments).DataDirectory);
    }

    [Theory]
    [InlineData("--unsafe-no-fsync", true)]
    [InlineData("-unsafe-no-fsync=T", true)]
    [InlineData("--unsafe-no-fsync=1", true)]
    [InlineData("--unsafe-no-fsync=False", false)]
    [InlineData("--unsafe-no-fsync=0", false)]
    public void A_switch_stands_alone_or_with_a_value_of_go(string argument, bool value) =>
        Assert.Equal(value, Configurations.Run(argument).UnsafeNoFsync);

    [Fact]
    public void A_switch_takes_only_a_next_word_that_is_its_value()
    {
        Assert.False(Configurations.Run("--pre-vote", "false").PreVote);

        var message = Configurations.Refuse("--pre-vote", "no");
        Assert.StartsWith("'no' is not a flag", message, StringComparison.Ordinal);
        Assert.Contains("--name=false", message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_command_line_beats_the_environment()
    {
        Dictionary<string, string> environment = new() { ["ETCD_NAME"] = "variable", ["ETCD_MAX_TXN_OPS"] = "7", ["ETCD_LOG_LEVEL"] = "" };

        var options = Configurations.Run(environment, "--name=flag");

        Assert.Equal("flag", options.Name);
        Assert.Equal(7, options.MaxTransactionOperations);
        Assert.Equal(LogLevel.Information, options.LogLevel);
    }

    [Fact]
    public void Other_variables_that_look_like_settings_are_noted_only()
    {
        Dictionary<string, string> environment = new() { ["ETCD_PORT"] = "tcp://10.0.0.1:2379", ["PATH"] = "x", ["ETCDCTL_API"] = "3" };

        Assert.Equal(
            ["The environment variable ETCD_PORT is not a setting and has no effect."], Configurations.Notices(environment));
    }

    [Fact]
    public void A_setting_is_known_under_its_older_name()
    {
        Assert.Equal(
            TimeSpan.FromSeconds(5), Configurations.Run("--experimental-watch-progress-notify-interval=5s").WatchProgressNotifyInterval);
        Assert.Equal(
            TimeSpan.FromSeconds(5),
            Configurations.Run(new Dictionary<string, string> { ["ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL"] = "5s" })
                .WatchProgressNotifyInterval);
    }

    [Fact]
    public void Two_names_of_one_setting_must_agree()
    {
        Assert.Contains(
            "keep one of them",
            Configurations.Refuse("--watch-progress-notify-interval=5s", "--experimental-watch-progress-notify-interval=6s"),
            StringComparison.Ordinal);
        Configurations.Run("--watch-progress-notify-interval=5s", "--experimental-watch-progress-notify-interval=5s");
    }

    [Fact]
    public void All_problems_are_reported_in_one_message()
    {
        var message = Configurations.Refuse(
            new Dictionary<string, string> { ["ETCD_SNAPSHOT_COUNT"] = "many" },
            "--bogus=1", "--max-txn-ops=abc", "--proxy=on", "--listen-client-urls=ftp://a:1", "extra", "--name");

        Assert.Equal(
            """
            The configuration has 7 problems:
              - 'extra' is not a flag; every flag begins with --, and a switch takes its value as --name=false.
              - --name needs a value; write --name=VALUE.
              - --bogus is not a setting; correct or remove it (--help lists them all).
              - --max-txn-ops=abc must be a whole number from 1 to 2147483647.
              - --proxy=on asks for etcd's old proxy; start coordination-proxy with the same flags instead; remove it.
              - --listen-client-urls=ftp://a:1 must be of the form http://host:port, https://host:port or unix:///path; 'ftp://a:1' is not.
              - ETCD_SNAPSHOT_COUNT=many must be a whole number from 0 to 9223372036854775807.
            """,
            message);
    }

    [Fact]
    public void A_single_problem_is_the_message() => Assert.Equal(
        "--metrics=much must be basic or extensive.", Configurations.Refuse("--metrics=much"));

    [Fact]
    public void Every_flag_of_etcd_is_known() =>
        Assert.All(EtcdFlags.All, flag => Assert.True(CommandLine.Table.Find(flag.Name) is not null, flag.Name));

    /// <summary>Uses a value that differs from every default.</summary>
    [Fact]
    public void Every_flag_of_etcd_that_has_no_effect_is_noted_or_refused_from_every_source()
    {
        foreach (var setting in OtherSettings.All)
        {
            var isOn = setting.Name == "discovery-insecure-transport";
            var value = !setting.IsBoolean ? "other" : isOn ? "false" : "true";
            CommandLineResult<NodeOptions>[] results =
            [
                CommandLine.Read([$"--{setting.Name}={value}"], new Dictionary<string, string>(), static _ => string.Empty),
                CommandLine.Read(
                    [], new Dictionary<string, string> { [CommandLine.Table.EnvironmentName(setting.Name)] = value },
                    static _ => string.Empty),
                Configurations.ReadFile($"{setting.Name}: {value}"),
            ];
            Assert.All(results, result => Assert.Matches(
                $"{setting.Name}|{CommandLine.Table.EnvironmentName(setting.Name)}",
                result switch
                {
                    CommandLineResult<NodeOptions>.Run run => Assert.Single(run.Notices),
                    CommandLineResult<NodeOptions>.Refuse refuse => refuse.Message,
                    _ => string.Empty,
                }));
        }
    }

    [Fact]
    public void Every_flag_of_etcd_may_be_given_with_its_default()
    {
        string[] arguments =
        [
            .. EtcdFlags.All.Where(static flag => flag.Default.Length > 0).Select(static flag => $"--{flag.Name}={flag.Default}"),
        ];

        // Without --auto-compaction-retention=0, a member that is nearly full compacts.
        var expected = NodeOptions.Default with { AutoCompaction = NodeOptions.Default.AutoCompaction with { KeptWhenFull = null } };
        Assert.True(arguments.Length > 60);
        Assert.Equal(Configurations.Text(expected), Configurations.Text(Configurations.Run(arguments)));
    }

    [Fact]
    public void The_defaults_in_the_help_text_are_the_defaults()
    {
        string[] arguments =
        [
            .. Settings.All.Where(setting => !setting.DefaultText.Contains('$', StringComparison.Ordinal))
                .Select(setting => $"--{setting.Name}={setting.DefaultText}"),
        ];

        Assert.Equal(Configurations.Text(NodeOptions.Default), Configurations.Text(Configurations.Run(arguments)));
    }

    [Theory]
    [InlineData("--backend-batch-limit=5", "--backend-batch-limit has no effect: the store keeps its data in another form than etcd.")]
    [InlineData("--enable-pprof", "--enable-pprof has no effect: .NET has its own profilers; use dotnet-trace and dotnet-counters.")]
    [InlineData("--client-cert-file=a", "--client-cert-file has no effect: the JSON API calls the node without a connection.")]
    [InlineData("--feature-gates=SetMemberLocalAddr=true", "The feature gate SetMemberLocalAddr has no effect.")]
    public void What_has_no_effect_is_noted(string argument, string notice) => Assert.Equal([notice], Configurations.Notices([], argument));

    /// <summary>All other settings of etcd that are missing here are noted.</summary>
    [Fact]
    public void Only_settings_whose_absence_would_be_unsafe_are_refused() => Assert.Equal(
        ["proxy"],
        OtherSettings.All.OfType<RefusedSetting>().Select(static setting => setting.Name).Order(StringComparer.Ordinal));

    [Theory]
    [InlineData("--proxy=on")]
    public void A_setting_whose_absence_would_be_unsafe_is_refused_by_name(string argument)
    {
        var message = Configurations.Refuse(argument);

        Assert.StartsWith(argument.Split('=')[0], message, StringComparison.Ordinal);
        Assert.EndsWith("; remove it.", message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("multiple discovery", "--discovery-srv=a.test", "--initial-cluster=default=http://localhost:2380")]
    [InlineData("multiple discovery or bootstrap flags are set", "--discovery-srv=a.test", "--discovery-token=t")]
    [InlineData("--discovery-token and --discovery-endpoints belong together", "--discovery-token=t")]
    public void Contradicting_ways_to_find_members_are_refused(string message, params string[] arguments) =>
        Assert.StartsWith(message, Configurations.Refuse(arguments), StringComparison.Ordinal);

    [Theory]
    [InlineData("balancer.test:2379")]
    [InlineData("https://balancer.test")]
    [InlineData("*.test")]
    public void A_certificate_takes_only_hosts(string host) => Assert.Contains(
        "without a scheme, port or wildcard", Configurations.Refuse("--init", "--address=10.0.0.1", $"--certificate-hosts={host}"),
        StringComparison.Ordinal);

    [Theory]
    [InlineData("--help")]
    [InlineData("-h")]
    [InlineData("--name=x", "-help", "--bogus")]
    public void Help_lists_every_setting_and_its_variable(params string[] arguments)
    {
        var help = Configurations.Show(arguments);

        Assert.All(Settings.All, setting =>
        {
            Assert.Contains($"--{setting.Name} ", help, StringComparison.Ordinal);
            Assert.Contains(CommandLine.Table.EnvironmentName(setting.Name), help, StringComparison.Ordinal);
        });
        Assert.All(help.Split('\n'), line => Assert.True(line.Length <= 140, line));
    }

    [Fact]
    public void Help_begins_with_the_common_flags() => Assert.Contains(
        "  --data-dir ", Configurations.Show("--help").Split("exit.\n\nCommon flags:")[1].Split("\n\n")[0], StringComparison.Ordinal);

    [Fact]
    public void A_build_without_dev_mode_says_where_to_find_it() =>
        Assert.Contains("Use the .NET tool", Configurations.Refuse("--dev"), StringComparison.Ordinal);

    [Fact]
    public void Version_begins_with_the_line_that_scripts_parse_and_then_names_the_program()
    {
        var lines = Configurations.Show("--version").Split('\n');

        Assert.Equal($"etcd Version: {EtcdVersion.Server}", lines[0]);
        Assert.Matches(@"^coordinator \d+\.\d+\.\d+", lines[1]);
    }

    [Fact]
    public void Every_setting_says_what_it_does() => Assert.All(Settings.All, setting =>
    {
        Assert.EndsWith(".", setting.Help, StringComparison.Ordinal);
        Assert.Matches("^[a-z0-9-]+$", setting.Name);
    });
}
