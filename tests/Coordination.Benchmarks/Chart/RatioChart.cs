using System.Globalization;
using System.Xml.Linq;

namespace Coordination.Benchmarks.Chart;

/// <summary>Draws ratios as SVG. The scale is logarithmic, so that half as fast and twice as fast have bars of one length.</summary>
internal static class RatioChart
{
    private const int Width = 760, RowHeight = 22, Top = 58, EqualX = 370, PixelsPerDoubling = 110;
    private const string Ink = "#1f2328", Muted = "#59636e", Grid = "#d1d9e0", Faster = "#0969da", Slower = "#bc4c00";

    private static readonly XNamespace Svg = "http://www.w3.org/2000/svg";

    public static string Draw(IReadOnlyList<Bar> bars)
    {
        List<XElement> rows = [];
        var y = Top;
        foreach (var group in bars.GroupBy(static bar => bar.Group))
        {
            rows.Add(Text(16, y += RowHeight, group.Key, ("font-weight", 600)));
            foreach (var bar in group)
            {
                rows.AddRange(DrawBar(bar, y += RowHeight));
            }

            y += 8;
        }

        var height = y + 8;
        var chart = Element("svg", ("width", Width), ("height", height), ("viewBox", $"0 0 {Width} {height}"),
            ("font-family", "sans-serif"), ("font-size", 13), ("fill", Ink));

        // Its own background keeps the chart readable on a dark page.
        chart.Add(Element("rect", ("width", Width), ("height", height), ("rx", 6), ("fill", "#fff")));
        chart.Add(Text(16, 26, "Operations per second, divided by the peer's on the same two cores", ("font-size", 15)));
        foreach (var ratio in new[] { 0.5, 1, 2, 4, 8 })
        {
            var x = Place(ratio);
            chart.Add(Element("line", ("x1", x), ("x2", x), ("y1", Top + 4), ("y2", y), ("stroke", x == EqualX ? Muted : Grid)));
            chart.Add(Text(x, Top - 2, x == EqualX ? "equal" : Format(ratio, "0.#"), ("text-anchor", "middle"), ("fill", Muted)));
        }

        chart.Add(rows);
        return $"{chart}\n".ReplaceLineEndings("\n");
    }

    private static XElement[] DrawBar(Bar bar, int y)
    {
        var (end, isFaster) = (Place(bar.Ratio), bar.Ratio >= 1);
        return
        [
            Text(28, y, bar.Label),
            Element("rect", ("x", Math.Min(end, EqualX)), ("y", y - 12), ("width", Math.Abs(end - EqualX)), ("height", 15),
                ("fill", isFaster ? Faster : Slower)),
            Text(isFaster ? end + 5 : end - 5, y, Format(bar.Ratio, "0.0"), ("text-anchor", isFaster ? "start" : "end")),
        ];
    }

    private static int Place(double ratio) => EqualX + (int)Math.Round(Math.Log2(ratio) * PixelsPerDoubling);

    private static string Format(double ratio, string format) => $"{ratio.ToString(format, CultureInfo.InvariantCulture)}×";

    private static XElement Text(int x, int y, string text, params (string Name, object Value)[] attributes)
    {
        var element = Element("text", [("x", x), ("y", y), .. attributes]);
        element.Value = text;
        return element;
    }

    private static XElement Element(string name, params (string Name, object Value)[] attributes) =>
        new(Svg + name, attributes.Select(static attribute => new XAttribute(attribute.Name, attribute.Value)));
}
