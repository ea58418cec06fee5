// An Orleans application without a database. The show starts its processes, changes the cluster under load, and checks the sums.
// usage: dotnet run --project examples/OrleansCluster -- [--size SILOS] [--short true]     the show, with 4 to 7 silos
//        dotnet run --project examples/OrleansCluster -- --silo NUMBER                     one silo, 1 to 19
//        dotnet run --project examples/OrleansCluster -- --web NUMBER                      one front end, 1 or 2
// All take --port FIRST, --certificates FOLDER, --password TEXT and --kubeconfig FILE, or variables such as BANK_PASSWORD.
using OrleansCluster;

var configuration = new ConfigurationBuilder().AddEnvironmentVariables("BANK_").AddCommandLine(args).Build();
var settings = new Settings(configuration);
using var host = configuration.GetValue<int?>("silo") is { } silo ? BankSilo.Build(silo, settings)
    : configuration.GetValue<int?>("web") is { } web ? FrontEnd.Build(web, settings)
    : null;
if (host is null)
{
    return await Show.RunAsync(configuration.GetValue("size", Show.SizeMax), configuration.GetValue<bool>("short"), settings);
}

if (configuration.GetValue<bool>("child"))
{
    ChildProcess.FollowParent(host.Services.GetRequiredService<IHostApplicationLifetime>());
}

await host.RunAsync();
return 0;
