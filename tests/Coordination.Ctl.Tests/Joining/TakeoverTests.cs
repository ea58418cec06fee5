namespace Coordination.Ctl.Tests.Joining;

[Trait("Tier", "Long")]
public sealed class TakeoverTests
{
    [Fact]
    public async Task A_flag_that_was_left_in_the_settings_does_not_remove_running_members()
    {
        string[] forced = ["--init", "--force-new-cluster", "--raise-revisions"];
        await using var site = new Site();
        await site.First.StartAsync("--init");
        await site.First.KillAsync();
        await site.First.StartAsync(forced);
        await site.Add().StartAsync(site.Join);
        await site.Add().StartAsync(site.Join);
        await site.WaitForVotersAsync(3);
        await site.First.KillAsync();

        await site.First.ExpectRefusalAsync("has already used --force-new-cluster", forced);

        // A second loss of the quorum still needs the flag.
        await Task.WhenAll(site.Machines.Select(static machine => machine.KillAsync()));
        await site.First.ExpectRefusalAsync("has already used --force-new-cluster", forced);
        File.Delete(Path.Combine(site.First.Data, "forced"));
        await site.First.StartAsync(forced);
        await site.WaitForVotersAsync(1);
    }
}
