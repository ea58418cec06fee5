using System.Diagnostics;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Coordination.Client.Tests.Samples;

/// <summary>Runs a sample that is a whole program. It gets the program's host from the event with which .NET announces it.</summary>
internal sealed class SampleProgram : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>, IAsyncDisposable
{
    /// <summary>Distinguishes the program's host from those of other tests.</summary>
    private static readonly AsyncLocal<SampleProgram> Starting = new();

    private IHost _host = null!;
    private Task _run = null!;

    public HttpClient Http { get; } = new();

    private IHostApplicationLifetime Lifetime => _host.Services.GetRequiredService<IHostApplicationLifetime>();

    /// <summary>Starts a program with the server and the namespace of a client.</summary>
    public static async Task<SampleProgram> Start(Func<string[], Task> main, string endpoint, CoordinationClient client)
    {
        var program = Starting.Value = new SampleProgram();
        using (DiagnosticListener.AllListeners.Subscribe(program))
        {
            program._run = main(
            [
                $"--Coordination:Endpoints={endpoint}", $"--Coordination:Namespace={client.Root.Prefix}", "--urls=http://127.0.0.1:0",
                "--Logging:LogLevel:Default=None", "--hostBuilder:reloadConfigOnChange=false",
            ]);
        }

        await Eventually.Holds(() => program._run.IsCompleted || program.Lifetime.ApplicationStarted.IsCancellationRequested);
        await (program._run.IsCompleted ? program._run : Task.CompletedTask);
        var addresses = program._host.Services.GetService<IServer>()?.Features.Get<IServerAddressesFeature>()?.Addresses;
        program.Http.BaseAddress = addresses is null ? null : new Uri(addresses.Single());
        return program;
    }

    public Task<HttpResponseMessage> Post(string path) => Http.PostAsync(new Uri(path, UriKind.Relative), null, TestLimits.Token);

    /// <summary>Stops the program, as SIGTERM would.</summary>
    public async Task Stop()
    {
        if (!_run.IsCompleted)
        {
            Lifetime.StopApplication();
        }

        await _run;
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        await Stop();
    }

    public void OnNext(DiagnosticListener value)
    {
        if (Starting.Value == this && value.Name == "Microsoft.Extensions.Hosting")
        {
            // The subscription ends with the listener, when the host is built.
            value.Subscribe(this);
        }
    }

    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (Starting.Value == this && value is { Key: "HostBuilt", Value: IHost host })
        {
            _host = host;
        }
    }

    public void OnCompleted()
    {
    }

    public void OnError(Exception error)
    {
    }
}
