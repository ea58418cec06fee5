namespace Coordination.Primitives.Tests;

public sealed class TablesTests
{
    [Fact]
    public void A_table_shrinks_with_its_content_also_during_an_enumeration()
    {
        var table = Enumerable.Range(0, 10_000).ToDictionary(static number => number);

        foreach (var key in table.Keys.Where(static key => key > 2))
        {
            table.Remove(key);
            table = Tables.Shrink(table);
        }

        Assert.Equal([0, 1, 2], table.Keys.Order());
        Assert.InRange(table.Capacity, 3, 64);
    }
}
