using System.Net;
using Coordination.Ctl.CommandLine;
using Coordination.WebConsole.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Ctl.Ui;

/// <summary>The command <c>ui</c>: the web console for any cluster, also of etcd, on a port of this machine.</summary>
internal static class UiCommand
{
    public static readonly Command Command = new("ui", "Serves the web console for the cluster, until Ctrl-C", RunAsync)
    {
        IsAddition = true,
        Description = "Only this machine can open it. Pages for services, queues, configuration and partitions need a coordinator.",
        Flags = [Flag.Number("port", "the port; 0 for any free one", 8379)],
    };

    private static async Task<int> RunAsync(Invocation invocation)
    {
        var port = invocation.Parsed.Number("port");
        if (port is < 0 or > ushort.MaxValue)
        {
            throw CommandException.BadArguments("--port must be from 0 to 65535");
        }

        using var signals = new ProcessSignals();
        var link = invocation.Connection.User is var (user, password) ? new SignInLink(user, password) : null;
        using var relay = new ServerRelay(
            [.. invocation.Connection.Servers.Select(static server => server.Calls.Address)], invocation.Connection.Tls, link);
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, (int)port));
        builder.Services.AddRouting();
        await using var application = builder.Build();
        application.UseRouting();
        ConsoleEndpoint.Map(application, static _ => true);
        application.MapGet("/", static http =>
        {
            http.Response.Redirect(ConsoleEndpoint.Path + "/");
            return Task.CompletedTask;
        });
        application.MapFallback("/{**path}", relay.SendAsync);
        application.UseEndpoints(static _ => { });
        try
        {
            await application.StartAsync(signals.Stopping);
        }
        catch (OperationCanceledException)
        {
            // A signal arrived during the start.
            return ExitCode.Success;
        }
        catch (IOException taken)
        {
            throw new CommandException(ExitCode.Error, $"{taken.Message} Choose another port with --port.");
        }

        invocation.Output.Line($"The console is at {application.Urls.Single()}{ConsoleEndpoint.Path}/{link?.Fragment}");
        await Task.Delay(Timeout.Infinite, signals.Stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await application.StopAsync(CancellationToken.None);
        return ExitCode.Success;
    }
}
