namespace Coordination.Recipes;

/// <summary>Draws an index in proportion to positive weights. Immutable.</summary>
internal sealed class WeightedDraw
{
    private readonly double[] _weights;
    private readonly double[] _ends;

    public WeightedDraw(double[] weights)
    {
        (_weights, _ends) = (weights, new double[weights.Length]);
        for (var i = 0; i < weights.Length; i++)
        {
            _ends[i] = Total += weights[i];
        }

        IsUniform = Array.TrueForAll(weights, weight => weight == weights[0]);
    }

    public double Total { get; }

    /// <summary>Gets a value that indicates whether all weights are the same.</summary>
    public bool IsUniform { get; }

    public double this[int index] => _weights[index];

    /// <summary>Returns the index at a position of the total weight, from 0 to below 1.</summary>
    public int At(double point)
    {
        var found = IsUniform ? ~(int)(point * _ends.Length) : Array.BinarySearch(_ends, point * Total);
        return Math.Min(found < 0 ? ~found : found + 1, _ends.Length - 1);
    }

    /// <summary>Like <see cref="At"/>, but leaves out one index.</summary>
    public int AtOther(double point, int excluded)
    {
        var position = point * (Total - _weights[excluded]);
        return At((position < _ends[excluded] - _weights[excluded] ? position : position + _weights[excluded]) / Total);
    }
}
