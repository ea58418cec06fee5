using Microsoft.Extensions.DependencyInjection;
using Orleans;
using Orleans.Runtime;

namespace Coordination.Orleans.Tests;

/// <summary>What Orleans expects of a reminder table.</summary>
public sealed class ReminderTests(Stores stores)
{
    private static readonly DateTime Start = new(2026, 1, 2, 3, 4, 5, DateTimeKind.Utc);

    private static CancellationToken Token => Stores.Token;

    [Theory, EveryStore]
    public async Task Reminder_is_read_replaced_and_removed_by_its_etag(StoreKind kind)
    {
        using var silo = await stores.BuildSiloAsync(kind, stores.NewName());
        var table = silo.Services.GetRequiredService<IReminderTable>();
        var reminder = NewReminder("a/b", "wake up / 100 %");
        Assert.Null(await table.ReadRow(reminder.GrainId, reminder.ReminderName, Token));

        var first = await table.UpsertRow(reminder, Token);
        reminder.Period = TimeSpan.FromHours(2);
        var second = await table.UpsertRow(reminder, Token);

        var read = await table.ReadRow(reminder.GrainId, reminder.ReminderName, Token);
        Assert.Equal(
            (reminder.GrainId, reminder.ReminderName, Start, reminder.Period, second),
            (read!.GrainId, read.ReminderName, read.StartAt, read.Period, read.ETag));
        Assert.False(await table.RemoveRow(reminder.GrainId, reminder.ReminderName, first!, Token));
        Assert.False(await table.RemoveRow(reminder.GrainId, "other", second!, Token));
        Assert.True(await table.RemoveRow(reminder.GrainId, reminder.ReminderName, second!, Token));
        Assert.False(await table.RemoveRow(reminder.GrainId, reminder.ReminderName, second!, Token));
    }

    [Theory, EveryStore]
    [Trait("Tier", "System")]
    public async Task Reminders_are_found_by_grain_and_by_range_of_hashes(StoreKind kind)
    {
        using var silo = await stores.BuildSiloAsync(kind, stores.NewName());
        var table = silo.Services.GetRequiredService<IReminderTable>();
        ReminderEntry[] reminders = [.. Enumerable.Range(0, 40).Select(static i => NewReminder($"{i}", "tick"))];
        await Task.WhenAll(reminders.Append(NewReminder("0", "more")).Select(reminder => table.UpsertRow(reminder, Token)));

        var ofGrain = (await table.ReadRows(reminders[0].GrainId, Token)).Reminders;
        Assert.Equal(["more", "tick"], ofGrain.Select(static reminder => reminder.ReminderName));

        uint[] hashes = [.. reminders.Select(static reminder => reminder.GrainId.GetUniformHashCode())];
        (uint Begin, uint End)[] ranges =
        [
            (0, 0), (0, uint.MaxValue), (hashes[1], hashes[1]), (hashes[1], hashes[2]), (hashes[2], hashes[1]), (hashes[3], uint.MaxValue),
            (uint.MaxValue, hashes[3]), (hashes[4] - 1, hashes[4]),
        ];
        foreach (var (begin, end) in ranges)
        {
            var expected = hashes.Where(hash => begin < end ? hash > begin && hash <= end : hash > begin || hash <= end).Order();
            var found = (await table.ReadRows(begin, end, Token)).Reminders.Where(static one => one.ReminderName == "tick");
            Assert.Equal(expected, found.Select(static reminder => reminder.GrainId.GetUniformHashCode()).Order());
        }

        await table.TestOnlyClearTable(Token);
        Assert.Empty((await table.ReadRows(0, 0, Token)).Reminders);
    }

    internal static ReminderEntry NewReminder(string key, string name) => new()
    {
        GrainId = GrainId.Create("clock", key),
        ReminderName = name,
        StartAt = Start,
        Period = TimeSpan.FromMinutes(1),
    };
}
