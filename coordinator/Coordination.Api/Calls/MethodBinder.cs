using Coordination.Api.Access;
using Coordination.Api.Admission;
using Coordination.Api.Json;
using Coordination.Api.Local;
using Coordination.Api.Unary;
using Google.Protobuf;
using Grpc.AspNetCore.Server.Model;
using Grpc.Core;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Api.Calls;

/// <summary>
/// Binds methods of plain classes to the protocol's names for them, to routes of plain HTTP and to grains, each behind the
/// <see cref="CallBoundary"/>.
/// </summary>
internal sealed class MethodBinder(string service, ServiceMethodProviderContext<ApiService> context, CallSetup calls)
{
    private readonly CallBoundary _boundary = calls.Boundary;
    private readonly Dictionary<string, MethodBinding> _bindings = [];

    /// <summary>Returns the binding of a method that was bound before.</summary>
    public MethodBinding GetBinding(string name) => _bindings[name];

    /// <summary>Binds a unary method that does not check its caller.</summary>
    public void Unary<TRequest, TResponse>(
        string name,
        MessageParser<TRequest> request,
        MessageParser<TResponse> response,
        MethodAccess access,
        Func<TRequest, ValueTask<TResponse>> method,
        HttpRoute? route = null)
        where TRequest : class, IMessage<TRequest>, IBufferMessage
        where TResponse : class, IMessage<TResponse>, IBufferMessage =>
        Unary(
            name, request, response,
            (message, caller) =>
            {
                access.Check(caller);
                return method(message);
            },
            route);

    /// <summary>Binds a unary method that checks its caller itself.</summary>
    public BoundMethod<TRequest, TResponse> Unary<TRequest, TResponse>(
        string name,
        MessageParser<TRequest> request,
        MessageParser<TResponse> response,
        Func<TRequest, Caller, ValueTask<TResponse>> method,
        HttpRoute? route = null)
        where TRequest : class, IMessage<TRequest>, IBufferMessage
        where TResponse : class, IMessage<TResponse>, IBufferMessage =>
        Unary(name, request, response, method, route, signsIn: false);

    /// <summary>Binds a unary method that carries calls of other methods, for gRPC and grains. Each call checks its own caller.</summary>
    public void Carrier<TRequest, TResponse>(
        string name, MessageParser<TRequest> request, MessageParser<TResponse> response, BoundMethod<TRequest, TResponse> method)
        where TRequest : class, IMessage<TRequest>, IBufferMessage
        where TResponse : class, IMessage<TResponse>, IBufferMessage
    {
        var (definition, binding) = Define(MethodType.Unary, name, request, response);
        binding = binding with { IsCarrier = true };
        calls.Catalog.Add(new MessageMethod<TRequest, TResponse>(binding, request, ServeAsync, _boundary, calls.Options.MessageBytesMax));
        calls.Grains.Add<TRequest, TResponse>(binding, request, ServeAsync);
        context.AddUnaryMethod(
            definition, [binding.Policy],
            (_, message, call) => _boundary.UnaryAsync(binding, With(call.GetHttpContext().Features), message, call));

        ValueTask<TResponse> ServeAsync(TRequest message, IFeatureCollection features) =>
            _boundary.UnaryAsync(binding, With(features), message, features);

        Func<TRequest, Caller, ValueTask<TResponse>> With(IFeatureCollection features) => (message, caller) =>
        {
            MethodAccess.User.Check(caller);
            return method(message, features);
        };
    }

    /// <summary>Binds the method that signs users in. Its callers have no user yet.</summary>
    public BoundMethod<TRequest, TResponse> SignIn<TRequest, TResponse>(
        string name,
        MessageParser<TRequest> request,
        MessageParser<TResponse> response,
        Func<TRequest, Caller, ValueTask<TResponse>> method)
        where TRequest : class, IMessage<TRequest>, IBufferMessage
        where TResponse : class, IMessage<TResponse>, IBufferMessage =>
        Unary(name, request, response, method, route: null, signsIn: true);

