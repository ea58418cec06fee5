using System.Text;
using Grpc.AspNetCore.Server.Model;
using Grpc.Core;

namespace Coordination.ProxyScenarios;

/// <summary>A gRPC service with text messages and a method of each kind.</summary>
internal sealed class GrpcEcho
{
    public const string Service = "tests.Echo";

    private static readonly Marshaller<string> Text = new(Encoding.UTF8.GetBytes, Encoding.UTF8.GetString);

    public static Method<string, string> Unary { get; } = new(MethodType.Unary, Service, "Unary", Text, Text);

    public static Method<string, string> Collect { get; } = new(MethodType.ClientStreaming, Service, "Collect", Text, Text);

    public static Method<string, string> Spread { get; } = new(MethodType.ServerStreaming, Service, "Spread", Text, Text);

    public static Method<string, string> Talk { get; } = new(MethodType.DuplexStreaming, Service, "Talk", Text, Text);

    private static Task<string> AnswerAsync(string request, ServerCallContext context)
    {
        if (request == "refuse")
        {
            context.ResponseTrailers.Add("why", "asked for");
            throw new RpcException(new Status(StatusCode.FailedPrecondition, "refused"));
        }

        return Task.FromResult(request);
    }

    private static async Task<string> CollectAsync(IAsyncStreamReader<string> requests, CancellationToken cancellationToken)
    {
        var all = new StringBuilder();
        await foreach (var request in requests.ReadAllAsync(cancellationToken))
        {
            all.Append(request);
        }

        return all.ToString();
    }

    private static async Task SpreadAsync(string request, IServerStreamWriter<string> responses, CancellationToken cancellationToken)
    {
        foreach (var letter in request)
        {
            await responses.WriteAsync(letter.ToString(), cancellationToken);
        }
    }

    private static async Task TalkAsync(
        IAsyncStreamReader<string> requests, IServerStreamWriter<string> responses, CancellationToken cancellationToken)
    {
        await foreach (var request in requests.ReadAllAsync(cancellationToken))
        {
            await responses.WriteAsync(request.ToUpperInvariant(), cancellationToken);
        }
    }

    /// <summary>Registers the methods without generated code.</summary>
    public sealed class Methods : IServiceMethodProvider<GrpcEcho>
    {
        public void OnServiceMethodDiscovery(ServiceMethodProviderContext<GrpcEcho> context)
        {
            context.AddUnaryMethod(Unary, [], (_, request, call) => AnswerAsync(request, call));
            context.AddClientStreamingMethod(Collect, [], (_, requests, call) => CollectAsync(requests, call.CancellationToken));
            context.AddServerStreamingMethod(
                Spread, [], (_, request, responses, call) => SpreadAsync(request, responses, call.CancellationToken));
            context.AddDuplexStreamingMethod(
                Talk, [], (_, requests, responses, call) => TalkAsync(requests, responses, call.CancellationToken));
        }
    }
}
