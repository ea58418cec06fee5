namespace Coordination.StateMachine.Tests.Model;

[Trait("Tier", "System")]
public sealed class PartitionJoinsModelTests
{
    private const int CasesPerBatch = 100;
    private const int StepsPerCase = 200;

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void Random_splits_and_joins_change_no_key_on_any_replica(int batch)
    {
        var joined = 0;
        for (var seed = batch * CasesPerBatch; seed < (batch + 1) * CasesPerBatch; seed++)
        {
            var history = new JoinHistory(seed);
            var failure = Record.Exception(() =>
            {
                for (var i = 0; i < StepsPerCase; i++)
                {
                    history.Step();
                }

                history.Finish();
            });
            Assert.True(failure is null, $"Seed {seed}: {failure}");
            joined += history.JoinedKeys;
        }

        Assert.True(joined > CasesPerBatch, $"Only {joined} keys were joined.");
    }
}