    /// <summary>
    /// Binds a unary method that may wait for a long time, and checks its caller itself. It is never logged as slow, and its token is
    /// cancelled when the client leaves.
    /// </summary>
    public void Wait<TRequest, TResponse>(
        string name,
        MessageParser<TRequest> request,
        MessageParser<TResponse> response,
        Func<TRequest, Caller, CancellationToken, Task<TResponse>> method,
        HttpRoute? route = null)
        where TRequest : class, IMessage<TRequest>, IBufferMessage
        where TResponse : class, IMessage<TResponse>, IBufferMessage
    {
        var (definition, binding) = Define(MethodType.Unary, name, request, response);
        context.AddUnaryMethod(definition, [binding.Policy], (_, message, call) => _boundary.WaitAsync(binding, method, message, call));
        calls.Routes.Add(definition.FullName, route, (http, dialect) => JsonCall.AnswerAsync(
            http, dialect, request,
            message => _boundary.WaitAsync(binding, method, message, http.Features, http.RequestAborted)));
    }

    /// <summary>Binds a method with a stream of responses, which checks its caller itself.</summary>
    /// <param name="name">The name of the method.</param>
    /// <param name="request">Parses requests.</param>
    /// <param name="response">Parses responses.</param>
    /// <param name="method">Serves a call.</param>
    /// <param name="route">The own HTTP route of the method, if it has one.</param>
    /// <param name="isWatch">Whether a call is a watch for the limits of its user.</param>
    public void ServerStream<TRequest, TResponse>(
        string name,
        MessageParser<TRequest> request,
        MessageParser<TResponse> response,
        Func<TRequest, IServerStreamWriter<TResponse>, Caller, CancellationToken, Task> method,
        HttpRoute? route = null,
        bool isWatch = false)
        where TRequest : class, IMessage<TRequest>, IBufferMessage
        where TResponse : class, IMessage<TResponse>, IBufferMessage
    {
        var (definition, binding) = Define(MethodType.ServerStreaming, name, request, response);
        binding = binding with { IsWatch = isWatch };
        context.AddServerStreamingMethod(
            definition, [binding.Policy], (_, message, writer, call) => _boundary.StreamAsync(binding, Serve(message, writer), call));
        calls.Routes.Add(definition.FullName, route, (http, dialect) => JsonCall.StreamAsync<TRequest, TResponse>(
            http, dialect, request,
            (message, writer) => _boundary.StreamAsync(binding, Serve(message, writer), http.Features, http.RequestAborted)));

        Func<Caller, CancellationToken, Task> Serve(TRequest message, IServerStreamWriter<TResponse> writer)
        {
            binding.Counters.OnReceived();
            return (caller, ended) => method(
                message,
                new CountedWriter<TResponse>(writer, binding.Counters, _boundary.Limits, caller) { Access = caller.OpenStream() },
                caller,
                ended);
        }
    }

    /// <summary>Binds a method with streams in both directions.</summary>
    public void Duplex<TRequest, TResponse>(
        string name,
        MessageParser<TRequest> request,
        MessageParser<TResponse> response,
        MethodAccess access,
        LocalStreamMethod<TRequest, TResponse> method)
        where TRequest : class, IMessage<TRequest>, IBufferMessage
        where TResponse : class, IMessage<TResponse>, IBufferMessage
    {
        var (definition, binding) = Define(MethodType.DuplexStreaming, name, request, response);
        LocalStreamMethod<TRequest, TResponse> checkedMethod = (reader, writer, caller, ended) =>
        {
            access.Check(caller);
            return method(reader, writer, caller, ended);
        };
        calls.Local.AddStream(definition.FullName, checkedMethod);
        calls.Grains.AddStream<TRequest, TResponse>(
            definition.FullName, binding.Counters, request,
            (reader, writer, features, left) => _boundary.StreamAsync(binding, Serve(reader, writer), features, left));
        context.AddDuplexStreamingMethod(
            definition, [binding.Policy], (_, reader, writer, call) => _boundary.StreamAsync(binding, Serve(reader, writer), call));
        calls.Routes.Add(definition.FullName, null, (http, _) => JsonCall.StreamAsync<TRequest, TResponse>(
            http, request,
            (reader, writer) => _boundary.StreamAsync(binding, Serve(reader, writer), http.Features, http.RequestAborted)));

        Func<Caller, CancellationToken, Task> Serve(IAsyncStreamReader<TRequest> reader, IServerStreamWriter<TResponse> writer)
        {
            return (caller, ended) => checkedMethod(
                new CountedReader<TRequest>(reader, binding.Counters, _boundary.Limits, caller),
                new CountedWriter<TResponse>(writer, binding.Counters, _boundary.Limits, caller),
                caller,
                ended);
        }
    }

