using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Coordination.Recipes.Tests.Elections;

public sealed class LeaderHostedServicesTests
{
    [Theory]
    [InlineData("stop b", true)]
    [InlineData("stop b", false)]
    [InlineData("dispose b", true)]
    [InlineData("dispose b", false)]
    public async Task All_services_stop_although_one_throws(string failingStep, bool isCancellation)
    {
        List<string> steps = [];
        await using var provider = new ServiceCollection().BuildServiceProvider();
        var services = new LeaderHostedServices([_ => new Service("a", Take), _ => new Service("b", Take)]);

        var failure = await Record.ExceptionAsync(() => services.RunAsync(provider, new CancellationToken(canceled: true)));

        Assert.Equal(["stop b", "dispose b", "stop a", "dispose a"], steps);
        Assert.True(isCancellation ? failure is OperationCanceledException : failure?.InnerException is IOException, $"{failure}");

        void Take(string step)
        {
            steps.Add(step);
            if (step == failingStep)
            {
                throw isCancellation ? new OperationCanceledException() : new IOException();
            }
        }
    }

    private sealed class Service(string name, Action<string> take) : IHostedService, IDisposable
    {
        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken)
        {
            take($"stop {name}");
            return Task.CompletedTask;
        }

        public void Dispose() => take($"dispose {name}");
    }
}
