using Coordination.Server.Hosting;

namespace CompiledPrograms;

internal static class Program
{
    private static Task<int> Main(string[] arguments) => Path.GetFileName(Environment.ProcessPath) switch
    {
        "coordctl" => Coordination.Ctl.Program.Main(arguments),
        "coordination-proxy" => Coordination.Proxy.Program.Main(arguments),
        _ => NodeProcess.RunAsync(arguments),
    };
}
