namespace Coordination.Proxy;

/// <summary>Marks a request whose current attempt got a response from an instance. There is one shared object for each status.</summary>
/// <param name="status">The status code.</param>
internal sealed class InstanceResponse(int status)
{
    private const int StatusMax = 999;

    private static readonly InstanceResponse[] All = [.. Enumerable.Range(0, StatusMax + 1).Select(status => new InstanceResponse(status))];

    public int Status => status;

    public static InstanceResponse Of(int status) => All[Math.Clamp(status, 0, StatusMax)];

    /// <summary>Records a response that ends a request before its first attempt, such as that of an authentication service.</summary>
    public static void Set(HttpContext context, int status) => context.Features.Set(Of(status));

    /// <summary>Returns the response to the current attempt, or null.</summary>
    public static InstanceResponse? Find(HttpContext context) =>
        AttemptRecorder.Find(context) is { } recorder ? recorder.Response : context.Features.Get<InstanceResponse>();
}
