using System.Collections.Concurrent;
using System.Globalization;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Coordination.Processes.Languages;

namespace Coordination.Recipes.Tests.Languages;

/// <summary>Runs the commands of the contract tests with the .NET client. <see cref="Worker"/> describes the protocol.</summary>
internal sealed class DotNetWorker(CoordinationClient client, TimeSpan timeToLive)
{
    private readonly ConcurrentDictionary<string, IAsyncDisposable> _held = [];
    private readonly ConcurrentDictionary<string, CancellationTokenSource> _cancellations = [];

    public static async Task<int> RunAsync(string json)
    {
        var settings = JsonSerializer.Deserialize<WorkerSettings>(json, Worker.Json)!;
        var options = new CoordinationClientOptions
        {
            UserName = settings.User,
            Password = settings.Password,
            Tls = settings.Ca is null ? null : ReadTls(settings),
            RequestTimeout = TimeSpan.FromSeconds(settings.Timeout),
            AttemptTimeout = TimeSpan.FromSeconds(Math.Min(settings.Timeout, 3)),
        };
        options.TextEndpoints.AddRange(settings.Endpoints);
        List<Task> commands = [];
        await using (var client = new CoordinationClient(options))
        {
            var worker = new DotNetWorker(client, TimeSpan.FromSeconds(settings.Ttl));
            using var input = new StreamReader(Console.OpenStandardInput());
            while (await input.ReadLineAsync() is { } line)
            {
                commands.Add(worker.RespondAsync(JsonSerializer.Deserialize<WorkerCommand>(line, Worker.Json)!));
            }
        }

        await Task.WhenAll(commands);
        return 0;
    }

    private static SslClientAuthenticationOptions ReadTls(WorkerSettings settings) => new()
    {
        CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            CustomTrustStore = { X509CertificateLoader.LoadCertificateFromFile(settings.Ca!) },
        },
        ClientCertificates = [new TestCertificate(settings.Cert!, settings.Key!, "").Load()],
    };

    private async Task RespondAsync(WorkerCommand command)
    {
        var cancellation = _cancellations.GetOrAdd(command.Id, static _ => new CancellationTokenSource());
        string result;
        try
        {
            result = $"{await ExecuteAsync(command, cancellation.Token)}";
        }
        catch (Exception failure)
        {
            // The test fails with the text of an unexpected exception.
            result = failure switch
            {
                OperationCanceledException => "cancelled",
                RequestRefusedException => "refused",
                UnavailableException => "unavailable",
                _ => failure.ToString(),
            };
        }

        await Console.Out.WriteLineAsync(JsonSerializer.Serialize(new[] { command.Id, result }));
    }

    private async Task<object?> ExecuteAsync(WorkerCommand command, CancellationToken cancelled)
    {
        var (id, operation, name, value) = command;
        var mutex = new DistributedMutex(client.Root, $"locks/{name}", new LockOptions { TimeToLive = timeToLive });
        var election = new Election(client.Root, $"elections/{name}", new ElectionOptions { TimeToLive = timeToLive });
        var registry = new ServiceRegistry(client.Root);
        switch (operation)
        {
            case "lock":
                return Hold(id, await mutex.AcquireAsync(cancelled)).FencingToken;
            case "try":
                var wait = TimeSpan.FromMilliseconds(int.Parse(value, CultureInfo.InvariantCulture));
                return await mutex.TryAcquireAsync(wait, cancelled) is { } handle ? Hold(id, handle).FencingToken : "held";
            case "campaign":
                return Hold(id, await election.CampaignAsync(value, cancelled)).FencingToken;
            case "cancel":
                await _cancellations[name].CancelAsync();
                return null;
            case "release":
                await _held[name].DisposeAsync();
                return null;
            case "remaining":
                return _held[name] is LockHandle { IsLost: false } held ? (int)Math.Ceiling(held.Remaining.TotalMilliseconds) : 0;
            case "lost":
                var lost = _held[name] is Leadership leadership ? leadership.LostToken : ((LockHandle)_held[name]).LostToken;
                await new TaskCompletionSource().Task.WaitAsync(lost).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                return null;
            case "leader":
                return (await election.FindLeaderAsync(cancelled))?.Proposal;
            case "observe":
                return (await election.ObserveAsync(cancelled).FirstAsync(leader => leader?.Proposal == value, cancelled))!.FencingToken;
            case "register":
                var instance = new ServiceInstance { Service = name, Id = "one", Address = value, Port = 80 };
                Hold(id, await registry.RegisterAsync(instance, new RegistrationOptions { TimeToLive = timeToLive }, cancelled));
                return null;
            case "instances":
                var instances = await registry.GetInstancesAsync(name, cancellationToken: cancelled);
                return string.Join(',', instances.Select(static one => $"{one.Address}:{one.Port}"));
            default:
                throw new ArgumentException($"Unknown operation {operation}.", nameof(command));
        }
    }

    private T Hold<T>(string id, T held)
        where T : IAsyncDisposable
    {
        _held[id] = held;
        return held;
    }
}
