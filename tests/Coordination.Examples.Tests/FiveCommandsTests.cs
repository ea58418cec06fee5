namespace Coordination.Examples.Tests;

/// <summary>Follows docs/operations/five-commands.md in a network that has the page's addresses.</summary>
public sealed class FiveCommandsTests
{
    private const string Page = "docs/operations/five-commands.md";

    /// <summary>Each server gets its own terminal. Like a reader, the script waits for its message before the next command.</summary>
    private const string Machines = """
        for project in Coordination.Server Coordination.Ctl Coordination.Proxy; do PATH=$PATH:$PWD/artifacts/bin/$project/$build; done
        cd "$(mktemp -d)"
        export HOME=$PWD XDG_CONFIG_HOME= no_proxy='*' ETCDCTL_DIAL_TIMEOUT=30s ETCDCTL_COMMAND_TIMEOUT=60s
        for machine in 1 2 3; do ip address add 10.0.0.$machine/32 dev lo; done
        ln -s 10.0.0.1.etcd/pki/{join,proxy}-token .
        coordinator() {
            env coordinator "$@" > "${1#*=}.log" 2>&1 &
            expect "grep -c 'ready to serve' ${1#*=}.log" 1
            if [ "${1#*=}" = 10.0.0.3 ]; then expect 'cat 10.*.log | grep -c "no longer a learner"' 2; fi
        }
        coordination-proxy() { env coordination-proxy "$@" > proxy.log 2>&1 & expect "grep -c 'ready to serve' proxy.log" 1; }
        coordctl() { if [ "$1 $2" = 'backup save' ]; then env coordctl "$@" > backup.log 2>&1 & else env coordctl "$@"; fi; }
        """;

    /// <summary>The application has nothing but its setting, and continues without the first member.</summary>
    private const string Application = """
        expect 'ls backups | grep -c json' 1
        export ETCDCTL_ENDPOINTS=$tickets HOME=$PWD/application
        mkdir site && echo Hello > site/index.html
        env coordctl run --service tickets --port 8000 --address 127.0.0.1 -- python3 -m http.server -b 127.0.0.1 -d site 8000 &> run.log &
        kill -9 %1
        expect 'curl -s http://127.0.0.1:8080/tickets/' Hello
        expect 'coordctl put payments/a 1 2>&1 | grep -o "permission denied"' 'permission denied'
        echo served
        """;

    /// <summary>Only the script's mount namespace sees this hosts file.</summary>
    private const string Name = """
        echo '10.0.0.1 store.test' > hosts
        mount --bind hosts /etc/hosts
        export ETCD_CLUSTER_ADDRESS=store.test
        """;

    /// <summary>Only the backups and their key are left of the cluster, and its name leads to a new machine.</summary>
    private const string Loss = """
        expect 'ls backups | grep -c json' 1
        kill -9 $(jobs -p)
        wait
        rm -r 10.0.0.?.etcd
        unset ETCD_CLUSTER_ADDRESS
        ip address add 10.0.0.4/32 dev lo
        echo '10.0.0.4 store.test' > hosts
        coordctl backup restore backups --encryption-key-file=backup.key --address=10.0.0.4
        coordinator --address=10.0.0.4 --init
        coordination-proxy --join=proxy-token --coordinators=https://store.test:2379
        export ETCDCTL_ENDPOINTS=$tickets HOME=$PWD/application
        mkdir site && echo Hello > site/index.html
        env coordctl run --service tickets --port 8000 --address 127.0.0.1 -- python3 -m http.server -b 127.0.0.1 -d site 8000 &> run.log &
        expect 'curl -s http://127.0.0.1:8080/tickets/' Hello
        echo served
        """;

    private static string Build => $"build={new DirectoryInfo(AppContext.BaseDirectory).Name}";

    [Fact]
    [Trait("Tier", "Long")]
    public async Task With_a_DNS_name_the_settings_outlast_the_loss_of_all_machines() => Assert.EndsWith(
        "served\n", (await PageScript.Run(Page, $"{Build}\n{Machines}\n{Name}", Loss)).Output, StringComparison.Ordinal);

    [Fact]
    public async Task Five_commands_give_three_members_a_proxy_and_an_application_and_two_more_give_backups()
    {
        var commands = PageScript.BlocksOf(Page).Where(static block => block.Groups["language"].Value == "sh")
            .SelectMany(static block => block.Groups["text"].Value.Split('\n', StringSplitOptions.RemoveEmptyEntries));

        var run = await PageScript.Run(Page, $"{Build}\n{Machines}", Application);

        Assert.Equal(5 + 2, commands.Count());
        Assert.EndsWith("served\n", run.Output, StringComparison.Ordinal);
    }
}