    /// <summary>Binds a method with streams in both directions that makes calls of other methods, for gRPC and grains.</summary>
    /// <returns>The method for WebSockets. Only sessions use those, so their calls count as streams of renewals.</returns>
    public BoundStream<TRequest, TResponse> DuplexCarrier<TRequest, TResponse>(
        string name,
        MessageParser<TRequest> request,
        MessageParser<TResponse> response,
        Func<IFeatureCollection, LocalStreamMethod<TRequest, TResponse>> open)
        where TRequest : class, IMessage<TRequest>, IBufferMessage
        where TResponse : class, IMessage<TResponse>, IBufferMessage
    {
        var (definition, binding) = Define(MethodType.DuplexStreaming, name, request, response);
        calls.Grains.AddStream<TRequest, TResponse>(
            definition.FullName, binding.Counters, request,
            (reader, writer, features, left) => _boundary.StreamAsync(binding, Serve(reader, writer, features), features, left));
        context.AddDuplexStreamingMethod(
            definition, [binding.Policy],
            (_, reader, writer, call) => _boundary.StreamAsync(binding, Serve(reader, writer, call.GetHttpContext().Features), call));
        var session = binding with { Policy = CallPolicies.SessionSocket };
        return new(
            binding.Counters,
            (reader, writer, features, left) => _boundary.StreamAsync(session, Serve(reader, writer, features), features, left));

        Func<Caller, CancellationToken, Task> Serve(
            IAsyncStreamReader<TRequest> reader, IServerStreamWriter<TResponse> writer, IFeatureCollection features) => (caller, ended) =>
        {
            MethodAccess.User.Check(caller);
            return open(features)(
                new CountedReader<TRequest>(reader, binding.Counters, _boundary.Limits, caller),
                new CountedWriter<TResponse>(writer, binding.Counters, _boundary.Limits, caller) { Access = caller.OpenStream() },
                caller,
                ended);
        };
    }

    private BoundMethod<TRequest, TResponse> Unary<TRequest, TResponse>(
        string name,
        MessageParser<TRequest> request,
        MessageParser<TResponse> response,
        Func<TRequest, Caller, ValueTask<TResponse>> method,
        HttpRoute? route,
        bool signsIn)
        where TRequest : class, IMessage<TRequest>, IBufferMessage
        where TResponse : class, IMessage<TResponse>, IBufferMessage
    {
        var (definition, binding) = Define(MethodType.Unary, name, request, response, signsIn);
        BoundMethod<TRequest, TResponse> bound = (message, features) => _boundary.UnaryAsync(binding, method, message, features);
        calls.Catalog.Add(new MessageMethod<TRequest, TResponse>(binding, request, bound, _boundary, calls.Options.MessageBytesMax));
        calls.Local.Add(definition.FullName, method);
        calls.Grains.Add(binding, request, bound.Invoke);
        context.AddUnaryMethod(definition, [binding.Policy], (_, message, call) => _boundary.UnaryAsync(binding, method, message, call));
        calls.Routes.Add(definition.FullName, route, (http, dialect) => JsonCall.AnswerAsync(
            http, dialect, request, message => bound(message, http.Features).AsTask()));
        return bound;
    }

    private (Method<TRequest, TResponse> Definition, MethodBinding Binding) Define<TRequest, TResponse>(
        MethodType type, string name, MessageParser<TRequest> request, MessageParser<TResponse> response, bool signsIn = false)
        where TRequest : class, IMessage<TRequest>, IBufferMessage
        where TResponse : class, IMessage<TResponse>, IBufferMessage
    {
        var counters = calls.Metrics.Add(service, name, type);
        var definition = new Method<TRequest, TResponse>(
            type, service, name, EtcdMarshaller.Of(request, counters), EtcdMarshaller.Of(response, counters));
        return (definition, _bindings[name] = new MethodBinding(definition.FullName, counters, signsIn));
    }
}
