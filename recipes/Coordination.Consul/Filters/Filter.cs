using System.Text.RegularExpressions;

namespace Coordination.Consul;

/// <summary>Turns the parameter <c>filter</c> into a test of the entries of a response.</summary>
internal sealed class Filter
{
    private const int LengthMax = 8_192;
    private const int DepthMax = 32;

    /// <summary>A pattern takes much longer to prepare than other parts.</summary>
    private const int PatternsMax = 16;

    /// <summary>An estimate for a prepared pattern, which a blocking query keeps while it waits.</summary>
    private const long PatternBytes = 200 << 10;

    private readonly FilterTokens _tokens;
    private readonly Action<long>? _reserve;
    private int _patterns;

    private Filter(string text, Action<long>? reserve) => (_tokens, _reserve) = (new FilterTokens(text), reserve);

    /// <summary>Returns the test of a request. Without the parameter, all entries pass.</summary>
    public static Func<JsonNode, bool> Read(ConsulRequest request) =>
        Parse(request.Find("filter") ?? string.Empty, bytes => HttpGuard.Current?.ReserveWait(request.Http, bytes));

    /// <exception cref="ConsulException">The expression is invalid. The test throws it for an unknown selector.</exception>
    public static Func<JsonNode, bool> Parse(string text, Action<long>? reserve = null)
    {
        if (text.Length > LengthMax)
        {
            throw Invalid($"it has more than {LengthMax} characters");
        }

        var filter = new Filter(text, reserve);
        var test = filter._tokens.IsAtEnd ? static _ => true : filter.ParseOr(0);
        return filter._tokens.IsAtEnd ? test : throw filter._tokens.Expected("and, or, or the end");
    }

    public static ConsulException Invalid(string reason) =>
        ConsulException.BadRequest($"Failed to create boolean expression evaluator: {reason}");

    private Func<JsonNode, bool> ParseOr(int depth)
    {
        List<List<Func<JsonNode, bool>>> alternatives = [];
        do
        {
            alternatives.Add([]);
            do
            {
                alternatives[^1].Add(ParseTerm(depth));
            }
            while (_tokens.TryTake("and"));
        }
        while (_tokens.TryTake("or"));

        return entry => alternatives.Exists(terms => terms.TrueForAll(term => term(entry)));
    }

    private Func<JsonNode, bool> ParseTerm(int depth)
    {
        if (depth > DepthMax)
        {
            throw Invalid($"it has more than {DepthMax} levels");
        }

        if (_tokens.TryTake("not"))
        {
            return Not(ParseTerm(depth + 1));
        }

        if (!_tokens.TryTake("("))
        {
            return ParseComparison(_tokens.TakeOperand());
        }

        var inner = ParseOr(depth + 1);
        _tokens.Take(")");
        return inner;
    }

    private Func<JsonNode, bool> ParseComparison(List<string> left)
    {
        var selector = new Selector(left);
        if (_tokens.TryTake("=="))
        {
            return selector.Is(_tokens.TakeValue());
        }

        if (_tokens.TryTake("!="))
        {
            return Not(selector.Is(_tokens.TakeValue()));
        }

        var isEmptiness = _tokens.TryTake("is");
        var isNegated = _tokens.TryTake("not");
        var test = isEmptiness ? (_tokens.TryTake("empty") ? selector.IsEmpty() : throw _tokens.Expected("empty"))
            : _tokens.TryTake("in") ? new Selector(_tokens.TakeOperand()).Contains(string.Join('.', left))
            : _tokens.TryTake("contains") ? selector.Contains(_tokens.TakeValue())
            : _tokens.TryTake("matches") ? selector.Matches(ParsePattern(_tokens.TakeValue()))
            : throw _tokens.Expected("==, !=, in, contains, matches or is empty");
        return isNegated ? Not(test) : test;
    }

    /// <summary>Without backtracking, the time of a match is linear, as in Consul.</summary>
    private Regex ParsePattern(string pattern)
    {
        _reserve?.Invoke(PatternBytes);
        try
        {
            return ++_patterns <= PatternsMax
                ? new Regex(pattern, RegexOptions.NonBacktracking | RegexOptions.CultureInvariant)
                : throw Invalid($"it has more than {PatternsMax} patterns");
        }
        catch (Exception failure) when (failure is ArgumentException or NotSupportedException)
        {
            throw Invalid(failure.Message);
        }
    }

    private static Func<JsonNode, bool> Not(Func<JsonNode, bool> test) => entry => !test(entry);
}
