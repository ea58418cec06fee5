using Coordination.Processes.Languages;
using Coordination.Recipes.Tests.Languages;
using Coordination.Recipes.Tests.Locks;
using Coordination.Recipes.Tests.Locks.Torture;
using Coordination.Recipes.Tests.Shards;
using Xunit.MicrosoftTestingPlatform;
using Xunit.Runner.InProc.SystemConsole;

namespace Coordination.Recipes.Tests;

/// <summary>Runs the tests, or a process that one of them pauses and kills.</summary>
internal static class Program
{
    private static Task<int> Main(string[] arguments) => arguments switch
    {
        [LockWorkload.Argument, var name, .. var endpoints] => LockWorkload.RunUntilInputEndsAsync(name, endpoints),
        [ReleasedClient.Argument, var folder, var name, .. var endpoints] => new ReleasedClient(folder).RunAsync(name, endpoints),
        [Worker.DotNetArgument, var settings] => DotNetWorker.RunAsync(settings),
        [LockHolderProgram.Argument, var endpoint, var prefix] => LockHolderProgram.RunAsync(endpoint, prefix),
        [ShardProgram.Argument, var folder, .. var endpoints] => ShardProgram.RunAsync(folder, endpoints),
        _ when arguments.Contains("--server") =>
            TestPlatformTestFramework.RunAsync(arguments, SelfRegisteredExtensions.AddSelfRegisteredExtensions),
        _ => ConsoleRunner.Run(arguments),
    };
}
