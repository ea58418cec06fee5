using System.IO.Pipelines;
using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Proxy;

/// <summary>A connection that another endpoint of the server has accepted. That endpoint closes it after <see cref="Ended"/>.</summary>
internal sealed class PassedConnection(ConnectionContext connection) : ConnectionContext
{
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Gets a task that ends when this endpoint no longer uses the connection.</summary>
    public Task Ended => _ended.Task;

    /// <inheritdoc/>
    public override string ConnectionId { get; set; } = connection.ConnectionId;

    /// <summary>Gets the features. Those that this endpoint sets do not replace the ones of the other endpoint.</summary>
    public override IFeatureCollection Features { get; } = new FeatureCollection(connection.Features);

    /// <inheritdoc/>
    public override IDictionary<object, object?> Items { get; set; } = new ConnectionItems();

    /// <inheritdoc/>
    public override IDuplexPipe Transport { get; set; } = connection.Transport;

    /// <inheritdoc/>
    public override CancellationToken ConnectionClosed { get; set; } = connection.ConnectionClosed;

    /// <inheritdoc/>
    public override EndPoint? LocalEndPoint { get; set; } = connection.LocalEndPoint;

    /// <inheritdoc/>
    public override EndPoint? RemoteEndPoint { get; set; } = connection.RemoteEndPoint;

    /// <inheritdoc/>
    public override void Abort(ConnectionAbortedException abortReason) => connection.Abort(abortReason);

    /// <inheritdoc/>
    public override ValueTask DisposeAsync()
    {
        _ended.TrySetResult();
        return base.DisposeAsync();
    }
}
