// An Orleans application without a database. The show starts its processes, changes the cluster under load, and checks the sums.
// usage: dotnet run --project examples/OrleansCluster -- [--size SILOS] [--port FIRST]     the show, with 4 to 7 silos
//        dotnet run --project examples/OrleansCluster -- --silo NUMBER                     one silo, 1 to 16
//        dotnet run --project examples/OrleansCluster -- --web NUMBER                      one front end, 1 or 2
using OrleansCluster;

var settings = new ConfigurationBuilder().AddCommandLine(args).Build();
var ports = new Ports(settings.GetValue("port", 5010));
using var host = settings.GetValue<int?>("silo") is { } silo ? BankSilo.Build(silo, ports)
    : settings.GetValue<int?>("web") is { } web ? FrontEnd.Build(web, ports)
    : null;
if (host is null)
{
    return await Show.RunAsync(settings.GetValue("size", Show.SizeMax), ports);
}

if (settings.GetValue<bool>("child"))
{
    ChildProcess.FollowParent(host.Services.GetRequiredService<IHostApplicationLifetime>());
}

await host.RunAsync();
return 0;
