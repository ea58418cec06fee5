using Coordination.Benchmarks.Chart;
using Coordination.Benchmarks.ClientPort;
using Coordination.Benchmarks.Copies;
using Coordination.Benchmarks.Discovery;
using Coordination.Benchmarks.History;
using Coordination.Benchmarks.Leaders;
using Coordination.Benchmarks.Light;
using Coordination.Benchmarks.Load;
using Coordination.Benchmarks.Locks;
using Coordination.Benchmarks.Outage;
using Coordination.Benchmarks.Partitions;
using Coordination.Benchmarks.Profile;
using Coordination.Benchmarks.Proxies;
using Coordination.Benchmarks.Raft;
using Coordination.Benchmarks.Recipes;
using Coordination.Benchmarks.Rollouts;
using Coordination.Benchmarks.Scale;
using Coordination.Benchmarks.Shop;
using Coordination.Benchmarks.Silos;
using Coordination.Benchmarks.Sites;
using Coordination.Benchmarks.State;
using Coordination.Benchmarks.Storage;
using Coordination.Benchmarks.Web;
using Coordination.Benchmarks.WebConsole;

return args switch
{
    ["raft"] => ProposeBenchmarks.Run(),
    ["wal", .. var rest] => WalBenchmark.Run(rest),
    ["load", .. var options] => LoadCommand.Run(options),
    ["light", .. var rest] => await LightCommand.RunAsync(rest),
    ["outage", .. var rest] => await OutageCommand.RunAsync(rest),
    ["history", .. var rest] => await HistoryCommand.RunAsync(rest),
    ["backup", var server, var coordctl, var size] when int.TryParse(size, out var megabytes) =>
        await CopiesCommand.RunBackupAsync(server, coordctl, (long)megabytes << 20),
    ["copies", .. var rest] => await CopiesCommand.RunAsync(rest),
    ["partitions", .. var rest] => await PartitionsCommand.RunAsync(rest),
    ["scale", .. var rest] => await ScaleCommand.RunAsync(rest),
    ["recipes", .. var rest] => await RecipesCommand.RunAsync(rest),
    ["locks", .. var rest] => await LocksCommand.RunAsync(rest),
    ["timelines", var coordinator] => await TimelinesCommand.RunAsync(coordinator),
    ["sessions", var coordinator] => await SessionsCommand.RunAsync(coordinator),
    [LockCallers.Role, var store, var address] => await LockCallers.ServeAsync(store, address),
    ["proxies", .. var rest] => await ProxiesCommand.RunAsync(rest),
    ["bad-instance", var proxy, var coordinator, .. var faults] => await BadInstanceCommand.RunAsync(proxy, coordinator, faults),
    [PlainYarp.Role, var services, .. var settings] => await PlainYarp.RunAsync(services, settings),
    ["leaders", .. var rest] => await LeadersCommand.RunAsync(rest),
    ["rollouts", .. var rest] => await RolloutsCommand.RunAsync(rest),
    ["silos", .. var rest] => await SilosCommand.RunAsync(rest),
    ["grains", var coordinator] => await GrainLocksCommand.RunAsync(coordinator),
    ["web", .. var rest] => await WebCommand.RunAsync(rest),
    ["site", .. var rest] => await SiteCommand.RunAsync(rest),
    [InstanceProcess.Role, var member, .. var numbers] => await InstanceProcess.RunAsync(member, numbers),
    ["shop"] => await ShopCommand.RunAsync(),
    ["discovery", .. var rest] => await DiscoveryCommand.RunAsync(rest),
    ["console", .. var rest] => await ConsoleCommand.RunAsync(rest),
    ["authority"] => await AuthorityBenchmark.RunAsync(),
    ["state", .. var rest] => StateBenchmark.Run(rest),
    ["allocations", .. var rest] => await AllocationSamples.RunAsync(rest),
    ["chart"] => ChartCommand.Run(),
    _ => Usage(),
};

static int Usage()
{
    Console.Error.WriteLine(
        "usage: dotnet run -c Release --project tests/Coordination.Benchmarks -- "
        + "raft | wal [directory] | state [directory] | authority | load [options] | load --help | light COORDINATOR [seconds] | "
        + "history COORDINATOR [seconds] | outage COORDINATOR [options] | copies COORDINATOR [megabytes [copy]] | "
        + "backup COORDINATOR COORDCTL MEGABYTES | "
        + "partitions COORDINATOR | recipes COORDINATOR | locks COORDINATOR | proxies PROXY COORDINATOR | silos COORDINATOR | "
        + "leaders PROXY COORDINATOR | rollouts simulated | rollouts PROXY COORDINATOR | bad-instance PROXY COORDINATOR [fault] | "
        + "grains COORDINATOR | web COORDINATOR | shop | site COORDINATOR [part] | discovery COORDINATOR | console COORDINATOR | "
        + "sessions COORDINATOR | timelines COORDINATOR | scale COORDINATOR [options] | allocations PID SECONDS | chart");
    return 2;
}
