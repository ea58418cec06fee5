namespace Coordination.Examples.Tests;

/// <summary>Follows docs/operations/five-commands.md in a network that has the page's addresses.</summary>
public sealed class FiveCommandsTests
{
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

    /// <summary>Only the backups and their key are left of the cluster, and its name leads to a new machine.</summary>
    private const string Loss = """
        expect 'ls backups | grep -c json' 1
        kill -9 $(jobs -p)
        wait
        rm -r 10.0.0.?.etcd
        unset ETCD_CLUSTER_ADDRESS
        resolve 10.0.0.4
        coordctl backup restore backups --encryption-key-file=backup.key --address=10.0.0.4
        coordinator --address=10.0.0.4 --init
        coordination-proxy --join=proxy-token
        export ETCDCTL_ENDPOINTS=$tickets HOME=$PWD/application
        mkdir site && echo Hello > site/index.html
        env coordctl run --service tickets --port 8000 --address 127.0.0.1 -- python3 -m http.server -b 127.0.0.1 -d site 8000 &> run.log &
        expect 'curl -s http://127.0.0.1:8080/tickets/' Hello
        echo served
        """;

    [Fact]
    [Trait("Tier", "Long")]
    public Task With_a_DNS_name_the_settings_outlast_the_loss_of_all_machines() =>
        FiveCommandScript.Run("resolve 10.0.0.1; export ETCD_CLUSTER_ADDRESS=store.test", Loss);

    [Fact]
    public async Task Five_commands_give_three_members_a_proxy_and_an_application_and_two_more_give_backups()
    {
        var commands = PageScript.BlocksOf(FiveCommandScript.Page).Where(static block => block.Groups["language"].Value == "sh")
            .SelectMany(static block => block.Groups["text"].Value.Split('\n', StringSplitOptions.RemoveEmptyEntries));

        Assert.Equal(5 + 2, commands.Count());
        await FiveCommandScript.Run(before: "", Application);
    }
}
