using Coordination.Server.Configuration;
using Coordination.Server.Hosting;
using Coordination.Tool.Demo;
using Coordination.Tool.Dev;

namespace Coordination.Tool;

internal static class Program
{
    private static Task<int> Main(string[] arguments) => arguments switch
    {
        [DemoInstance.Argument, var id, var store] => DemoInstance.RunAsync(id, store),
        _ when arguments.Any(CommandLine.IsDevSwitch) => DevCommandLine.Read(arguments).FollowAsync(DevPlatform.RunAsync),
        _ => NodeProcess.RunAsync(arguments),
    };
}
