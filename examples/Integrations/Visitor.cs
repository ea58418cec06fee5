using Orleans.GrainDirectory;

namespace Integrations;

/// <summary>Counts visits, and forgets them after a day without any.</summary>
[GrainDirectory("strict")]
internal sealed class Visitor([PersistentState("visits")] IPersistentState<int> visits) : Grain, IVisitor, IRemindable
{
    public async Task<int> VisitAsync()
    {
        visits.State++;
        await visits.WriteStateAsync();
        await this.RegisterOrUpdateReminder("forget", TimeSpan.FromDays(1), TimeSpan.FromDays(1));
        return visits.State;
    }

    public Task ReceiveReminder(string reminderName, TickStatus status) => visits.ClearStateAsync();
}
